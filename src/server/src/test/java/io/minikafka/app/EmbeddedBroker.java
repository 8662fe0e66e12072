package io.minikafka.app;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.micrometer.core.instrument.MeterRegistry;
import io.minikafka.FreePorts;
import io.minikafka.Timers;
import io.minikafka.audit.AuditEvent;
import io.minikafka.audit.AuditReader;
import io.minikafka.broker.ControlPlane;
import io.minikafka.broker.data.DataPlane;
import io.minikafka.broker.session.DataSessions;
import io.minikafka.broker.topics.TopicDescription;
import io.minikafka.bucket.Bucket;
import io.minikafka.caller.Caller;
import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFullException;
import io.minikafka.net.DataServer;
import io.minikafka.result.Result;
import io.minikafka.security.TestCertificate;
import io.minikafka.topic.SettingChange;
import io.minikafka.topic.Topic;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.Logger;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** The real engine and data port in the test's JVM, without Quarkus. Restarts keep the port. */
public final class EmbeddedBroker implements AutoCloseable {
  /** Held so that the level is not garbage collected. Override it with -Dkafka.log=INFO. */
  private static final Logger KAFKA_LOG = Logger.getLogger("org.apache.kafka");

  private final EngineBench bench = new EngineBench();
  private final int port = FreePorts.next();
  private final List<String> settings =
      new ArrayList<>(List.of("port", "" + port, "shutdown.delay-ms", "0"));
  private final Path directory;
  private Engine engine;

  private EmbeddedBroker(Path directory) {
    this.directory = directory;
    bench.isGiven = name -> settings.contains(name.substring("minikafka.".length()));
  }

  /** Settings are pairs of a name, without the {@code minikafka.} prefix, and a value. */
  public static EmbeddedBroker start(Path directory, String... settings) {
    return start(new EmbeddedBroker(directory), settings);
  }

  /** Each start takes a new client, such as {@code MemoryBucket::newClient}, and closes it. */
  public static EmbeddedBroker start(Path directory, Supplier<Bucket> clients, String... settings) {
    EmbeddedBroker broker = new EmbeddedBroker(directory);
    broker.bench.buckets = Optional.of(clients);
    broker.settings.addAll(List.of("bucket.url", "s3://memory/test"));
    return start(broker, settings);
  }

  public static EmbeddedBroker startWithTls(
      Path directory, TestCertificate certificate, String... settings) throws Exception {
    EmbeddedBroker broker = new EmbeddedBroker(directory);
    SSLContext context = certificate.context(certificate);
    broker.bench.tls =
        Optional.of(() -> {
          SSLEngine engine = context.createSSLEngine();
          engine.setUseClientMode(false);
          return engine;
        });
    broker.settings.addAll(List.of("tls.cert-file", certificate.cert().toString()));
    broker.settings.addAll(List.of("tls.key-file", certificate.key().toString()));
    return start(broker, settings);
  }

  /**
   * No time passes on the threads of searches. A step that runs out of time reads its batch again,
   * so the bytes that a search reads would otherwise depend on the machine's load.
   */
  public static EmbeddedBroker startWithUntimedSearches(Path directory) {
    EmbeddedBroker broker = new EmbeddedBroker(directory);
    broker.bench.timers =
        real ->
            new Timers() {
              private final long startNanos = real.nanoTime();

              @Override
              public long nanoTime() {
                boolean searches = Thread.currentThread().getName().startsWith("minikafka-search-");
                return searches ? startNanos : real.nanoTime();
              }

              @Override
              public Timer after(long delayNanos, Runnable work) {
                return real.after(delayNanos, work);
              }
            };
    return start(broker);
  }

  /** Every write fails until {@link #failWritesForLackOfSpace} is called with another filter. */
  static EmbeddedBroker startOnAFullDisk(Path directory) {
    EmbeddedBroker broker = new EmbeddedBroker(directory);
    broker.failWritesForLackOfSpace(_ -> true);
    return start(broker);
  }

  /** As the leader of a cluster that also keeps recovery points in a bucket. */
  static EmbeddedBroker lead(Path directory, Disk replicated, Supplier<Bucket> clients) {
    EmbeddedBroker broker = new EmbeddedBroker(directory);
    broker.bench.replicated = Optional.of(replicated);
    broker.bench.buckets = Optional.of(clients);
    return start(broker, "bucket.url", "s3://memory/test", "cluster.peers", "127.0.0.1");
  }

  private static EmbeddedBroker start(EmbeddedBroker broker, String... settings) {
    KAFKA_LOG.setLevel(Level.parse(System.getProperty("kafka.log", "SEVERE")));
    try {
      broker.restart(settings);
    } catch (RuntimeException e) {
      broker.close();
      throw e;
    }
    return broker;
  }

  /** Fills a directory with the data of an earlier release, such as {@code v1/clean.tar.gz}. */
  public static void unpackFixture(String name, Path directory) throws Exception {
    var tar =
        new ProcessBuilder(
            "tar",
            "-xzf",
            "src/test-data/formats/" + name,
            "--strip-components=1",
            "-C",
            "" + directory);
    assertEquals(0, tar.start().waitFor());
  }

  /** Shuts down cleanly; {@link #restart} starts again. */
  public void stop() {
    if (engine != null) {
      engine.stop();
    }
  }

  /** Leaves the bucket as a crash would, and does not wait for a bucket that is down. */
  public void stopWithoutRecoveryPoint() {
    engine.abortBucket();
    engine.stop();
  }

  public void restart(String... changedSettings) {
    stop();
    settings.addAll(List.of(changedSettings));
    engine = bench.started(TestSettings.of(directory, settings.toArray(String[]::new)));
  }

  /** From now on, the volume reports this size and free space. */
  public void restartOnVolume(long totalBytes, long usableBytes) {
    bench.disk.volume = Optional.of(new SteeredDisk.Volume(totalBytes, usableBytes));
    restart();
  }

  /** Returns an action that moves the broker's timers a second ahead. */
  public Runnable restartWithSkippingTimers() {
    var timers = new AtomicReference<SkippingTimers>();
    bench.timers = real -> timers.updateAndGet(_ -> new SkippingTimers(real));
    restart();
    return () -> timers.get().skip(1_000_000_000);
  }

  /**
   * Returns an action that lets time pass on both clocks, also after later restarts. Unlike {@link
   * #moveClock}, it begins no retention hold.
   */
  public Consumer<Duration> restartWithSkippingTime() {
    var timers = new AtomicReference<SkippingTimers>();
    bench.timers =
        real -> {
          var next = new SkippingTimers(real);
          next.skip(timers.get() == null ? 0 : timers.get().skippedNanos());
          timers.set(next);
          return next;
        };
    bench.clock =
        () -> Instant.now().plusNanos(timers.get() == null ? 0 : timers.get().skippedNanos());
    restart();
    return time -> timers.get().skip(time.toNanos());
  }

  /** Lets only this many more writes reach the disk while the action runs, and then restarts. */
  public void crashAfterWrites(int writes, Runnable action) {
    var left = new AtomicInteger(writes);
    bench.disk.beforeWrite =
        _ -> {
          if (left.getAndDecrement() <= 0) {
            throw new IOException("the broker has crashed");
          }
        };
    action.run();
    left.set(0);
    stop();
    bench.disk.beforeWrite = _ -> {};
    restart();
  }

  /** From now on, opening this file fails with an I/O error. */
  public void failToOpen(Path file) {
    bench.disk.beforeOpen =
        opened -> {
          if (opened.equals(file)) {
            throw new IOException("Input/output error");
          }
        };
  }

  /** A full backup. */
  public byte[] archive() {
    var archive = new ByteArrayOutputStream();
    var feed = value(controls().logs().backup(Caller.BROKER));
    for (var chunk = value(feed.next().join());
        chunk.isPresent();
        chunk = value(feed.next().join())) {
      archive.writeBytes(chunk.get().data().array());
    }
    return archive.toByteArray();
  }

  static <T> T value(Result<T> result) {
    if (result instanceof Result.Done<T>(T value)) {
      return value;
    }
    throw new AssertionError(result);
  }

  /** From now on, the matching files cannot be created because the disk is full. */
  public void noSpaceFor(Predicate<Path> files) {
    bench.disk.beforeOpen =
        file -> {
          if (files.test(file) && Files.notExists(file)) {
            throw new DiskFullException(
                "the disk is full", new IOException("No space left on device"));
          }
        };
  }

  /** From now on, each fsync first runs this, which may block. */
  public void beforeFsync(Runnable hook) {
    bench.disk.beforeForce = _ -> hook.run();
  }

  /** A step that may block or fail. */
  public interface DiskHook {
    void run() throws IOException;
  }

  /** From now on, each write to the file for slow requests first runs this. */
  public void beforeSpoolWrite(DiskHook hook) {
    bench.disk.beforeWrite =
        file -> {
          if (file.endsWith("request.tmp")) {
            hook.run();
          }
        };
  }

  /** Blocks the fsyncs of the matching files until the latch is counted down. */
  CountDownLatch holdFsyncs(Predicate<Path> files) {
    var released = new CountDownLatch(1);
    bench.disk.beforeForce =
        file -> {
          if (files.test(file)) {
            EngineBench.hold(released);
          }
        };
    return released;
  }

  /** Makes the disk full for the files that match. */
  public void fillDiskFor(Predicate<Path> files) {
    bench.disk.beforeOpen =
        file -> {
          if (files.test(file)) {
            throw new DiskFullException("No space left on device", new IOException());
          }
        };
  }

  /** From now on, writes to the matching files fail, also to open ones. */
  public void failWritesForLackOfSpace(Predicate<Path> files) {
    bench.disk.beforeWrite =
        file -> {
          if (files.test(file)) {
            throw new DiskFullException("No space left on device", new IOException());
          }
        };
  }

  /** Only while the broker runs. */
  boolean isOfAuditTrail(Path file) {
    return file.toString()
        .contains(value(controls().topics().describe(Topic.AUDIT)).entry().id().toString());
  }

  /** The audit events with this action or kind, oldest first. */
  public List<AuditEvent> auditEvents(String action) {
    List<AuditEvent> events = new ArrayList<>();
    List<Long> from = List.of();
    do {
      var page =
          controls()
              .auditTrail()
              .get()
              .list(new AuditReader.Filter(0, "", "", action), 1000, from)
              .join();
      events.addAll(page.events());
      from = page.next();
    } while (!from.isEmpty());
    return events.reversed();
  }

  public void beforeEachFsync(Runnable action) {
    bench.disk.beforeForce = _ -> action.run();
  }

  /** Runs the action on the thread that reads a file of this name. */
  public void beforeEachRead(String name, Runnable action) {
    bench.disk.beforeRead =
        file -> {
          if (file.endsWith(name)) {
            action.run();
          }
        };
  }

  /** The bytes that the broker has read from its files. */
  public long readBytes() {
    return bench.disk.readBytes.get();
  }

  /** Makes the wall clock jump. */
  public void moveClock(long ms) {
    synchronized (bench) {
      bench.clockOffsetMs += ms;
    }
  }

  public int port() {
    return port;
  }

  /** The host:port for clients of both protocols. */
  public String address() {
    return "127.0.0.1:" + port;
  }

  public ControlPlane controls() {
    return engine.controls().orElseThrow();
  }

  public DataServer server() {
    return engine.server();
  }

  public DataSessions sessions() {
    return engine.server().sessions();
  }

  public DataPlane data() {
    return engine.server().data();
  }

  /** The metrics since the last start. */
  public MeterRegistry metrics() {
    return bench.registry;
  }

  public void awaitGauge(String name, long value) throws Exception {
    EngineBench.await(() -> (long) metrics().get(name).gauge().value() == value);
  }

  /** Configs are pairs of a name and a value. Returns the topic id. */
  public UUID createTopic(String name, int partitions, String... configs) {
    List<SettingChange> changes = new ArrayList<>();
    for (int i = 0; i < configs.length; i += 2) {
      changes.add(SettingChange.set(configs[i], configs[i + 1]));
    }
    var result = controls().topics().create(Caller.BROKER, name, partitions, changes, false).join();
    if (result instanceof Result.Done<TopicDescription>(var topic)) {
      return topic.entry().id();
    }
    throw new AssertionError(result);
  }

  /** The configuration of a Kafka client: bootstrap.servers and these pairs of name and value. */
  public Map<String, Object> clientConfig(String... configs) {
    Map<String, Object> all = new HashMap<>(Map.of("bootstrap.servers", address()));
    for (int i = 0; i < configs.length; i += 2) {
      all.put(configs[i], configs[i + 1]);
    }
    return all;
  }

  public KafkaProducer<byte[], byte[]> producer(String... configs) {
    return new KafkaProducer<>(
        clientConfig(configs), new ByteArraySerializer(), new ByteArraySerializer());
  }

  public KafkaConsumer<byte[], byte[]> consumer(String... configs) {
    return new KafkaConsumer<>(
        clientConfig(configs), new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  public Admin admin(String... configs) {
    return Admin.create(clientConfig(configs));
  }

  @Override
  public void close() {
    bench.close();
  }
}
