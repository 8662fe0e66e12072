package io.minikafka.cli.option;

import io.minikafka.record.Partitioner;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Locale;
import picocli.CommandLine.Option;

/** How keys are mapped to partitions. */
public final class PartitionerOption {
  @Option(
      names = "--partitioner",
      paramLabel = "fnv1a|murmur2",
      completionCandidates = Names.class,
      description = "Key hash. murmur2 matches Kafka's Java client. Default: fnv1a.")
  public Partitioner value = Partitioner.FNV1A;

  static final class Names implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return Arrays.stream(Partitioner.values())
          .map(one -> one.name().toLowerCase(Locale.ROOT))
          .iterator();
    }
  }
}
