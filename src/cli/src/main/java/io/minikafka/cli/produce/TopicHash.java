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

/** Asks the broker which hash placed a topic's newest keys, and warns if they leave a doubt. */
final class TopicHash {
  private static final ClientHash DEFAULT = ClientHash.FNV1A;
  private static final String ADVICE = "Choose with --partitioner or --partition";

  private TopicHash() {}

  /**
   * @throws IOException if the broker cannot tell, because a guess would misplace keys
   */
  static ClientHash infer(String topic, int partitionCount, ClientSettings client, PrintWriter err)
      throws IOException {
    if (partitionCount == 1) {
      return DEFAULT;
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
    doubt(topic, keys)
        .ifPresent(doubt ->
            err.println("warning: %s; using %s. %s".formatted(doubt, keys.hash(), ADVICE)));
    return hash;
  }

  private static IOException refusal(@Nullable String reason) {
    return new IOException("cannot partition by key: %s. %s".formatted(reason, ADVICE));
  }

  private static Optional<String> doubt(String topic, TopicKeyHash keys) {
    if (keys.misplacedKeys() > 0) {
      return Optional.of(
          "%d of %d recent keys of %s are not where %s puts them"
              .formatted(keys.misplacedKeys(), keys.sampledKeys(), topic, keys.hash()));
    }
    return keys.hash().equals(DEFAULT.label()) || keys.fitting().size() == 1
        ? Optional.empty()
        : Optional.of(
            "the recent keys of %s fit %s".formatted(topic, String.join(" and ", keys.fitting())));
  }
}
