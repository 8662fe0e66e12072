package io.minikafka.cli.consume;

import io.minikafka.cli.option.StartPoint;
import io.minikafka.cli.option.WholeNumber;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Which records {@code consume} and {@code search} read. */
final class SelectionOptions {
  @Option(
      names = "--from",
      paramLabel = "WHERE",
      defaultValue = "beginning",
      converter = StartPoint.Converter.class,
      description = "Start position (default: beginning): " + StartPoint.LEGEND + ".")
  StartPoint from = new StartPoint.Beginning();

  @Option(
      names = "--partition",
      paramLabel = "N",
      split = ",",
      converter = WholeNumber.Partition.class,
      description = "Read only these partitions. Repeatable.")
  List<Integer> partitions = new ArrayList<>();

  @Option(
      names = "--max",
      paramLabel = "N",
      converter = WholeNumber.Count.class,
      description = "Stop after N records (at least 1).")
  @Nullable Long max;

  @Option(names = "--follow", description = "Keep waiting for new records.")
  boolean follow;
}
