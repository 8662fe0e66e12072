package io.minikafka.broker.offsets;

import static io.minikafka.security.acl.Operation.READ;

import io.minikafka.Counted;
import io.minikafka.PartitionId;
import io.minikafka.broker.fetch.ColdLookups;
import io.minikafka.broker.offsets.PartitionReset.Clamp;
import io.minikafka.group.admin.AdminEvent.OffsetChange;
import io.minikafka.group.record.CommittedOffset;
import io.minikafka.group.result.GroupPositions;
import io.minikafka.group.result.GroupSummary;
import io.minikafka.partition.Partition;
import io.minikafka.partition.PartitionStore;
import io.minikafka.partition.TimeLookup;
import io.minikafka.partition.admin.DamagedRange;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Echo;
import io.minikafka.result.ReadErrors;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.minikafka.topic.Topics;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Computes what a reset would do, from the group's commits and the current state of the logs. For
 * each partition, it resolves the {@link ResetTarget} to an offset, clamps that to the log, and
 * counts the offsets that would be replayed or skipped.
 *
 * <p>For example, a log has offsets 100 to 499, and the group has committed 300. A shift by -250
 * gives 50, which is clamped to 100, so 200 offsets are replayed.
 *
 * <p>Any thread may call it. A reset by time blocks while it searches the logs.
 */
final class ResetPlanner {
  private static final System.Logger LOG = System.getLogger(ResetPlanner.class.getName());

  private static final Refusal WITHDRAWN =
      Refusal.of(BrokerError.WITHDRAWN, "The plan request was cancelled");

  private final Topics topics;
  private final InstantSource clock;

  ResetPlanner(Topics topics, InstantSource clock) {
    this.topics = topics;
    this.clock = clock;
  }

  /**
   * A request for a plan, with the state of the groups that it names.
   *
   * @param at the group to reset; empty if it does not exist
   * @param from the group whose commits are copied; empty if the target names none, or it does not
   *     exist
   * @param cancelled whether the caller has cancelled the request
   */
  record Request(
      String group,
      List<PartitionSelection> partitions,
      ResetTarget target,
      Optional<GroupPositions> at,
      Optional<GroupPositions> from,
      BooleanSupplier cancelled) {
    Optional<CommittedOffset> committed(PartitionId partition) {
      return at.flatMap(group -> Optional.ofNullable(group.commits().get(partition)));
    }
  }

  /** A partition's new offset before it is clamped. If it is empty, the commit stays unchanged. */
  private record Aim(OptionalLong offset, List<String> notes) {
    static Aim at(long offset) {
      return new Aim(OptionalLong.of(offset), List.of());
    }

    static Aim leave(String why) {
      return new Aim(OptionalLong.empty(), List.of(why));
    }
  }

  Result<ResetPlans.Draft> plan(Request request, Access access) {
    Optional<Refusal> wrong = ResetTimes.check(request.target()).or(() -> check(request));
    if (wrong.isPresent()) {
      return Result.refused(wrong.get());
    }
    return choose(request)
        .flatMap(chosen ->
            checkRead(access, chosen.stream().map(one -> one.topic().name()))
                .map(Result::<ResetPlans.Draft>refused)
                .orElseGet(() -> plan(request, chosen)));
  }

  private static Optional<Refusal> check(Request request) {
    return switch (request.target()) {
      case ResetTarget.Offset(long offset) when offset < 0 ->
          Optional.of(
              Refusal.invalid("offset", "offset is %d, must be 0 or more".formatted(offset)));
      case ResetTarget.FromGroup(String name) when request.from().isEmpty() ->
          Optional.of(
              new Refusal(
                  BrokerError.UNKNOWN_GROUP,
                  "there is no group '%s'".formatted(Echo.of(name)),
                  List.of(new Refusal.FieldError("from_group", "Unknown group"))));
      case ResetTarget.Offsets(List<PartitionOffset> offsets) when offsets.isEmpty() ->
          Optional.of(Refusal.invalid("offsets.offsets", "At least one offset is required"));
      case ResetTarget.Offsets offsets when !request.partitions().isEmpty() ->
          Optional.of(
              Refusal.invalid(
                  "partitions", "partitions must be empty: the offsets already specify them"));
      default -> Optional.empty();
    };
  }

  private Result<List<ChosenPartition>> choose(Request request) {
    if (request.target() instanceof ResetTarget.Offsets(List<PartitionOffset> offsets)) {
      return ChosenPartition.at(topics, offsets);
    }
    if (!request.partitions().isEmpty()) {
      return ChosenPartition.named(topics, request.partitions());
    }
    Set<PartitionId> committed = new HashSet<>();
    request.at().ifPresent(at -> committed.addAll(at.commits().keySet()));
    request.from().ifPresent(from -> committed.addAll(from.commits().keySet()));
    Result<List<ChosenPartition>> used =
        ChosenPartition.used(
            topics, committed, request.at().map(GroupPositions::topics).orElse(Set.of()));
    return used instanceof Result.Done<List<ChosenPartition>>(var none) && none.isEmpty()
        ? Result.refused(
            Refusal.invalid(
                "partitions",
                "group '%s' has no committed offsets and no subscriptions; specify the"
                        .formatted(Echo.of(request.group()))
                    + " partitions"))
        : used;
  }

  private Result<ResetPlans.Draft> plan(Request request, List<ChosenPartition> chosen) {
    Instant now = clock.instant();
    List<PartitionReset> resets = new ArrayList<>();
    List<OffsetChange> changes = new ArrayList<>();
    for (ChosenPartition one : chosen) {
      PartitionStore.Snapshot log = one.partition().snapshot();
      if (log.isOffline()) {
        return Result.refused(
            Refusal.of(
                BrokerError.PARTITION_OFFLINE,
                "%s is offline (%s): its start and end offsets are unknown"
                    .formatted(one.name(), log.offline())));
      }
    }
    Aim[] aims = new Aim[chosen.size()];
    try {
      ColdLookups.run(topics, aims.length, i -> aims[i] = aim(request, chosen.get(i), now));
    } catch (IOException e) {
      Optional<Refusal> closed =
          chosen.stream().flatMap(one -> one.partition().closeReason().stream()).findFirst();
      if (closed.isPresent()) {
        return Result.refused(closed.get());
      }
      LOG.log(Level.WARNING, String.valueOf(e.getMessage()));
      IOException cause = e.getCause() instanceof IOException lookup ? lookup : e;
      return Result.refused(ReadErrors.of(cause), String.valueOf(e.getMessage()));
    }
    if (request.cancelled().getAsBoolean()) {
      return Result.refused(WITHDRAWN);
    }
    for (int i = 0; i < aims.length; i++) {
      ChosenPartition one = chosen.get(i);
      Optional<CommittedOffset> old = request.committed(one.id());
      PartitionReset reset = reset(one, old, aims[i]);
      resets.add(reset);
      if (aims[i].offset().isPresent()) {
        changes.add(new OffsetChange(one.id(), old, reset.newOffset().orElseThrow(), 0, ""));
      }
    }
    GroupSummary.State state =
        request.at().map(at -> at.summary().state()).orElse(GroupSummary.State.EMPTY);
    List<String> members = request.at().map(GroupPositions::members).orElse(List.of());
    long generation = request.at().map(at -> at.summary().generation()).orElse(0L);
    List<String> warnings = warnings(request, resets);
    Map<UUID, String> names = new HashMap<>();
    chosen.forEach(one -> names.put(one.id().topicId(), one.topic().name()));
    return Result.done((token, expiresAt) ->
        new OffsetPlan(
            token,
            expiresAt,
            request.group(),
            state,
            generation,
            members,
            resets,
            changes,
            names,
            warnings));
  }

  private static Aim aim(Request request, ChosenPartition one, Instant now) throws IOException {
    try {
      return request.cancelled().getAsBoolean()
          ? Aim.leave("cancelled")
          : aim(request, one, request.committed(one.id()), now);
    } catch (IOException e) {
      throw new IOException(
          "Timestamp lookup in %s failed: %s".formatted(one.name(), e.getMessage()), e);
    }
  }

  private static Aim aim(
      Request request, ChosenPartition one, Optional<CommittedOffset> old, Instant now)
      throws IOException {
    Partition partition = one.partition();
    return switch (request.target()) {
      case ResetTarget.None none -> throw new IllegalStateException("not checked");
      case ResetTarget.FromPlan plan -> throw new IllegalStateException("not resolved");
      case ResetTarget.Earliest earliest -> Aim.at(partition.snapshot().start());
      case ResetTarget.Latest latest -> Aim.at(partition.lastStableOffset());
      case ResetTarget.Offset(long offset) -> Aim.at(offset);
      case ResetTarget.Time time -> at(partition, ResetTimes.instant(time));
      case ResetTarget.Ago ago -> at(partition, ResetTimes.before(now, ago));
      case ResetTarget.Shift(long by) ->
          old.map(commit -> Aim.at(shifted(commit.offset(), by)))
              .orElseGet(() -> Aim.leave("no committed offset; left unchanged"));
      case ResetTarget.FromGroup(String other) ->
          request
              .from()
              .flatMap(from -> Optional.ofNullable(from.commits().get(one.id())))
              .map(commit -> Aim.at(commit.offset()))
              .orElseGet(() ->
                  Aim.leave(
                      "group %s has no committed offset here; left unchanged".formatted(other)));
      case ResetTarget.Offsets offsets -> Aim.at(one.wanted().orElseThrow());
    };
  }

  private static Aim at(Partition partition, Instant time) throws IOException {
    TimeLookup found = partition.offsetForTime(ResetTimes.ceilMs(time));
    return found.equals(TimeLookup.NONE)
        ? new Aim(
            OptionalLong.of(partition.lastStableOffset()),
            List.of("no record at or after %s; set to the end".formatted(time)))
        : Aim.at(found.offset());
  }

  /** Adds without overflowing. The caller clamps the result to the log. */
  private static long shifted(long offset, long by) {
    long sum = offset + by;
    return by > 0 && sum < offset ? Long.MAX_VALUE : sum;
  }

  private static PartitionReset reset(ChosenPartition one, Optional<CommittedOffset> old, Aim aim) {
    long start = one.partition().snapshot().start();
    long end = Math.max(start, one.partition().highWatermark());
    List<String> warnings = new ArrayList<>(aim.notes());
    OptionalLong before =
        old.map(commit -> OptionalLong.of(commit.offset())).orElseGet(OptionalLong::empty);
    if (aim.offset().isEmpty()) {
      return reset(one, before, before, 0, 0, Clamp.NONE, warnings);
    }
    long wanted = aim.offset().getAsLong();
    long now = Math.clamp(wanted, start, end);
    Clamp clamp = Clamp.NONE;
    if (wanted < start) {
      clamp = Clamp.TO_LOG_START;
      warnings.add("%d is below the log start; set to %d".formatted(wanted, start));
    } else if (wanted > end) {
      clamp = Clamp.TO_END;
      warnings.add("%d is beyond the log end; set to %d".formatted(wanted, end));
    }
    long at = Math.clamp(before.orElse(start), start, end);
    // A share group may also have finished offsets above its committed one.
    long replayed =
        Math.max(0, at - now) + old.map(was -> was.finishedBetween(now, end)).orElse(0L);
    long skipped = Math.max(0, now - at) - old.map(was -> was.finishedBetween(at, now)).orElse(0L);
    if (old.filter(was -> !was.deliveries().isEmpty()).isPresent()) {
      warnings.add("delivery counts start again at 1");
    }
    if (replayed + skipped > 0 && one.partition().settings().store().cleanup().compacts()) {
      warnings.add("the topic is compacted: there may be fewer records than offsets");
    }
    corruptionWarning(one.partition(), now, end).ifPresent(warnings::add);
    return reset(one, before, OptionalLong.of(now), replayed, skipped, clamp, warnings);
  }

  /** Returns a warning if a consumer that starts at {@code from} would reach a corrupt range. */
  private static Optional<String> corruptionWarning(Partition partition, long from, long end) {
    List<DamagedRange> ahead =
        partition.maintenance().damage().stream()
            .filter(range -> range.to() > from && range.from() < end)
            .toList();
    return ahead.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "consumers will reach corrupt offsets %d to %d%s"
                .formatted(
                    ahead.getFirst().from(),
                    ahead.getFirst().to() - 1,
                    ahead.size() > 1
                        ? " and %s".formatted(Counted.of(ahead.size() - 1, "more range"))
                        : ""));
  }

  private static PartitionReset reset(
      ChosenPartition one,
      OptionalLong old,
      OptionalLong now,
      long replayed,
      long skipped,
      Clamp clamp,
      List<String> warnings) {
    return new PartitionReset(
        one.topic().name(), one.id().partition(), old, now, replayed, skipped, clamp, warnings);
  }

  private static List<String> warnings(Request request, List<PartitionReset> resets) {
    List<String> warnings = new ArrayList<>();
    boolean changes = resets.stream().anyMatch(PartitionReset::isChange);
    if (request.at().isEmpty()) {
      warnings.add("the group does not exist" + (changes ? ": the reset creates it" : ""));
    }
    if (!changes) {
      warnings.add("no offset changes");
    }
    return warnings;
  }

  static Optional<Refusal> checkRead(Access access, Stream<String> topics) {
    return topics.flatMap(name -> access.checkResolvedTopic(READ, name).stream()).findFirst();
  }
}
