package io.minikafka.broker.data;

import io.minikafka.PartitionId;
import io.minikafka.directory.EpochStore;
import io.minikafka.directory.RecentLosses.Client;
import io.minikafka.directory.RecentLosses.Kind;
import io.minikafka.directory.RecentLosses.Loss;
import io.minikafka.directory.RecentLosses.Position;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** The valid positions of the clients. Each counts until its partition's next loss. Any thread. */
final class KnownPositions {
  /** About 2 MiB. Beyond this, the oldest positions are forgotten. */
  private static final int MAX_POSITIONS = 20_000;

  private final EpochStore store;
  private final Set<Position> positions = BoundedMaps.set(MAX_POSITIONS);

  KnownPositions(EpochStore store) {
    this.store = store;
  }

  /** The epoch that a position must have to count. */
  int epoch(PartitionId id) {
    return store.recentLoss(id).map(Loss::epoch).orElseGet(() -> store.epochs().current(id));
  }

  void add(Position position) {
    positions.add(position);
  }

  void add(Kind kind, Client client, PartitionId id, long offset) {
    add(new Position(kind, client, id, epoch(id), offset));
  }

  boolean contains(Kind kind, Client client, PartitionId id, long offset) {
    return positions.contains(new Position(kind, client, id, epoch(id), offset));
  }

  List<Position> all() {
    return List.copyOf(positions);
  }

  void retain(Predicate<Position> needed) {
    // On a copy, because the predicate takes a lock whose holders call this class.
    all().stream().filter(needed.negate()).forEach(positions::remove);
  }
}
