package io.minikafka.cli.option;

import io.minikafka.admin.v1.Partitioner;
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
          "Key hash: murmur2 (Kafka's Java client), crc32 (librdkafka, kcat), fnv1a (the native client) or sarama. Default: the one that the topic's keys show, or else murmur2.")
  public @Nullable ClientHash value;

  public Partitioner overGrpc() {
    return overGrpc(value);
  }

  /** Null leaves the choice to the broker. */
  public static Partitioner overGrpc(@Nullable ClientHash hash) {
    return Partitioner.valueOf("PARTITIONER_" + (hash == null ? "UNSPECIFIED" : hash.name()));
  }

  static final class Names implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return Arrays.stream(ClientHash.values()).map(ClientHash::label).iterator();
    }
  }
}
