package io.minikafka.cli.bench;

import io.minikafka.bench.Axes;
import io.minikafka.bench.model.Effort;
import io.minikafka.cli.option.BrokerOption;
import io.minikafka.cli.option.CredentialsOption;
import io.minikafka.cli.option.DurationConverter;
import io.minikafka.cli.option.TlsOption;
import io.minikafka.client.ServerAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What all commands of {@code bench} that measure have in common. */
final class BenchOptions {
  private static final int MAX_REPS = 1_000;
  private static final int MAX_MB = 1_000_000;
  private static final Duration LONGEST = Duration.ofHours(1);

  @Option(
      names = "--broker",
      paramLabel = "HOST:PORT",
      converter = BrokerOption.Address.class,
      description = "Measure a running broker instead of starting a temporary one.")
  @Nullable ServerAddress broker;

  @Option(
      names = "--admin",
      paramLabel = "HOST:PORT",
      converter = BrokerOption.Address.class,
      description = "HTTP address of --broker, for reading metrics and deleting test topics.")
  @Nullable ServerAddress admin;

  @Mixin CredentialsOption credentials = new CredentialsOption();
  @Mixin TlsOption tls = new TlsOption();

  @Option(
      names = "--out",
      paramLabel = "DIR",
      defaultValue = "bench-results",
      description = "Directory for rows.csv and rows.jsonl. Default: bench-results.")
  Path out = Path.of("bench-results");

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = "Directory for temporary data, on the disk to measure. Default: --out.")
  @Nullable Path dataDir;

  @Option(names = "--reps", paramLabel = "N", description = "Repetitions per point. Default: 3.")
  @Nullable Integer reps;

  @Option(
      names = "--time",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "Time limit per repetition. Default: 500ms.")
  @Nullable Duration time;

  @Option(
      names = "--max-mb",
      paramLabel = "MB",
      description = "Data limit per repetition, in megabytes. Default: 512.")
  @Nullable Integer maxMb;

  @Option(
      names = "--warm-up",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "Warm-up time per point. Default: 300ms.")
  @Nullable Duration warmUp;

  @Option(
      names = "--latency-time",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "Duration of each latency measurement. Default: 10s.")
  @Nullable Duration latencyTime;

  @Option(
      names = "--quick",
      description = "Run a short smoke test. Its figures are not meaningful.")
  boolean quick;

  @Option(
      names = "--revision",
      paramLabel = "TEXT",
      description = "Value of the revision column. Default: the launcher's Git revision.")
  @Nullable String revision;

  @Option(
      names = "--broker-java-opts",
      paramLabel = "OPTIONS",
      description = "JAVA_OPTS of the temporary broker, such as -Xmx128m. Default: inherited.")
  @Nullable String brokerJavaOpts;

  @Option(
      names = "--peer",
      paramLabel = "DIR",
      description =
          "Directory of another launcher for bench start. Default: target/plain, if built.")
  @Nullable Path peer;

  @Option(
      names = "-D",
      paramLabel = "NAME=VALUE",
      description = "A setting of the temporary broker. Repeatable.")
  Map<String, String> settings = new LinkedHashMap<>();

  Path dataDir() {
    return dataDir == null ? out : dataDir;
  }

  /**
   * @throws IllegalArgumentException naming the option that is out of its bounds, or that excludes
   *     another
   */
  Effort effort() {
    checkBroker();
    return Effort.of(
        count("--reps", reps, quick ? 1 : 3, MAX_REPS),
        within("--time", time, quick ? 50 : 500, 1),
        within("--warm-up", warmUp, quick ? 20 : 300, 0),
        within("--latency-time", latencyTime, quick ? 300 : 10_000, 1),
        1_000_000L * count("--max-mb", maxMb, quick ? 8 : 512, MAX_MB));
  }

  private void checkBroker() {
    if (broker == null && admin != null) {
      throw new IllegalArgumentException("--admin requires --broker");
    }
    if (broker != null && (brokerJavaOpts != null || !settings.isEmpty())) {
      throw new IllegalArgumentException(
          "--broker-java-opts and -D cannot be combined with --broker");
    }
  }

  static int count(String option, @Nullable Integer value, int otherwise, int max) {
    return Axes.check(option, value == null ? otherwise : value, 1, max);
  }

  /** In nanoseconds. */
  private static long within(
      String option, @Nullable Duration value, int otherwiseMs, int leastMs) {
    Duration given = value == null ? Duration.ofMillis(otherwiseMs) : value;
    if (given.toMillis() < leastMs || given.compareTo(LONGEST) > 0) {
      throw new IllegalArgumentException(
          "%s is %s, must be %d ms to %s"
              .formatted(
                  option,
                  DurationConverter.inWords(given),
                  leastMs,
                  DurationConverter.inWords(LONGEST)));
    }
    return given.toNanos();
  }
}
