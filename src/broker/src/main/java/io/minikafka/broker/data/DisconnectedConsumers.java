package io.minikafka.broker.data;

import io.minikafka.PartitionId;
import io.minikafka.directory.RecentLosses.Client;
import io.minikafka.directory.RecentLosses.Kind;
import io.minikafka.directory.RecentLosses.Position;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The stale offsets of closed connections, one for each consumer and partition. Not thread-safe.
 */
final class DisconnectedConsumers {
  /** About 4 MiB. Beyond this, the oldest offsets are forgotten. */
  static final int MAX_OFFSETS = 20_000;

  private record Key(Client client, PartitionId partition) {}

  private final Map<Key, List<Position>> offsets = new LinkedHashMap<>();
  private int size;

  void add(Position one) {
    offsets.computeIfAbsent(key(one), _ -> new ArrayList<>(1)).add(one);
    if (++size > MAX_OFFSETS) {
      remove(offsets.values().iterator().next().getFirst());
    }
  }

  List<Position> of(Client client, PartitionId id) {
    return List.copyOf(offsets.getOrDefault(new Key(client, id), List.of()));
  }

  /**
   * Takes the lowest offset at or above the position, so that the others still cover theirs. A
   * lower position can be another consumer's, so the exact offset then stays.
   */
  Optional<Position> take(Client client, PartitionId id, long position) {
    Optional<Position> found =
        of(client, id).stream()
            .filter(
                one ->
                    one.kind() == Kind.TAKEN ? position == one.offset() : position <= one.offset())
            .min(Comparator.comparingLong(Position::offset));
    found.ifPresent(this::remove);
    found
        .filter(one -> position < one.offset())
        .map(one -> one.withKind(Kind.TAKEN))
        .filter(one -> !of(client, id).contains(one))
        .ifPresent(this::add);
    return found;
  }

  List<Position> all() {
    return offsets.values().stream().flatMap(List::stream).toList();
  }

  /** The change must keep the client and the partition. */
  void replaceAll(UnaryOperator<Position> change) {
    offsets.values().forEach(all -> all.replaceAll(change));
  }

  private void remove(Position one) {
    offsets.computeIfPresent(key(one), (_, all) -> all.remove(one) && all.isEmpty() ? null : all);
    size--;
  }

  private static Key key(Position one) {
    return new Key(one.client(), one.partition());
  }
}
