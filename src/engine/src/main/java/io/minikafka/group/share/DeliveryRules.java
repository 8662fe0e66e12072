package io.minikafka.group.share;

import io.minikafka.PartitionId;
import io.minikafka.group.EventContext;
import io.minikafka.group.FairShare;
import io.minikafka.group.config.GroupConfig;
import io.minikafka.group.record.CommittedOffset;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.record.DeliveredRange.Claim;
import io.minikafka.group.record.DeliveredRange.Failure;
import io.minikafka.group.share.RecordLocks.Lock;
import io.minikafka.group.share.RecordLocks.LockedRange;
import io.minikafka.group.share.ShareRequest.Adjustment;
import io.minikafka.group.share.ShareRequest.Demand;
import io.minikafka.group.share.ShareResponse.Acquired;
import io.minikafka.group.share.ShareResponse.LimitReached;
import io.minikafka.group.share.ShareResponse.Outcome;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Acquires, acknowledges and releases the records of one group. Every response waits until the
 * changes of its event are durable in the offsets log, so a confirmed acknowledgement, a delivery
 * count and an HTTP worker's lock survive a crash [I41].
 */
final class DeliveryRules {
  private static final String NOT_HELD = "The member holds no records of this partition.";

  static final String NO_RENEWAL = "The group has share.renew.acknowledge.enable=false.";

  private final EventContext context;
  private final ShareGroup group;
  private final GroupConfig config;
  private final DeliveryStore store;
  private final FairShare fairShare;

  DeliveryRules(EventContext context, ShareGroup group) {
    this.context = context;
    this.group = context.begin(group);
    this.config = context.table.config(group.name);
    this.store = new DeliveryStore(context, group);
    this.fairShare = new FairShare(context.capacity, group);
    // Drop the locks of partitions whose offsets were deleted. The code that deletes offsets does
    // not know about locks.
    group.locks.removeIf(id -> group.offsets.head(id).isEmpty());
    group.turns.removeIf(id -> group.offsets.head(id).isEmpty());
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
    if (group.offsets.head(id).isEmpty()) {
      return Optional.of(NOT_HELD);
    }
    if (list.stream().anyMatch(one -> one.action() == Acknowledgement.Action.RENEW)
        && !config.shareRenewEnabled()) {
      return Optional.of(NO_RENEWAL);
    }
    var offsets = list.stream().map(one -> new OffsetRange(one.first(), one.end())).toList();
    SharePartition partition = store.load(id, OffsetRange.spanning(offsets));
    return partition
        .acknowledge(list, lock(worker, SendState.SENT))
        .or(() -> saveAcknowledged(id, partition));
  }

  /** Returns the limit that keeps the copy from being saved, if any. */
  Optional<String> saveAcknowledged(PartitionId id, SharePartition partition) {
    recheck(id, partition);
    partition.applyFailures();
    return store.saveIfItFits(id, partition);
  }

  /** Acquires without waiting, after the parked fetches as in {@link #fetch}. */
  ShareResponse.Fetched take(ShareRequest.Fetch request) {
    serveParked();
    Demand demand = request.demand();
    return new ShareResponse.Fetched(
        Map.of(),
        demand.maxRecords() > 0 ? acquire(request.worker(), demand) : Acquired.NOTHING,
        config);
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
      CommittedOffset stored = group.offsets.head(id).orElse(null);
      LogBounds log = demand.logs().apply(id).orElse(null);
      if (stored == null || log == null || stored.offset() >= end(log)) {
        continue;
      }
      int allowed = allowance(id, wanted);
      if (allowed == 0) {
        continue;
      }
      if (!fairShare.allowsLock()) {
        // A Kafka worker waits, as it does at the lock limit. HTTP workers would get a 204.
        ifNone = worker.hasToken() ? new LimitReached(FairShare.TOO_MANY_LOCKS) : ifNone;
        break;
      }
      SharePartition partition = acquireInTurn(id, log, lock(worker, demand.send()), allowed);
      List<DeliveredRange> ranges = partition.acquired();
      boolean suspect = !worker.hasToken() && partition.hasAcquiredSuspects();
      if (suspect && !acquired.isEmpty()) {
        continue;
      }
      if (!ranges.isEmpty() && !config.shareOrdered()) {
        boolean leavesSlots = worker.hasToken() && partition.retriesLeaveSlots(allowed);
        group.turns.advance(id, group.offsets.pages(id), ranges, leavesSlots);
      }
      Optional<String> full = store.saveIfItFits(id, partition);
      if (full.isPresent()) {
        ifNone = new LimitReached(full.get());
      } else if (ranges.isEmpty()) {
        store.watchSleepingPages(id);
      } else {
        acquired.put(id, ranges);
        wanted -= (int) ranges.stream().mapToLong(DeliveredRange::length).sum();
      }
      if (suspect || wanted == 0) {
        break;
      }
    }
    return acquired.isEmpty() ? ifNone : new Acquired(acquired);
  }

  /** Returns an unsaved copy, in which the jobs whose turn it is are locked. */
  private SharePartition acquireInTurn(PartitionId id, LogBounds log, Lock lock, int wanted) {
    long from =
        config.shareOrdered() ? 0 : group.turns.start(id, group.offsets.pages(id), lock.worker());
    SharePartition copy = acquireFrom(id, from, log, lock, wanted);
    return from > 0 && copy.acquired().isEmpty() ? acquireFrom(id, 0, log, lock, wanted) : copy;
  }

  private SharePartition acquireFrom(
      PartitionId id, long from, LogBounds log, Lock lock, int wanted) {
    boolean takesNew = fairShare.stop(id).isEmpty();
    SharePartition copy = store.loadAvailable(id, log.start(), from, wanted, takesNew);
    copy.acquire(lock, new OffsetRange(from, end(log)), wanted, takesNew);
    return copy;
  }

  /**
   * How many of the wanted records the partition may deliver now, given the group's pause, order
   * and rate. If none, the parked fetches are served by the resume, by the end of the running job,
   * or by the timer.
   */
  private int allowance(PartitionId id, int wanted) {
    if (config.isPaused() || (config.shareOrdered() && group.locks.count(id) > 0)) {
      return 0;
    }
    int tokens = group.rate.tokens(config.shareMaxRate(), context.nowMs);
    if (tokens == 0) {
      group.retries.schedule(context, id, group.rate.nextTokenMs());
    }
    return Math.min(tokens, config.shareOrdered() ? 1 : wanted);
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
    for (PartitionId id : group.locks.partitions()) {
      Adjustment adjustment = request.partitions().get(id);
      // Ignore the partitions in which the worker has no lock, because its report for them may
      // predate an offset reset.
      if (adjustment == null
          || group.locks.matching(id, lock -> lock.worker().equals(worker)).isEmpty()) {
        continue;
      }
      SharePartition partition = store.load(id, adjustment.offsets());
      long lockedBefore = RecordLocks.count(partition.locks());
      adjustment.absent().forEach(range -> partition.skip(range, worker));
      adjustment.unsent().forEach(range -> partition.unsend(range, worker));
      group.rate.refund(lockedBefore - RecordLocks.count(partition.locks()));
      adjustment
          .restOfBatch()
          .map(rest -> rest.limit(allowance(id, Integer.MAX_VALUE)))
          .filter(rest -> rest.end() > rest.first())
          .flatMap(rest -> partition.extendLock(rest, worker))
          .ifPresent(range -> acquired.put(id, range));
      store.save(id, partition);
      recheck(id, partition);
    }
    return acquired;
  }

  void release(Predicate<Lock> which) {
    Failure atLimit = context.table.hasQueueFormat() ? Failure.EXPIRED : Failure.EXHAUSTED;
    for (PartitionId id : group.locks.partitions()) {
      long releasedTo = 0;
      for (LockedRange range : group.locks.matching(id, which)) {
        if (range.end() > releasedTo) {
          var offsets = new OffsetRange(range.first(), range.end());
          releasedTo =
              change(
                  id,
                  offsets,
                  partition -> {
                    partition.release(which);
                    partition.applyFailures(atLimit);
                  });
        }
      }
    }
  }

  /**
   * Applies the delivery limit, the retry delay and the dead-letter topic to unfinished records.
   */
  void applyConfig() {
    group.offsets.partitions().forEach(id -> changeEachPage(id, Long.MAX_VALUE, _ -> {}));
  }

  void finishFailed(PartitionId id, List<OffsetRange> ranges) {
    if (group.offsets.head(id).isPresent()) {
      ranges.forEach(range -> change(id, range, partition -> partition.finishFailed(range)));
    }
  }

  /**
   * Makes a change that the memory limit cannot refuse, in the pages with these offsets. Returns
   * the offset at which those pages ended.
   */
  long change(PartitionId id, OffsetRange offsets, Consumer<SharePartition> change) {
    SharePartition partition = store.load(id, offsets);
    change.accept(partition);
    partition.applyFailures();
    store.save(id, partition);
    recheck(id, partition);
    return partition.window.end;
  }

  /** Like {@link #change} for all pages below {@code end}, of which it unpacks one at a time. */
  void changeEachPage(PartitionId id, long end, Consumer<SharePartition> change) {
    // A change can merge its page with the next one, so the end of the old page is the next start.
    for (long at = 0; at < end; ) {
      at = change(id, OffsetRange.of(at), change);
    }
  }

  /** Follows each change that can make a record available, which may not have written its page. */
  private void recheck(PartitionId id, SharePartition changed) {
    changed.window.wake();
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
          if (config.shareMaxRate() > 0) {
            // The partitions take turns, or the first one with a backlog would get every token.
            group.changed.addLast(id);
            break;
          }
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

  Lock lock(Worker worker, SendState send) {
    UUID token = worker.token();
    int lockMs = config.shareLockMs();
    Claim claim =
        token != null && context.table.hasQueueFormat()
            ? new Claim(token, context.wallMs, context.table.storesLockDurations() ? lockMs : 0)
            : null;
    return new Lock(worker, context.wallMs, lockMs, context.nowMs + lockMs, send, claim);
  }
}
