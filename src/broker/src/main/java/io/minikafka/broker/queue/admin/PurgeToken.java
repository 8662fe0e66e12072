package io.minikafka.broker.queue.admin;

import io.minikafka.PartitionId;
import io.minikafka.broker.deadletter.Dismissal;
import io.minikafka.group.share.Purge.Scope;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Encodes the scope of a previewed purge, so that the broker need not remember it. A topic's ID is
 * written once, which keeps 10,000 partitions within the limit of a request.
 *
 * <pre>
 * jobs-HASH REQUEUES UNFINISHED TOPIC-ID,PARTITION=END,PARTITION=END TOPIC-ID,…
 * failed-HASH REQUEUES NEWEST-FAILURE-MS
 * </pre>
 */
record PurgeToken(String group, boolean failed) {
  /** Detects the token of another group, or of the other kind of purge. */
  private String kind() {
    return (failed ? "failed-" : "jobs-") + Integer.toHexString(group.hashCode());
  }

  String encode(Dismissal.Scope scope) {
    return kind() + " " + scope.requeues() + " " + scope.newestMs();
  }

  String encode(Scope scope) {
    var token = new StringBuilder(kind() + " " + scope.requeues() + " " + scope.unfinished());
    scope.ends().keySet().stream()
        .collect(Collectors.groupingBy(PartitionId::topicId))
        .forEach((topic, ids) -> {
          token.append(' ').append(topic);
          ids.forEach(id -> token.append("," + id.partition() + "=" + scope.ends().get(id)));
        });
    return token.toString();
  }

  /** An empty token has no scope. */
  Result<Optional<Dismissal.Scope>> decodeFailed(String token) {
    return decode(
        token, words -> new Dismissal.Scope(Long.parseLong(words[1]), Long.parseLong(words[2])));
  }

  /** An empty token has no scope. */
  Result<Optional<Scope>> decode(String token) {
    return decode(token, PurgeToken::scope);
  }

  private <T> Result<Optional<T>> decode(String token, Function<String[], T> parser) {
    String[] words = token.split(" ", -1);
    try {
      if (token.isEmpty() || words[0].equals(kind())) {
        return Result.done(token.isEmpty() ? Optional.empty() : Optional.of(parser.apply(words)));
      }
    } catch (IllegalArgumentException | IndexOutOfBoundsException _) {
      // A malformed token gets the same error as that of another purge.
    }
    return Result.refused(
        Refusal.invalid(
            "preview_token", "preview_token is not from a validation of the same purge"));
  }

  private static Scope scope(String[] words) {
    Map<PartitionId, Long> ends = new HashMap<>();
    for (int i = 3; i < words.length; i++) {
      String[] parts = words[i].split("[,=]", -1);
      UUID topic = UUID.fromString(parts[0]);
      for (int j = 1; j < parts.length; j += 2) {
        ends.put(
            new PartitionId(topic, Integer.parseInt(parts[j])),
            Math.max(0, Long.parseLong(parts[j + 1])));
      }
    }
    return new Scope(ends, Long.parseLong(words[1]), Long.parseLong(words[2]));
  }
}
