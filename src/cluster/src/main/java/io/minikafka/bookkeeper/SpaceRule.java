package io.minikafka.bookkeeper;

import static io.minikafka.bookkeeper.peer.FreeSpacePlacement.LIMIT_PERCENT;
import static io.minikafka.bookkeeper.peer.FreeSpacePlacement.READ_ONLY_PERCENT;

import com.google.common.collect.Sets;
import io.minikafka.bookkeeper.peer.FreeSpacePlacement;
import io.minikafka.cluster.ledger.Ledgers.Space;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.bookkeeper.client.BookieInfoReader.BookieInfo;
import org.apache.bookkeeper.net.BookieId;

/**
 * How much more can be stored, such that the other nodes can still replace the copies of any one
 * node and stay below {@link FreeSpacePlacement#LIMIT_PERCENT}. While nodes are lost, theirs are
 * the copies that must fit, so a failure does not by itself stop writes.
 *
 * <p>A node holds at most one copy of an entry, so the sum of the free space is not enough. For a
 * group of fewer nodes than there are copies, the nodes outside it must take the remaining copies
 * of all new data, and each lost copy that the group cannot take. The tightest group decides.
 *
 * @param copies of new data
 * @param writable at least {@code copies} nodes
 * @param lost the members that are missing or read-only
 * @param stored the ledgers' bytes, by the nodes that each hold a copy of them. A volume's usage
 *     cannot replace this: it includes garbage and other programs' files, which need no repair.
 * @param recentBytes appended since {@code stored} was read, to unknown nodes
 */
record SpaceRule(
    int copies,
    Map<BookieId, BookieInfo> writable,
    Set<BookieId> lost,
    Map<Set<BookieId>, Long> stored,
    long recentBytes) {

  Space space() {
    Map<BookieId, Long> limits = new HashMap<>();
    Map<BookieId, Long> spare = new HashMap<>();
    writable.forEach((node, volume) -> {
      long totalBytes = volume.getTotalDiskSpace();
      long limit =
          FreeSpacePlacement.bytesBelow(LIMIT_PERCENT, new BookieInfo(totalBytes, totalBytes));
      limits.put(node, limit);
      // A refilling node's volume does not show its data yet.
      long left =
          Math.min(FreeSpacePlacement.bytesBelow(LIMIT_PERCENT, volume), limit - heldBy(node));
      spare.put(node, Math.max(0, left));
    });
    long freeBytes = fittingAfterRepair(spare, stored) - recentBytes;
    return new Space(Math.max(0, freeBytes), fittingAfterRepair(limits, Map.of()), reserveBytes());
  }

  private long heldBy(BookieId node) {
    return stored.entrySet().stream()
        .filter(data -> data.getKey().contains(node))
        .mapToLong(Map.Entry::getValue)
        .sum();
  }

  /** Half of what the emptiest nodes have left, so that no attempt can use up the rest. */
  private long reserveBytes() {
    long[] ascending =
        writable.values().stream()
            .mapToLong(volume -> FreeSpacePlacement.bytesBelow(READ_ONLY_PERCENT, volume))
            .sorted()
            .toArray();
    return Math.max(0, ascending[ascending.length - copies] / 2);
  }

  private long fittingAfterRepair(Map<BookieId, Long> spare, Map<Set<BookieId>, Long> data) {
    List<Set<BookieId>> losses =
        lost.isEmpty() && spare.size() > copies
            ? spare.keySet().stream().map(Set::of).toList()
            : List.of(lost);
    long fitting = Long.MAX_VALUE;
    for (Set<BookieId> loss : losses) {
      Set<BookieId> survivors = Sets.difference(spare.keySet(), loss);
      Map<Set<BookieId>, Long> affected = new HashMap<>(data);
      affected.keySet().removeIf(holders -> Sets.intersection(holders, loss).isEmpty());
      for (Set<BookieId> group : groups(survivors, spare, affected.keySet())) {
        long outside = Sets.difference(survivors, group).stream().mapToLong(spare::get).sum();
        long left = outside - repairedOutside(group, loss, affected);
        fitting = Math.min(fitting, left / (copies - group.size()));
      }
    }
    return fitting;
  }

  /** The groups that can be tight: the emptiest nodes, and those that share the lost data. */
  private Set<Set<BookieId>> groups(
      Set<BookieId> survivors, Map<BookieId, Long> spare, Set<Set<BookieId>> affected) {
    List<BookieId> emptiestFirst = new ArrayList<>(survivors);
    emptiestFirst.sort(
        Comparator.comparing((BookieId node) -> spare.getOrDefault(node, 0L)).reversed());
    Set<Set<BookieId>> groups = new HashSet<>();
    for (int size = 0; size < copies; size++) {
      groups.add(Set.copyOf(emptiestFirst.subList(0, size)));
    }
    affected.forEach(holders -> groups.add(Set.copyOf(Sets.intersection(holders, survivors))));
    groups.removeIf(group -> group.size() >= copies);
    return groups;
  }

  private static long repairedOutside(
      Set<BookieId> group, Set<BookieId> loss, Map<Set<BookieId>, Long> affected) {
    long bytes = 0;
    for (var data : affected.entrySet()) {
      int missing = Sets.intersection(data.getKey(), loss).size();
      int takers = Sets.difference(group, data.getKey()).size();
      bytes += Math.max(0, missing - takers) * data.getValue();
    }
    return bytes;
  }
}
