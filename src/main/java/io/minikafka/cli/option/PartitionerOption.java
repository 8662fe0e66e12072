package io.minikafka.cli.option;

import io.minikafka.record.Partitioner;
import picocli.CommandLine.Option;

/** How keys are mapped to partitions. */
public final class PartitionerOption {
  @Option(
      names = "--partitioner",
      paramLabel = "fnv1a|murmur2",
      description = "Key hash. murmur2 matches Kafka's Java client. Default: fnv1a.")
  public Partitioner value = Partitioner.FNV1A;
}
