package io.minikafka.group.share;

import io.minikafka.PartitionId;
import io.minikafka.group.EventContext;
import io.minikafka.group.GroupEvent.Effect;
import io.minikafka.group.GroupRequest;
import io.minikafka.group.record.GroupRecord.FailedPage;
import io.minikafka.group.result.GroupResult;
import io.minikafka.result.BrokerError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A validated request to a share group. Immutable. */
public sealed interface ShareRequest extends GroupRequest {
  /** ShareGroupHeartbeat. A null rack or subscription means "unchanged". */
  record Heartbeat(
      String member,
      int epoch,
      @Nullable String rack,
      String clientId,
      String host,
      @Nullable List<String> topics)
      implements ShareRequest {
    // Special values of the epoch.
    public static final int JOIN = 0;
    public static final int LEAVE = -1;
  }

  /** Creates an empty share group, unless there is one. */
  record Create() implements ShareRequest {}

  /**
   * Applies acknowledgements, then acquires records or waits for some.
   *
   * @param acknowledgements ascending within each partition
   * @param closes whether the session ends. The worker's remaining locks are then released, and
   *     nothing is acquired.
   */
  record Fetch(
      Worker worker,
      Map<PartitionId, List<Acknowledgement>> acknowledgements,
      Demand demand,
      boolean closes)
      implements ShareRequest {}

  /**
   * The fetch of a worker with a token, which first joins the group. It is refused with
   * NOT_POSSIBLE if the group is of another kind, or would repeat the topic's history.
   */
  record JoinAndFetch(String topic, Fetch fetch) implements ShareRequest {}

  /**
   * Applies receipts, and then takes jobs in the same write.
   *
   * @param take never waits, and is left out if a settlement or the join is refused
   */
  record Settle(List<Settlement> settlements, Optional<JoinAndFetch> take)
      implements ShareRequest {}

  /**
   * Acknowledges one offset, if the worker with this token has it locked.
   *
   * @param delayMs see {@link Acknowledgement#delayMs}
   */
  record Settlement(
      PartitionId partition, long offset, UUID token, Acknowledgement.Action action, long delayMs) {
    public Settlement(
        PartitionId partition, long offset, UUID token, Acknowledgement.Action action) {
      this(partition, offset, token, action, 0);
    }
  }

  /**
   * What a fetch wants to acquire.
   *
   * @param partitions in the order of preference
   * @param startOffsets the result of a {@link ShareResponse.TimeLookup}
   * @param logs looks up a partition's offsets, and must not block. It returns empty if the
   *     partition does not exist or cannot be read yet.
   */
  record Demand(
      List<PartitionId> partitions,
      int maxRecords,
      int maxWaitMs,
      Map<PartitionId, Long> startOffsets,
      Function<PartitionId, Optional<LogBounds>> logs,
      SendState send) {
    public static final Demand NONE =
        new Demand(List.of(), 0, 0, Map.of(), _ -> Optional.empty(), SendState.SENT);
  }

  /** Reports how the records that were read differ from the offsets that were acquired. */
  record Adjust(Worker worker, Map<PartitionId, Adjustment> partitions) implements ShareRequest {}

  /**
   * One partition of {@link Adjust}.
   *
   * @param absent offsets that have no record for the group; they may extend beyond the acquired
   *     ones
   * @param unsent acquired offsets that the response leaves out; this delivery does not count
   * @param restOfBatch the offsets between the last acquired one and the end of its batch, if the
   *     worker wants them too
   */
  record Adjustment(
      List<OffsetRange> absent, List<OffsetRange> unsent, Optional<OffsetRange> restOfBatch) {
    /** The offsets that it concerns, including the one before the rest of the batch. */
    OffsetRange offsets() {
      List<OffsetRange> all = new ArrayList<>(absent);
      all.addAll(unsent);
      restOfBatch.ifPresent(rest -> all.add(new OffsetRange(rest.first() - 1, rest.end())));
      return OffsetRange.spanning(all);
    }
  }

  /** Reports that the dead letters of these records are durable. */
  record DeadLettersWritten(PartitionId partition, List<OffsetRange> ranges)
      implements ShareRequest {}

  /**
   * Sends dead letters back to the group.
   *
   * @param letters a partition of the dead-letter topic
   * @param done the offsets in {@code letters} that have nothing left to send back after this
   *     request
   * @param records the offsets of the original records, which the group receives again
   * @param archived the pages with positions of these letters
   */
  record Redrive(
      PartitionId letters,
      List<OffsetRange> done,
      Map<PartitionId, List<OffsetRange>> records,
      List<FailedPage> archived)
      implements ShareRequest {
    public Redrive(
        PartitionId letters, List<OffsetRange> done, Map<PartitionId, List<OffsetRange>> records) {
      this(letters, done, records, List.of());
    }
  }

  /**
   * Sends back records that failed without a dead-letter topic. Offsets that are not among the
   * group's {@link io.minikafka.group.FailedRecords} are left as they are.
   *
   * @param archived the pages that overlap the records
   */
  record RedriveFailed(Map<PartitionId, List<OffsetRange>> records, List<FailedPage> archived)
      implements ShareRequest {
    public RedriveFailed(Map<PartitionId, List<OffsetRange>> records) {
      this(records, List.of());
    }
  }

  /** Reports that new records have become visible in these partitions. */
  record Appended(List<PartitionId> partitions) implements ShareRequest {}

  /** Completes the worker's parked fetch, if it has one. */
  record StopWaiting(Worker worker) implements ShareRequest {}

  @Override
  default void handle(EventContext context, long ticket, String group) {
    Optional<ShareGroup> found =
        context.table.group(group).filter(ShareGroup.class::isInstance).map(ShareGroup.class::cast);
    Optional<DeliveryRules> delivery = found.map(share -> new DeliveryRules(context, share));
    switch (this) {
      case Heartbeat beat -> context.answer(ticket, new HeartbeatRules(context, group).on(beat));
      case Create _ -> context.answer(ticket, new HeartbeatRules(context, group).create());
      case Fetch fetch ->
          delivery.ifPresentOrElse(
              rules -> rules.fetch(ticket, fetch),
              () ->
                  context.answer(
                      ticket, DeliveryRules.withoutGroup(fetch, context.table.config(group))));
      case JoinAndFetch(String topic, Fetch fetch) ->
          new HeartbeatRules(context, group)
              .join(topic, fetch)
              .ifPresentOrElse(
                  refused -> context.answer(ticket, refused),
                  () -> fetch.handle(context, ticket, group));
      case Settle settle ->
          context.answer(ticket, SettleRules.apply(context, group, found, settle));
      case Adjust adjust ->
          context.answer(
              ticket,
              new ShareResponse.Adjusted(
                  delivery.map(rules -> rules.adjust(adjust)).orElse(Map.of())));
      case Appended(List<PartitionId> partitions) -> {
        delivery.ifPresent(rules -> partitions.forEach(rules::recheck));
        context.answer(ticket, new GroupResult.Done());
      }
      case DeadLettersWritten(PartitionId partition, List<OffsetRange> ranges) -> {
        delivery.ifPresent(rules -> rules.finishFailed(partition, ranges));
        context.answer(ticket, new GroupResult.Done());
      }
      case Redrive redrive ->
          found.ifPresentOrElse(
              share -> context.answer(ticket, new RedriveRules(context, share).on(redrive)),
              () -> context.refuse(ticket, BrokerError.UNKNOWN_GROUP, "the group was deleted"));
      case RedriveFailed redrive ->
          found.ifPresentOrElse(
              share -> context.answer(ticket, new RedriveRules(context, share).on(redrive)),
              () -> context.refuse(ticket, BrokerError.UNKNOWN_GROUP, "the group was deleted"));
      case StopWaiting(Worker worker) -> {
        delivery.ifPresent(rules -> rules.stopWaiting(worker::equals));
        context.answer(ticket, new GroupResult.Done());
      }
    }
  }

  @Override
  default Effect effect() {
    return switch (this) {
      case Heartbeat beat -> beat.epoch() > 0 ? Effect.MAY_WRITE : Effect.WRITE;
      case Create _, Fetch _, DeadLettersWritten _, Redrive _, RedriveFailed _ -> Effect.WRITE;
      case JoinAndFetch _, Settle _ -> Effect.WRITE;
      case Adjust _, Appended _, StopWaiting _ -> Effect.MAY_WRITE;
    };
  }
}
