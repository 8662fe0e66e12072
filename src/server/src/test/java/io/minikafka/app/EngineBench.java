package io.minikafka.app;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.minikafka.Timers;
import io.minikafka.app.kafkaenv.KafkaEnv;
import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.bucket.Bucket;
import io.minikafka.caller.Caller;
import io.minikafka.directory.FormatGate;
import io.minikafka.disk.Disk;
import io.minikafka.result.Result;
import io.minikafka.suite.Poll;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;

/** Engines on a {@link SteeredDisk}, without the framework around them; stops those it started. */
public final class EngineBench implements AutoCloseable {
  private static final long LIMIT_S = 30;

  private final Vertx vertx = Vertx.vertx(new VertxOptions().setPreferNativeTransport(true));
  private final List<Engine> engines = new ArrayList<>();

  private volatile boolean openHeld;

  final SteeredDisk disk = new SteeredDisk();

  /** The metrics of the newest engine. */
  SimpleMeterRegistry registry = new SimpleMeterRegistry();

  /** Creates the client of each engine. */
  Optional<Supplier<Bucket>> buckets = Optional.empty();

  /** The data directory of a cluster's leader, instead of {@link #disk}. */
  Optional<Disk> replicated = Optional.empty();

  Optional<Supplier<SSLEngine>> tls = Optional.empty();

  /** Which settings count as given by the operator. */
  Predicate<String> isGiven = _ -> false;

  volatile long clockOffsetMs;

  InstantSource clock = () -> Instant.now().plusMillis(clockOffsetMs);
  UnaryOperator<Timers> timers = UnaryOperator.identity();

  /** What the engines said was fatal. */
  final List<String> fatal = Collections.synchronizedList(new ArrayList<>());

  @FunctionalInterface
  public interface Condition {
    boolean holds() throws Exception;
  }

  Engine engine(BrokerSettings settings) {
    registry = new SimpleMeterRegistry();
    Engine engine =
        new Engine(
            settings,
            new Assembly.Dependencies(
                "test",
                vertx,
                replicated.orElse(disk),
                registry,
                List.of(),
                isGiven,
                tls,
                KafkaEnv.NONE,
                buckets.map(Supplier::get),
                clock,
                timers),
            fatal::add);
    engines.add(engine);
    return engine;
  }

  Engine started(BrokerSettings settings) {
    Engine engine = engine(settings);
    if (!(replicated.isPresent()
        ? engine.start(() -> replicated, () -> true, FormatGate.OPEN)
        : engine.start())) {
      throw new AssertionError("not started: " + engine.state());
    }
    return engine;
  }

  void createTopic(Engine engine, String name, int partitions)
      throws InterruptedException, ExecutionException {
    var outcome =
        engine
            .controls()
            .orElseThrow()
            .topics()
            .create(Caller.BROKER, name, partitions, List.of(), false)
            .get();
    if (outcome instanceof Result.Refused<?> refused) {
      throw new AssertionError(refused.refusal());
    }
  }

  /** Who opens a file whose path ends so waits until the latch is counted down. */
  CountDownLatch holdOpening(String end) {
    CountDownLatch latch = new CountDownLatch(1);
    disk.beforeOpen =
        file -> {
          if (file.endsWith(end)) {
            openHeld = true;
            hold(latch);
          }
        };
    return latch;
  }

  /** Waits until a thread is blocked by {@link #holdOpening}. Earlier states are transient. */
  void awaitHeld() throws Exception {
    await(() -> openHeld);
  }

  static void hold(CountDownLatch latch) {
    try {
      if (!latch.await(LIMIT_S, TimeUnit.SECONDS)) {
        throw new AssertionError("nobody let go");
      }
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  public static void await(Condition condition) throws Exception {
    new Poll(LIMIT_S, 2).until(() -> "a condition", condition::holds);
  }

  /** As the files are now; the lock is left out. */
  static Path copy(Path from, Path to) throws IOException {
    try (Stream<Path> paths = Files.walk(from)) {
      for (Path path : (Iterable<Path>) paths::iterator) {
        if (!path.endsWith("lock")) {
          Files.copy(path, to.resolve(from.relativize(path)));
        }
      }
    }
    return to;
  }

  static void delete(Path directory) throws IOException {
    try (Stream<Path> paths = Files.walk(directory)) {
      for (Path path : (Iterable<Path>) paths.sorted(Comparator.reverseOrder())::iterator) {
        Files.delete(path);
      }
    }
  }

  @Override
  public void close() {
    disk.beforeOpen = file -> {};
    disk.beforeForce = file -> {};
    engines.forEach(Engine::stop);
    vertx.close().toCompletionStage().toCompletableFuture().join();
  }
}
