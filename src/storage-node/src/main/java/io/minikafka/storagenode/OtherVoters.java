package io.minikafka.storagenode;

import com.google.common.collect.Maps;
import io.minikafka.bookkeeper.peer.Peer;
import io.minikafka.bookkeeper.peer.PeerTls;
import io.minikafka.bookkeeper.peer.StartupStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The other two voters at one moment, as a starting voter sees them.
 *
 * @param running their ZooKeeper has started
 * @param waiting they have yet to start it
 */
record OtherVoters(List<Peer> running, Map<Peer, StartupStatus> waiting, List<Peer> absent) {
  /** The order of ZooKeeper's election. */
  private static final Comparator<StartupStatus> BY_AGE =
      Comparator.comparingLong(StartupStatus::epoch).thenComparingLong(StartupStatus::zxid);

  static OtherVoters probe(NodeConfig config, Optional<PeerTls> tls) {
    var found = new OtherVoters(new ArrayList<>(), new LinkedHashMap<>(), new ArrayList<>());
    for (Peer peer : config.otherVoters()) {
      if (peer.probe(tls).isEmpty()) {
        found.running.add(peer);
      } else {
        StartupStatus.of(peer)
            .ifPresentOrElse(
                status -> found.waiting.put(peer, status), () -> found.absent.add(peer));
      }
    }
    return found;
  }

  boolean mayHaveQuorum() {
    return running.size() == 2;
  }

  /**
   * Whether both are here, and at most one may have newer data than {@code own}. If only such
   * voters start, their quorum includes the newest data.
   */
  boolean isAmongNewestTwo(StartupStatus own) {
    long newer = waiting.values().stream().filter(other -> BY_AGE.compare(other, own) > 0).count();
    return absent.isEmpty() && running.size() + newer < 2;
  }

  /** The empty one, if the other one is here and has data. */
  Optional<Peer> emptyBesideSurvivor() {
    List<Peer> empty = List.copyOf(Maps.filterValues(waiting, StartupStatus::isEmpty).keySet());
    return absent.isEmpty() && empty.size() == 1 ? Optional.of(empty.getFirst()) : Optional.empty();
  }
}
