package io.minikafka.coordinator;

import io.minikafka.group.GroupEvent;
import io.minikafka.group.Groups;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.record.GroupRecord.MemberKey;
import io.minikafka.group.result.Step;
import io.minikafka.partition.Partition;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongUnaryOperator;

/**
 * The groups loaded from the offsets log, and the changes to write before serving them. These
 * changes record the load itself, and lower committed offsets that exceed their partition's
 * recovered end.
 *
 * @param steps the changes, in order; they must be durable before the coordinator starts serving
 * @param nowMs when the groups were opened, on the monotonic clock
 */
record LoadedGroups(Groups groups, List<Step> steps, Status.Loaded loaded, long nowMs) {
  private static final System.Logger LOG = System.getLogger(LoadedGroups.class.getName());

  /**
   * Loads the offsets log. Blocks.
   *
   * @param run the counters that generate IDs; present if a full disk refused an append and caused
   *     this reload. The loaded groups continue from these counters
   * @throws IOException if the log cannot be read to its end; the message is for the operator
   * @throws RuntimeException if its records contradict each other
   */
  static LoadedGroups of(
      Partition offsetsLog,
      CoordinatorSettings settings,
      Dependencies dependencies,
      Optional<Groups.Run> run,
      LongUnaryOperator toMs)
      throws IOException {
    long began = dependencies.timers().nanoTime();
    Loader.Result result = Loader.load(offsetsLog, settings, true);
    try {
      return open(result, dependencies, run, began, toMs);
    } catch (RuntimeException e) {
      if (result.loaded().missing().isEmpty()) {
        throw e;
      }
      LOG.log(
          Level.WARNING,
          "Membership in the corrupt offsets log is inconsistent; all members must rejoin",
          e);
    }
    return open(Loader.load(offsetsLog, settings, false), dependencies, run, began, toMs);
  }

  private static LoadedGroups open(
      Loader.Result result,
      Dependencies dependencies,
      Optional<Groups.Run> run,
      long beganNanos,
      LongUnaryOperator toMs) {
    long nanos = dependencies.timers().nanoTime();
    long nowMs = toMs.applyAsLong(nanos);
    long wallMs = dependencies.wallClock().millis();
    Groups groups = result.groups();
    groups.useFormat(dependencies.topics().formatVersion());
    groups.useLogs(dependencies::logStart, dependencies::highWatermark);
    groups.useFinishedRetention(id ->
        dependencies.topics().partition(id).stream()
            .anyMatch(log -> log.settings().store().cleanup().deletesFinished()));
    List<Step> steps = new ArrayList<>();
    steps.add(tombstones(result.leftOut()));
    steps.add(groups.opened(dependencies.topics().view(), run, nowMs, wallMs));
    for (Partition one : dependencies.topics().partitions()) {
      if (!one.snapshot().isOffline()) {
        // Any records that recovery truncated lay beyond this offset, whatever their epoch.
        long end = one.resumeOffset();
        GroupEvent event = new GroupEvent.PartitionOpened(one.id(), epoch -> end);
        steps.add(groups.on(event, nowMs, wallMs));
      }
    }
    Status.Loaded read = result.loaded();
    return new LoadedGroups(
        groups,
        steps,
        new Status.Loaded(
            read.groups(), read.records(), read.bytes(), nanos - beganNanos, read.missing()),
        nowMs);
  }

  private static Step tombstones(List<MemberKey> members) {
    List<GroupRecord> records = new ArrayList<>();
    members.forEach(member -> records.add(new GroupRecord.Tombstone(member)));
    return new Step(records, List.of(), List.of(), Long.MAX_VALUE, List.of());
  }
}
