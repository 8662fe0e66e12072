package io.minikafka.cli.option;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Parameters;

/** Which partitions a command is about: {@code [TOPIC [PARTITION]]}, all if nothing is said. */
public final class PartitionsParameters {
  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "TOPIC",
      description = "Topic name. Default: all topics.")
  public @Nullable String topic;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "PARTITION",
      converter = WholeNumber.Partition.class,
      description = "Partition number. Default: all partitions.")
  public @Nullable Integer partition;

  /** As requests have it: empty for all. */
  public String topic() {
    return topic == null ? "" : topic;
  }
}
