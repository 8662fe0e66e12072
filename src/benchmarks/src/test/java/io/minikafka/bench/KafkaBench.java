package io.minikafka.bench;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The entry point of {@code src/benchmarks/run}. */
@Command(
    name = "run",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    sortOptions = false,
    scope = CommandLine.ScopeType.INHERIT,
    subcommands = {
      CompareWithKafka.class,
      SteadyLatency.class,
      CompareClusters.class,
      ModelledRates.class,
      BucketClusterCosts.class,
      SlowBuckets.class,
      NetworkFaults.class,
      BackPressure.class,
      CompareJobs.class,
      HttpJobs.class,
      BusyQueues.class,
      SteadyQueue.class,
      QueueListings.class,
      CommandCosts.class
    })
final class KafkaBench {
  private KafkaBench() {}

  public static void main(String[] args) {
    if (LoggerFactory.getLogger(KafkaProducer.class).isDebugEnabled()) {
      throw new IllegalStateException(
          "Debug logging would slow Kafka's clients; start with src/benchmarks/run");
    }
    System.exit(
        new CommandLine(new KafkaBench()).setCaseInsensitiveEnumValuesAllowed(true).execute(args));
  }
}
