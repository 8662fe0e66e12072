package io.minikafka.cli.option;

import picocli.CommandLine.Parameters;

/** Which partition a command is about: {@code TOPIC PARTITION}. */
public final class PartitionParameters {
  @Parameters(index = "0", paramLabel = "TOPIC", description = "Topic name.")
  public String topic = "";

  @Parameters(
      index = "1",
      paramLabel = "PARTITION",
      converter = WholeNumber.Partition.class,
      description = "Partition number.")
  public int partition;
}
