package io.minikafka.console.view;

import com.google.protobuf.Duration;
import io.minikafka.admin.v1.Group;
import io.minikafka.admin.v1.GroupLag;
import io.minikafka.admin.v1.GroupServiceGrpc;
import io.minikafka.admin.v1.GroupServiceWatchLagRequest;
import io.minikafka.admin.v1.GroupServiceWatchLagResponse;
import io.minikafka.admin.v1.PartitionLag;
import io.minikafka.broker.health.Thresholds;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Cell;
import io.minikafka.console.ui.Tone;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The lag of a group, summed over some of its partitions. */
public final class Lag {
  private static final long TIE_MS = 500;

  private final Group group;
  private int partitions;
  private boolean known;
  private boolean offline;
  private boolean exact = true;
  private long records;
  private long deletedUnread;
  private @Nullable Duration time;
  private @Nullable Duration untilDeletion;

  private Lag(Group group) {
    this.group = group;
  }

  static Lag of(Group group, List<PartitionLag> partitions) {
    var lag = new Lag(group);
    partitions.forEach(lag::add);
    return lag;
  }

  /** Takes one sample of all groups, in name order. Only the sums are kept. */
  static List<Lag> ofAllGroups(Request request, Predicate<PartitionLag> counted) {
    Iterator<GroupServiceWatchLagResponse> parts =
        GroupServiceGrpc.newBlockingStub(request.admin())
            .withDeadline(Request.pageDeadline())
            .watchLag(GroupServiceWatchLagRequest.getDefaultInstance());
    List<Lag> all = new ArrayList<>();
    GroupServiceWatchLagResponse part;
    do {
      part = parts.next();
      for (GroupLag group : part.getGroupsList()) {
        if (all.isEmpty() || !all.getLast().name().equals(group.getGroup().getName())) {
          all.add(new Lag(group.getGroup()));
        }
        group.getPartitionsList().stream().filter(counted).forEach(all.getLast()::add);
      }
    } while (part.getMore());
    return all;
  }

  /**
   * Sorts by the time behind. Each group is measured at a slightly different moment, so groups that
   * are about equally far behind would trade places at each refresh. They are sorted by name.
   */
  static List<Lag> furthestBehindFirst(Stream<Lag> groups) {
    List<Lag> sorted = new ArrayList<>(groups.toList());
    sorted.sort(Comparator.comparingLong(Lag::timeMs).reversed());
    int start = 0;
    for (int end = 1; end <= sorted.size(); end++) {
      if (end == sorted.size()
          || sorted.get(end - 1).timeMs() - sorted.get(end).timeMs() > TIE_MS) {
        sorted.subList(start, end).sort(Comparator.comparing(Lag::name));
        start = end;
      }
    }
    return sorted;
  }

  private long timeMs() {
    return time().number();
  }

  /** The offset from which a partition's lag counts. */
  public static long position(PartitionLag lag) {
    return lag.hasCommittedOffset() ? lag.getCommittedOffset() : lag.getLogStartOffset();
  }

  private void add(PartitionLag partition) {
    partitions++;
    offline |= !partition.getOfflineReason().isEmpty();
    exact &= partition.hasCommittedOffset() || partition.getLagRecords() == 0;
    known |= partition.hasLagRecords();
    records += partition.getLagRecords();
    deletedUnread += partition.getDeletedUnreadRecords();
    Duration behind = partition.getLagTime();
    if (partition.hasLagTime() && (time == null || isShorter(time, behind))) {
      time = behind;
    }
    Duration left = partition.getTimeUntilDeletion();
    if (partition.hasTimeUntilDeletion()
        && (untilDeletion == null || isShorter(left, untilDeletion))) {
      untilDeletion = left;
    }
  }

  private static boolean isShorter(Duration one, Duration other) {
    return Cell.duration(one).number() < Cell.duration(other).number();
  }

  Group group() {
    return group;
  }

  boolean isQueue() {
    return group.hasQueue();
  }

  String name() {
    return group.getName();
  }

  int partitions() {
    return partitions;
  }

  long deletedUnread() {
    return deletedUnread;
  }

  /** Whether a partition is offline, so that its lag is unknown. */
  boolean isIncomplete() {
    return offline;
  }

  /** Whether every partition with unread records has a commit. */
  boolean isExact() {
    return exact;
  }

  /** Without a commit, the consumer's reset policy decides how many of the records it reads. */
  Cell records() {
    return new RecordCount(records, exact).cell().when(known);
  }

  Cell time() {
    return time == null ? Cell.NONE : Cell.duration(time);
  }

  /** How long until retention may delete the oldest unread record. */
  Cell untilDeletion() {
    return untilDeletion == null
        ? Cell.NONE
        : Cell.duration(untilDeletion).toned(isCloseToDeletion() ? Tone.BAD : Tone.NEUTRAL);
  }

  private boolean isCloseToDeletion() {
    return untilDeletion != null
        && time != null
        && Thresholds.isCloseToDeletion(
            Cell.duration(time).number(), Cell.duration(untilDeletion).number());
  }
}
