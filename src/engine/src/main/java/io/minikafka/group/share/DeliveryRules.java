package io.minikafka.group.share;

import io.minikafka.PartitionId;
import io.minikafka.group.EventContext;
import io.minikafka.group.FailedRecords;
import io.minikafka.group.Footprint;
import io.minikafka.group.config.GroupConfig;
import io.minikafka.group.record.CommittedOffset;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.record.FailedRange;
import io.minikafka.group.result.GroupNews;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.result.GroupResult.Refused;
import io.minikafka.group.share.RecordLocks.Lock;
import io.minikafka.group.share.ShareRequest.Adjustment;
import io.minikafka.group.share.ShareRequest.Demand;
import io.minikafka.group.share.ShareResponse.Acquired;
import io.minikafka.group.share.ShareResponse.LimitReached;
import io.minikafka.group.share.ShareResponse.Outcome;
import io.minikafka.result.BrokerError;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Acquires, acknowledges and releases the records of one group. Every response waits until the
 * changes of its event are durable in the offsets log, so a confirmed acknowledgement and a
 * delivery count survive a crash [I41].
 */
final class DeliveryRules {
  /** A partition with at most this many ranges may use the memory that is reserved for members. */
  private static final int FEW_RANGES = 32;

  /**
   * A partition delivers no new records while this many of its ranges wait for a retry or a dead
   * letter, because every change rewrites all its ranges.
   */
  static final int MAX_WAITING_RANGES = 5_000;

  private static final String NOT_HELD = "The member holds no records of this partition.";

  private static final String NO_RENEWAL = "The group has share.renew.acknowledge.enable=false.";

  private final EventContext context;
  private final ShareGroup group;
  private final GroupConfig config;

  DeliveryRules(EventContext context, ShareGroup group) {
    this.context = context;
    this.group = context.begin(group);
    this.config = context.table.config(group.name);
    // Drop the locks of partitions whose offsets were deleted. The code that deletes offsets does
    // not know about locks.
    group.locks.removeIf(id -> group.offsets.get(id).isEmpty());
  }

  static ShareResponse withoutGroup(ShareRequest.Fetch request, GroupConfig config) {
    Map<PartitionId, String> rejected = new HashMap<>();
    request.acknowledgements().keySet().forEach(id -> rejected.put(id, NOT_HELD));
    return new ShareResponse.Fetched(rejected, new ShareResponse.NotMember(), config);
  }

  void fetch(long ticket, ShareRequest.Fetch request) {
    Worker worker = request.worker();
    Map<PartitionId, String> rejected = new HashMap<>();
    request
        .acknowledgements()
        .forEach(
            (id, list) -> acknowledge(id, list, worker).ifPresent(why -> rejected.put(id, why)));
    if (request.closes()) {
      stopWaiting(worker::equals);
      release(lock -> lock.worker().equals(worker));
    }
    // Serve the parked fetches first. Otherwise the workers that hold all locks would take the
    // freed ones again, and the other workers would starve.
    serveParked();
    Demand demand = request.demand();
    boolean wantsRecords = !request.closes() && demand.maxRecords() > 0;
    Outcome outcome = wantsRecords ? acquire(worker, demand) : Acquired.NOTHING;
    if (wantsRecords && demand.maxWaitMs() > 0 && outcome.equals(Acquired.NOTHING)) {
      var parked = new ParkedFetch(group, ticket, request, rejected, context.nowMs);
      group.parked.add(parked);
      context.table.deadlines.watch(parked);
    } else {
      context.answer(ticket, new ShareResponse.Fetched(rejected, outcome, config));
    }
  }

  private Optional<String> acknowledge(PartitionId id, List<Acknowledgement> list, Worker worker) {
    if (group.offsets.get(id).isEmpty()) {
      return Optional.of(NOT_HELD);
    }
    if (list.stream().anyMatch(one -> one.action() == Acknowledgement.Action.RENEW)
        && !config.shareRenewEnabled()) {
      return Optional.of(NO_RENEWAL);
    }
    SharePartition partition = load(id);
    group.changed.add(id);
    return partition
        .acknowledge(list, lock(worker, SendState.SENT))
        .or(() -> saveIfItFits(id, partition));
  }

  /**
   * Applies a receipt. Unlike {@link #fetch}, this never confirms an offset that is already
   * finished, so success means that this request has changed this attempt.
   */
  GroupResult settle(ShareRequest.Settle request) {
    PartitionId id = request.partition();
    Worker holder =
        group
            .offsets
            .get(id)
            .flatMap(_ -> load(id).holder(request.offset()))
            .filter(worker -> request.token().equals(worker.token()))
            .orElse(null);
    if (holder == null) {
      return ShareRequest.Settle.STALE;
    }
    if (request.action() == Acknowledgement.Action.RENEW && !config.shareRenewEnabled()) {
      return new Refused(BrokerError.NOT_POSSIBLE, NO_RENEWAL);
    }
    group.onActivity(holder, context.nowMs);
    var one = new Acknowledgement(request.offset(), request.offset() + 1, request.action());
    return acknowledge(id, List.of(one), holder)
        .<GroupResult>map(full -> new Refused(BrokerError.LIMIT_REACHED, full))
        .orElseGet(GroupResult.Done::new);
  }

  private Outcome acquire(Worker worker, Demand demand) {
    if (group.member(worker.member()) == null) {
      return new ShareResponse.NotMember();
    }
    Outcome started = new StartOffsets(context, group).startFor(worker, demand);
    if (started instanceof ShareResponse.TimeLookup) {
      return started;
    }
    Outcome outcome = acquire(worker, demand, demand.partitions());
    return outcome.equals(Acquired.NOTHING) ? started : outcome;
  }

  private Outcome acquire(Worker worker, Demand demand, List<PartitionId> partitions) {
    Map<PartitionId, List<DeliveredRange>> acquired = new LinkedHashMap<>();
    Outcome ifNone = Acquired.NOTHING;
    int wanted = demand.maxRecords();
    for (PartitionId id : partitions) {
      CommittedOffset stored = group.offsets.get(id).orElse(null);
      LogBounds log = demand.logs().apply(id).orElse(null);
      if (stored == null || log == null || stored.offset() >= end(log)) {
        continue;
      }
      SharePartition partition = load(id);
      partition.failBelow(log.start());
      partition.applyFailures();
      List<DeliveredRange> ranges =
          partition.acquire(lock(worker, demand.send()), end(log), wanted, takesNew(stored));
      boolean suspect = !ranges.isEmpty() && partition.isSuspect(ranges.getFirst().count() - 1);
      if (suspect && !acquired.isEmpty()) {
        continue;
      }
      Optional<String> full = saveIfItFits(id, partition);
      if (full.isPresent()) {
        ifNone = new LimitReached(full.get());
      } else if (!ranges.isEmpty()) {
        acquired.put(id, ranges);
        wanted -= (int) ranges.stream().mapToLong(DeliveredRange::length).sum();
      }
      if (suspect || wanted == 0) {
        break;
      }
    }
    return acquired.isEmpty() ? ifNone : new Acquired(acquired);
  }

  /**
   * Whether the partition may deliver records for the first time. Each new record may end up
   * waiting for a retry or a dead letter, and waiting records must not use up the memory that
   * acknowledgements and other groups need.
   */
  private boolean takesNew(CommittedOffset stored) {
    if (stored.deliveries().size() <= FEW_RANGES) {
      return true;
    }
    long waiting = stored.deliveries().stream().filter(DeliveredRange::isWaiting).count();
    return waiting <= FEW_RANGES
        || (waiting < MAX_WAITING_RANGES
            && context.capacity.hasMemory(group.name, context.table.limits.maxBytes() / 3));
  }

  private long end(LogBounds log) {
    return config.shareReadCommitted() ? log.stable() : log.end();
  }

  /**
   * Corrects the worker's acquired offsets to match the records that were read. Returns the further
   * offsets that were acquired to complete a batch.
   */
  Map<PartitionId, OffsetRange> adjust(ShareRequest.Adjust request) {
    Worker worker = request.worker();
    Map<PartitionId, OffsetRange> acquired = new HashMap<>();
    // Ignore the partitions in which the worker has no lock, because its report for them may
    // predate an offset reset.
    for (PartitionId id : group.locks.partitionsWith(lock -> lock.worker().equals(worker))) {
      Adjustment adjustment = request.partitions().get(id);
      if (adjustment == null) {
        continue;
      }
      SharePartition partition = load(id);
      adjustment.absent().forEach(range -> partition.skip(range, worker));
      adjustment.unsent().forEach(range -> partition.unsend(range, worker));
      adjustment
          .restOfBatch()
          .flatMap(rest -> partition.extendLock(rest, worker))
          .ifPresent(range -> acquired.put(id, range));
      save(id, partition);
      recheck(id);
    }
    return acquired;
  }

  void release(Predicate<Lock> which) {
    for (PartitionId id : group.locks.partitionsWith(which)) {
      change(id, partition -> partition.release(which));
    }
  }

  /**
   * Applies the delivery limit, the retry delay and the dead-letter topic to unfinished records.
   */
  void applyConfig() {
    for (var offset : group.offsets.fetchAll()) {
      change(offset.partition(), _ -> {});
    }
  }

  void finishFailed(PartitionId id, List<OffsetRange> ranges) {
    if (group.offsets.get(id).isPresent()) {
      change(id, partition -> ranges.forEach(partition::finishFailed));
    }
  }

  /** Makes a change that the memory limit cannot refuse. */
  void change(PartitionId id, Consumer<SharePartition> change) {
    SharePartition partition = load(id);
    change.accept(partition);
    partition.applyFailures();
    save(id, partition);
    recheck(id);
  }

  /** Offers the partition to the parked fetches at the end of the event. */
  void recheck(PartitionId id) {
    group.changed.add(id);
  }

  void serveParked() {
    while (!group.changed.isEmpty()) {
      PartitionId id = group.changed.removeFirst();
      for (ParkedFetch fetch : List.copyOf(group.parked)) {
        if (fetch.demand.partitions().contains(id)) {
          Outcome outcome = acquire(fetch.worker, fetch.demand, List.of(id));
          if (outcome.equals(Acquired.NOTHING)) {
            break;
          }
          fetch.complete(context, outcome);
        }
      }
    }
  }

  void stopWaiting(Predicate<Worker> which) {
    for (ParkedFetch fetch : List.copyOf(group.parked)) {
      if (which.test(fetch.worker)) {
        fetch.complete(context, Acquired.NOTHING);
      }
    }
  }

  private Lock lock(Worker worker, SendState send) {
    return new Lock(worker, context.nowMs + config.shareLockMs(), send);
  }

  private CommittedOffset stored(PartitionId id) {
    return group.offsets.get(id).orElseThrow();
  }

  private SharePartition load(PartitionId id) {
    return new SharePartition(stored(id), group.locks.of(id), config, context.wallMs);
  }

  /**
   * Saves the partition if it fits in memory. Otherwise saves nothing, and returns a message that
   * names the limit.
   */
  private Optional<String> saveIfItFits(PartitionId id, SharePartition partition) {
    partition.applyFailures();
    int ranges = partition.deliveries().size();
    int moreRanges = ranges - stored(id).deliveries().size();
    long growth =
        Footprint.ofDeliveries(moreRanges)
            + RecordLocks.bytes(partition.locks())
            - RecordLocks.bytes(group.locks.of(id));
    Optional<Refused> full =
        ranges <= FEW_RANGES || moreRanges <= 0
            ? context.capacity.checkMembers(group.name, growth)
            : context.capacity.checkMemory(group.name, growth);
    if (full.isEmpty()) {
      save(id, partition);
    }
    return full.map(Refused::message);
  }

  private void save(PartitionId id, SharePartition partition) {
    long start = partition.startOffset();
    List<DeliveredRange> deliveries = partition.deliveries();
    CommittedOffset before = stored(id);
    if (start != before.offset() || !deliveries.equals(before.deliveries())) {
      var after = new CommittedOffset(start, 0, context.wallMs, "").withDeliveries(deliveries);
      group.offsets.commit(context, id, after);
      if (after.count(DeliveredRange::awaitsDeadLetter)
          > before.count(DeliveredRange::awaitsDeadLetter)) {
        context.tell(new GroupNews.DeadLettersDue(group.name));
      }
    }
    deliveries.stream()
        .filter(DeliveredRange::awaitsRetry)
        .mapToLong(partition::delayLeftMs)
        .min()
        .ifPresent(inMs -> group.retries.schedule(context, id, inMs));
    saveFailures(id, partition);
    group.locks.put(id, partition.locks());
    context.table.reserve(group);
    for (OffsetRange range : partition.exhausted()) {
      context.tell(
          new GroupNews.OutOfAttempts(
              group.name, context.table.topics.nameOf(id), id, range.first(), range.end()));
    }
    if (!partition.dropped().isEmpty()) {
      context.tell(
          new GroupNews.Dropped(
              group.name, context.table.topics.nameOf(id), id, partition.dropped()));
    }
  }

  private void saveFailures(PartitionId id, SharePartition partition) {
    FailedRecords failed = group.offsets.failed;
    // After an offset reset, a record that failed is delivered again.
    partition.acquired().forEach(range -> failed.remove(context, id, range.first(), range.end()));
    for (DeliveredRange range : partition.dropped()) {
      if (range.failure() != DeliveredRange.Failure.DELETED) {
        failed.add(
            context,
            id,
            new FailedRange(range.first(), range.end(), range.failure(), context.wallMs));
      }
    }
  }
}
