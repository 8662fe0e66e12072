package io.minikafka.cli;

import picocli.CommandLine.Parameters;

/** Which partition a command is about: {@code TOPIC PARTITION}. */
final class PartitionParameters {
  @Parameters(index = "0", paramLabel = "TOPIC", description = "Topic name.")
  String topic = "";

  @Parameters(
      index = "1",
      paramLabel = "PARTITION",
      converter = WholeNumber.Partition.class,
      description = "Partition number.")
  int partition;
}
