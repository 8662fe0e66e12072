package io.minikafka.app;

import static io.minikafka.app.EmbeddedBroker.value;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.app.bucket.BucketRuntime;
import io.minikafka.broker.BucketAdministration;
import io.minikafka.broker.ControlPlane;
import io.minikafka.broker.health.Check;
import io.minikafka.broker.health.Doctor;
import io.minikafka.caller.Caller;
import io.minikafka.security.acl.Access;
import io.minikafka.suite.Poll;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * The broker of {@link AgingIT}, in a process with its own heap. Its arguments are the data
 * directory, the time that has been skipped so far, and pairs of a setting and its value. It prints
 * one line for each command on its input.
 */
final class AgingBroker {
  /** A topic that the test writes every week, and whose records expire within it. */
  static final String EXPIRING = "expiring";

  private final EngineBench bench = new EngineBench();
  private final Duration skippedEarlier;
  private final Engine engine;
  private volatile SkippingTimers timers;

  private AgingBroker(Path data, Duration skippedEarlier, String... namesAndValues) {
    this.skippedEarlier = skippedEarlier;
    var settings = TestSettings.of(data, namesAndValues);
    bench.timers = real -> timers = new SkippingTimers(real);
    bench.clock = () -> Instant.now().plus(skipped());
    bench.buckets = settings.bucket().url().map(url -> () -> BucketRuntime.connect(url));
    engine = bench.started(settings);
  }

  public static void main(String[] args) {
    PrintStream responses = System.out;
    System.setOut(System.err);
    try (var input = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
      var broker =
          new AgingBroker(
              Path.of(args[0]), Duration.parse(args[1]), Arrays.copyOfRange(args, 2, args.length));
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        responses.println(broker.run(line.split(" ", 2)));
      }
    } catch (Throwable e) {
      e.printStackTrace();
      System.exit(1);
    }
    System.exit(0);
  }

  private Object run(String[] words) throws Exception {
    return switch (words[0]) {
      case "port" -> engine.port();
      case "week" -> passWeek();
      case "skipped" -> skipped();
      case "heap" -> liveHeapBytes();
      case "lag-series" ->
          bench.registry.find("minikafka.group.lag.records").tag("group", words[1]).gauges().size();
      case "gauge" -> bench.registry.get(words[1]).gauge().value();
      case "segments" -> controls().health().get().readings().segmentUsage();
      case "doctor" ->
          new Doctor(controls(), Access.UNRESTRICTED, check -> check != Check.DISK)
              .check(Optional.empty(), Optional.empty(), true)
              .join()
              .findings();
      case "backup" -> backUp(Path.of(words[1]));
      case "stop" -> {
        engine.stop();
        yield engine.hasEndedClean() && engine.lastPointFailure().isEmpty();
      }
      default -> throw new IllegalArgumentException(words[0]);
    };
  }

  /**
   * Returns once retention has run, and the bucket has the rolled segments and a recovery point.
   */
  private Instant passWeek() throws Exception {
    Instant end = bench.clock.instant().plus(Duration.ofDays(7));
    timers.skip(Duration.ofDays(7).toNanos());
    var expiring =
        controls().health().get().topics().stream()
            .filter(topic -> topic.name().equals(EXPIRING))
            .findFirst()
            .orElseThrow()
            .partitions()
            .getFirst();
    skipUntil(expiring::snapshot, () -> expiring.snapshot().start() == expiring.snapshot().end());
    if (controls().bucket().isPresent()) {
      BucketAdministration bucket = controls().bucket().get();
      skipUntil(
          bucket::status,
          () ->
              bucket.status().recoveryPoint().timeMs().orElse(0) >= end.toEpochMilli()
                  && bucket.status().offload().lagBytes() == 0);
    }
    return end;
  }

  private void skipUntil(Callable<?> state, Callable<Boolean> done) throws Exception {
    new Poll(300, 50)
        .until(
            state,
            () -> {
              timers.skip(Duration.ofSeconds(2).toNanos());
              return done.call();
            });
  }

  private long backUp(Path archive) throws IOException {
    var feed = value(controls().logs().backup(Caller.BROKER));
    try (var out = Files.newOutputStream(archive)) {
      for (var chunk = value(feed.next().join());
          chunk.isPresent();
          chunk = value(feed.next().join())) {
        out.write(chunk.get().data().array());
      }
    }
    return Files.size(archive);
  }

  private static long liveHeapBytes() {
    var memory = ManagementFactory.getMemoryMXBean();
    memory.gc();
    return memory.getHeapMemoryUsage().getUsed();
  }

  private Duration skipped() {
    return skippedEarlier.plusNanos(timers == null ? 0 : timers.skippedNanos());
  }

  private ControlPlane controls() {
    return engine.controls().orElseThrow();
  }
}
