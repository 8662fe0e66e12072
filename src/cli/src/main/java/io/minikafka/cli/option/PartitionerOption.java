package io.minikafka.cli.option;

import io.minikafka.serde.ClientHash;
import java.util.Arrays;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** How keys are mapped to partitions. */
public final class PartitionerOption {
  @Option(
      names = "--partitioner",
      paramLabel = "HASH",
      completionCandidates = Names.class,
      description =
          "Key hash: fnv1a, murmur2 (Kafka's Java client), crc32 (librdkafka, kcat) or sarama. Default: the one that the topic's newest records show, or else fnv1a.")
  public @Nullable ClientHash value;

  static final class Names implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return Arrays.stream(ClientHash.values()).map(ClientHash::label).iterator();
    }
  }
}
