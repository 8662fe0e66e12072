package io.minikafka.console.view;

import com.google.protobuf.Duration;
import io.minikafka.admin.v1.Group;
import io.minikafka.admin.v1.GroupLag;
import io.minikafka.admin.v1.GroupServiceGrpc;
import io.minikafka.admin.v1.GroupServiceWatchLagRequest;
import io.minikafka.admin.v1.GroupServiceWatchLagResponse;
import io.minikafka.admin.v1.PartitionLag;
import io.minikafka.admin.v1.Topic;
import io.minikafka.broker.health.Thresholds;
import io.minikafka.cli.output.LagCoverage;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Cell;
import io.minikafka.console.ui.Tone;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The lag of a group, summed over some of its partitions. */
final class Lag {

  private final Group group;
  private final Map<String, Topic> topics;
  private final LagCoverage coverage = new LagCoverage();
  private int partitions;
  private boolean known;
  private long records;
  private long deletedUnread;
  private @Nullable Duration time;
  private @Nullable Duration untilDeletion;

  private Lag(Group group, Map<String, Topic> topics) {
    this.group = group;
    this.topics = topics;
  }

  static Lag of(Group group, List<PartitionLag> partitions) {
    var lag = new Lag(group, Map.of());
    partitions.forEach(lag::add);
    return lag;
  }

  /**
   * Takes one sample of all groups, in name order. Only the sums are kept.
   *
   * @param topics all topics, with their usage
   */
  static List<Lag> ofAllGroups(
      Request request, List<Topic> topics, Predicate<PartitionLag> counted) {
    Map<String, Topic> byName =
        topics.stream().collect(Collectors.toMap(Topic::getName, topic -> topic));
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
          all.add(new Lag(group.getGroup(), byName));
        }
        group.getPartitionsList().stream().filter(counted).forEach(all.getLast()::add);
      }
    } while (part.getMore());
    return all;
  }

  private void add(PartitionLag partition) {
    partitions++;
    if (partition.hasCommittedOffset()) {
      coverage.add(partition);
    }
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

  String name() {
    return group.getName();
  }

  int partitions() {
    return partitions;
  }

  long deletedUnread() {
    return deletedUnread;
  }

  Cell records() {
    return Cell.count(records).when(known);
  }

  /** Says how many partitions {@link #records} leaves out, if they hold records. */
  Cell note() {
    return coverage.note(topics).map(note -> Cell.text(note).toned(Tone.MUTED)).orElse(Cell.NONE);
  }

  boolean hasNote() {
    return coverage.note(topics).isPresent();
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
