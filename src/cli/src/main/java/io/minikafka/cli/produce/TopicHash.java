package io.minikafka.cli.produce;

import io.minikafka.client.Admin;
import io.minikafka.client.ClientSettings;
import io.minikafka.client.MinikafkaException;
import io.minikafka.client.ServerException;
import io.minikafka.client.TopicKeyHash;
import io.minikafka.protocol.ErrorCode;
import io.minikafka.serde.ClientHash;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The hash that places a run's keys.
 *
 * @param tombstoneRisk why a tombstone may miss its key; empty if nothing suggests that
 */
record TopicHash(ClientHash hash, Optional<String> tombstoneRisk) {
  private static final String ADVICE = "Choose with --partitioner or --partition";

  static TopicHash of(ClientHash hash) {
    return new TopicHash(hash, Optional.empty());
  }

  int partition(byte[] key, boolean isTombstone, int partitionCount) throws IOException {
    if (isTombstone && tombstoneRisk.isPresent()) {
      throw refusal("a tombstone may miss its key, because " + tombstoneRisk.get());
    }
    return hash.partition(key, partitionCount);
  }

  /**
   * Asks the broker, and warns if the topic's recent keys leave a doubt.
   *
   * @throws IOException if the broker cannot tell, because a guess would misplace keys
   */
  static TopicHash infer(String topic, int partitionCount, ClientSettings client, PrintWriter err)
      throws IOException {
    if (partitionCount == 1) {
      return of(ClientHash.MURMUR2);
    }
    TopicKeyHash keys;
    try (Admin admin = Admin.open(client)) {
      keys = admin.inferKeyHash(topic);
    } catch (ServerException e) {
      if (e.error() == ErrorCode.FORBIDDEN || e.error() == ErrorCode.UNKNOWN_TOPIC) {
        // No choice of a hash would help.
        throw e;
      }
      throw refusal(e.getMessage());
    } catch (MinikafkaException e) {
      throw refusal(e.getMessage());
    }
    ClientHash hash =
        Arrays.stream(ClientHash.values())
            .filter(known -> known.label().equals(keys.hash()))
            .findFirst()
            .orElseThrow(() -> refusal("this command does not have the hash " + keys.hash()));
    Optional<String> doubt = doubt(topic, keys, hash);
    doubt.ifPresent(
        why -> err.println("warning: %s; using %s. %s".formatted(why, keys.hash(), ADVICE)));
    // HTTP and schedules write with murmur2 whatever the topic's hash, so the stray keys may be
    // theirs.
    return new TopicHash(
        hash, doubt.filter(_ -> keys.misplacedKeys() > 0 && hash != ClientHash.MURMUR2));
  }

  private static IOException refusal(@Nullable String reason) {
    return new IOException("cannot partition by key: %s. %s".formatted(reason, ADVICE));
  }

  private static Optional<String> doubt(String topic, TopicKeyHash keys, ClientHash hash) {
    if (keys.misplacedKeys() > 0) {
      return Optional.of(
          "%d of %d recent keys of %s are not where %s puts them"
              .formatted(keys.misplacedKeys(), keys.sampledKeys(), topic, keys.hash()));
    }
    return hash == ClientHash.MURMUR2 || hash == ClientHash.FNV1A || keys.fitting().size() <= 1
        ? Optional.empty()
        : Optional.of(
            "the recent keys of %s fit %s".formatted(topic, String.join(" and ", keys.fitting())));
  }
}
