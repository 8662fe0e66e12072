package io.minikafka.net;

import io.minikafka.EngineObserver;
import io.minikafka.HandTimers;
import io.minikafka.broker.TestBroker;
import io.minikafka.broker.api.BrokerLimits;
import io.minikafka.broker.data.DataPlane;
import io.minikafka.disk.LocalDisk;
import io.minikafka.disk.SpoolFile;
import io.minikafka.net.memory.NetMemory;
import io.minikafka.partition.FlushPolicy;
import io.minikafka.security.TestCertificate;
import io.minikafka.security.login.LoginPolicy;
import io.minikafka.topic.Topic;
import io.netty.util.concurrent.EventExecutor;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * A data port over real TCP, in front of a real broker over plain files, with the clock in the
 * test's hands. A subclass may choose other bounds before its first call of {@link #connect}.
 *
 * <p>After each test everything that was lent must be back: leases, memory, connections.
 */
@ExtendWith(BufferLeaks.class)
public abstract class DataPortHarness {
  private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(20);

  /** Stands still. */
  protected static final InstantSource CLOCK = InstantSource.fixed(Instant.ofEpochSecond(1_000));

  static Vertx vertx;

  @TempDir Path directory;

  protected final HandTimers timers = new HandTimers();
  protected final Observed observed = new Observed();
  protected TestBroker broker;
  protected NetMemory memory;
  TestSpool spool;
  Spooler spooler;
  protected DataServer server;
  protected int port;
  TestCertificate ca;

  /** Serves new connections if {@link #usesTls}. */
  volatile SSLContext tls;

  private final ExecutorService worker = Executors.newFixedThreadPool(2);
  private final ExecutorService spoolThread = Executors.newSingleThreadExecutor();
  private final List<WireClient> clients = new ArrayList<>();

  /** What the engine told. */
  public static final class Observed implements EngineObserver {
    public final List<String> refused = Collections.synchronizedList(new ArrayList<>());

    @Override
    public void onConnectionRefused(String reason) {
      refused.add(reason);
    }
  }

  @BeforeAll
  static void startVertx() {
    vertx = Vertx.vertx(new VertxOptions().setPreferNativeTransport(true).setEventLoopPoolSize(2));
  }

  @AfterAll
  static void stopVertx() throws Exception {
    vertx.close().toCompletionStage().toCompletableFuture().get(20, TimeUnit.SECONDS);
  }

  /** The bounds of the data port; small enough to be reached. */
  protected NetSettings settings() {
    return settings(100);
  }

  static NetSettings settings(int maxConnections) {
    return new NetSettings(
        "127.0.0.1",
        0,
        2,
        8 << 20,
        maxConnections,
        60_000,
        10_000,
        false,
        10_000,
        32 << 20,
        64 << 20,
        16 << 10,
        512 << 10);
  }

  protected BrokerLimits limits() {
    return new BrokerLimits(settings().maxFrameBytes(), 4 << 20, 60_000, 100, 1_000);
  }

  protected long requestHeapBytes() {
    return 256 << 20;
  }

  protected List<WireProtocol> protocols() {
    return broker.protocols();
  }

  protected FlushPolicy policy() {
    return FlushPolicy.NONE;
  }

  DataPlane dataPlane() {
    return broker.data;
  }

  void beforeStart() {}

  boolean usesTls() {
    return false;
  }

  SSLEngine newEngine() {
    SSLEngine engine = tls.createSSLEngine();
    engine.setUseClientMode(false);
    engine.setWantClientAuth(true);
    return engine;
  }

  @BeforeEach
  void startPort() throws Exception {
    memory =
        new NetMemory(settings().totalInFlightBytes(), requestHeapBytes(), _ -> Optional.empty());
    broker = new TestBroker(directory, policy(), limits(), timers, worker, memory, observed);
    spool = new TestSpool(new SpoolFile(new LocalDisk(), directory, 0));
    spooler = new Spooler(spool, spoolThread, timers);
    server =
        new DataServer(
            vertx,
            settings(),
            memory,
            spooler,
            broker.sessionsOf(dataPlane()),
            protocols(),
            CLOCK,
            () -> 8123);
    if (usesTls()) {
      ca = TestCertificate.ca(directory, "ca", TestCertificate.EC);
      tls = ca.issue("broker", 1).context(ca);
      server.withListeners(
          List.of(
              new Listener(
                  "SSL",
                  settings().host(),
                  settings().port(),
                  Optional.of(this::newEngine),
                  LoginPolicy.ANY_CREDENTIALS)));
    }
    beforeStart();
    port = server.start().get(20, TimeUnit.SECONDS);
    broker.boundTo(port);
  }

  @AfterEach
  void stopPort() throws Exception {
    for (WireClient client : clients) {
      client.close();
    }
    spool.resume();
    server.stop(10_000).get(20, TimeUnit.SECONDS);
    await("all leases back", () -> broker.stores.leases.get() == 0);
    await("all memory back", () -> memory.usedBytes() == 0);
    await("an empty spool", () -> spool.usedBytes() == 0 && spooler.heldBytes() == 0);
    await("nobody parked", () -> broker.parkedFetches.count() == 0);
    broker.close();
    worker.shutdown();
    spoolThread.shutdown();
  }

  protected WireClient connect() throws IOException {
    return keep(new WireClient(settings().host(), port));
  }

  protected WireClient connect(int receiveBytes) throws IOException {
    return keep(new WireClient(settings().host(), port, receiveBytes));
  }

  final WireClient connectFrom(String address) throws IOException {
    return keep(WireClient.from(address, port));
  }

  private WireClient keep(WireClient client) throws IOException {
    if (usesTls()) {
      client.startTls(tls);
    }
    clients.add(client);
    return client;
  }

  protected Topic create(String name, int partitions) throws Exception {
    return broker.create(name, partitions);
  }

  /**
   * Moves the clock by one look at the connections after the other until something is so.
   *
   * @return how far it was moved, in ms
   */
  protected long advanceUntil(String what, BooleanSupplier condition) {
    long lookMs = Math.min(1000, settings().frameTimeoutMs() / 8);
    long movedMs = 0;
    while (!condition.getAsBoolean()) {
      if (movedMs > 10 * settings().idleTimeoutMs()) {
        throw new AssertionError("it never happened: " + what);
      }
      // Each event loop has taken its look, and asked for the next.
      await("looks", () -> timers.waiting() >= settings().eventLoops());
      timers.advanceMs(lookMs);
      movedMs += lookMs;
      letLoopsRead();
    }
    return movedMs;
  }

  /** Moves the clock by one check after the other, and waits for the last. */
  final void advanceSeconds(int seconds) {
    var elapsed = new AtomicInteger();
    advanceUntil("the time has passed", () -> elapsed.getAndIncrement() == seconds);
    await("the last check", () -> timers.waiting() >= settings().eventLoops());
  }

  /** Lets time pass in which the broker does not run, and waits for the late check. */
  final void pause(long ms) {
    timers.stallMs(ms);
    timers.advanceMs(0);
    advanceSeconds(0);
  }

  /** Else the next look could come in the same round, and take what nobody read for late. */
  private static void letLoopsRead() {
    awaitLoopTimers((loop, task) -> {
      var _ = loop.schedule(task, 1, TimeUnit.MILLISECONDS);
    });
  }

  /** Returns once each incomplete frame has had its chance to move to the spool. */
  static void awaitSlowFrameTimers() {
    // A running timer may belong to an earlier frame.
    for (int i = 0; i < 2; i++) {
      awaitLoopTimers((loop, task) -> SlowFrameTimer.afterGrace(loop, true, task));
    }
  }

  private static void awaitLoopTimers(BiConsumer<EventExecutor, Runnable> timer) {
    AtomicInteger left = new AtomicInteger();
    for (EventExecutor loop : vertx.nettyEventLoopGroup()) {
      left.incrementAndGet();
      // What is due in a while runs in another round, behind what the sockets have.
      loop.execute(() -> timer.accept(loop, left::decrementAndGet));
    }
    await("another round of each event loop", () -> left.get() == 0);
  }

  /** Waits until something is so; fails if that takes unreasonably long. */
  protected static void await(String what, BooleanSupplier condition) {
    long end = System.nanoTime() + LIMIT_NANOS;
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() > end) {
        throw new AssertionError("it never happened: " + what);
      }
      Thread.onSpinWait();
    }
  }

  /** Until so many fetches wait for records. */
  final void awaitParked(int count) {
    await(count + " parked", () -> broker.parkedFetches.count() == count);
  }
}
