package io.minikafka.broker.data;

import io.minikafka.directory.RecentLosses.Client;
import io.minikafka.directory.RecentLosses.Loss;
import java.util.Map;

/**
 * Recognizes Java consumers that were created after a loss. A Java client numbers its requests
 * across all connections, and looks for its coordinator before it connects to it. Any thread.
 */
final class NewJavaClients {
  /** About 1 MiB for both maps. */
  private static final int MAX_ENTRIES = 5_000;

  private record Key(Client client, int groupHash) {}

  /**
   * The FindCoordinator requests of one host, client ID and group.
   *
   * @param nextEpoch the next leader epoch when a new client last sent one, or 0
   * @param lowestOldId the lowest correlation ID from a client that may be older
   */
  private record Lookups(int nextEpoch, int lowestOldId) {
    Lookups merge(Lookups other) {
      return new Lookups(
          Math.max(nextEpoch, other.nextEpoch), Math.min(lowestOldId, other.lowestOldId));
    }
  }

  private final Map<Key, Lookups> lookups = BoundedMaps.map(MAX_ENTRIES);

  /** The next leader epoch when a Java client of any kind last started. */
  private final Map<Client, Integer> starts = BoundedMaps.map(MAX_ENTRIES);

  void onStart(Client client, int nextEpoch) {
    starts.put(client, nextEpoch);
  }

  void onFindCoordinator(
      ClientIdentity connection, Client client, String group, int correlationId, int nextEpoch) {
    boolean isNew =
        starts.getOrDefault(client, 0) == nextEpoch
            && connection.connectedSince(nextEpoch - 1)
            && connection.connectedBeforeReading();
    lookups.merge(
        new Key(client, group.hashCode()),
        isNew ? new Lookups(nextEpoch, Integer.MAX_VALUE) : new Lookups(0, correlationId),
        Lookups::merge);
  }

  /** Whether a new client has looked for the coordinator, and no older one fits this connection. */
  boolean isNew(ClientIdentity connection, Client client, String group, Loss loss) {
    Lookups seen = lookups.get(new Key(client, group.hashCode()));
    return seen != null
        && seen.nextEpoch > loss.epoch()
        && connection.connectedSince(loss.epoch())
        && connection.firstCorrelationId() <= seen.lowestOldId;
  }

  void clear() {
    lookups.clear();
    starts.clear();
  }
}
