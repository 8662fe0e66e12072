package io.minikafka.main;

import io.minikafka.text.Printable;
import java.io.IOException;
import java.time.Duration;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The part of Confluent's {@code cub} that waits for a broker; see {@link KafkaScripts}. */
@Command(name = "cub", subcommands = Cub.KafkaReady.class, description = "Only kafka-ready.")
final class Cub {
  @Command(name = "kafka-ready", description = "Wait until enough brokers respond.")
  static final class KafkaReady implements Callable<Integer> {
    private static final Duration RETRY_DELAY = Duration.ofMillis(250);

    @Spec CommandSpec spec;

    @Parameters(index = "0", paramLabel = "BROKERS")
    int expectedBrokers;

    @Parameters(index = "1", paramLabel = "SECONDS")
    int timeoutSeconds;

    @Option(
        names = {"-b", "--bootstrap_broker_list"},
        paramLabel = "HOST:PORT")
    @Nullable String servers;

    @Option(
        names = {"-z", "--zookeeper_connect"},
        hidden = true)
    @Nullable String zookeeper;

    @Option(
        names = {"-c", "--config"},
        paramLabel = "FILE")
    @Nullable String configFile;

    @Option(
        names = {"-s", "--security-protocol"},
        paramLabel = "NAME")
    @Nullable String protocol;

    @Override
    public Integer call() throws IOException, InterruptedException {
      Properties config = clientConfig();
      long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(timeoutSeconds);
      String problem = null;
      do {
        try {
          int brokers = countBrokers(config, deadlineNanos - System.nanoTime());
          if (brokers >= expectedBrokers) {
            return 0;
          }
          problem = "expected %d brokers but found %d".formatted(expectedBrokers, brokers);
        } catch (KafkaException | ExecutionException e) {
          // The host name may not resolve yet. The last attempt has little time and tells least.
          problem = problem != null ? problem : String.valueOf(KafkaScripts.rootCause(e));
        }
        Thread.sleep(RETRY_DELAY);
      } while (deadlineNanos - System.nanoTime() > 0);
      spec.commandLine().getErr().println(Printable.of("kafka-ready: " + problem));
      return 1;
    }

    private Properties clientConfig() throws IOException {
      if (servers == null || zookeeper != null) {
        throw new ParameterException(
            spec.commandLine(),
            "Name the broker with -b HOST:PORT. It does not register with ZooKeeper, so -z cannot find it.");
      }
      Properties config = configFile == null ? new Properties() : Utils.loadProps(configFile);
      config.setProperty("bootstrap.servers", servers);
      if (protocol != null) {
        config.setProperty("security.protocol", protocol);
      }
      return config;
    }

    private static int countBrokers(Properties config, long timeoutNanos)
        throws ExecutionException, InterruptedException {
      int timeoutMs = Math.clamp(TimeUnit.NANOSECONDS.toMillis(timeoutNanos), 1, Integer.MAX_VALUE);
      try (Admin admin = Admin.create(config)) {
        var options = new DescribeClusterOptions().timeoutMs(timeoutMs);
        return admin.describeCluster(options).nodes().get().size();
      }
    }
  }
}
