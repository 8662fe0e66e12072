package io.minikafka.broker.share;

import static io.minikafka.security.acl.Operation.READ;

import io.minikafka.PartitionId;
import io.minikafka.broker.api.Reply;
import io.minikafka.broker.data.DataPlane;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.fetch.Fetcher;
import io.minikafka.broker.fetch.Isolation;
import io.minikafka.broker.fetch.OffsetLookup;
import io.minikafka.broker.fetch.PartitionData;
import io.minikafka.broker.fetch.Position;
import io.minikafka.codec.Blob;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.share.SendState;
import io.minikafka.group.share.ShareRequest;
import io.minikafka.group.share.ShareRequest.Adjustment;
import io.minikafka.group.share.ShareResponse;
import io.minikafka.partition.Partition;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Locks a share group's next offsets and reads their records, for Kafka's share fetch and for HTTP
 * alike. It runs on the client's thread.
 *
 * <ol>
 *   <li>The caller sends the {@link #demand} to the coordinator, in one event with its
 *       acknowledgements. The coordinator locks offsets, or waits for some.
 *   <li>The caller passes the reply to {@link #read}, and {@link Fetcher} reads the records.
 *   <li>The records may differ from the locked offsets, for example because the read failed. The
 *       take reports the difference to the coordinator. If the broker crashes before that report,
 *       the unsent records use up one delivery attempt, but are not lost.
 * </ol>
 *
 * <p>If the records must first be downloaded from the bucket, the take gives their offsets back.
 * The coordinator then skips their partition until the download ends, so the other partitions are
 * served meanwhile.
 */
public final class ShareTake {
  /** The records that were read, and the offsets in them that the worker now holds. */
  public record Delivery(Blob records, List<DeliveredRange> acquired) {}

  /** The result of a take. Its receiver must send the records or free their memory. */
  public record Taken(Map<PartitionId, Delivery> deliveries, Map<PartitionId, Refusal> errors) {}

  private final ShareWorker worker;
  private final DataPlane data;
  private final ShareFormat format;
  private final int maxRecords;
  private final int maxWaitMs;
  private final Map<PartitionId, Delivery> deliveries = new LinkedHashMap<>();
  private final Map<PartitionId, ShareRead> reads = new LinkedHashMap<>();
  private final SendState send = new SendState();
  private List<PartitionId> wanted = List.of();
  private Consumer<Reply<Taken>> done = _ -> {};
  private boolean awaitsBucket;

  /** The partitions that have failed. Those that are here before the demand are left out of it. */
  final Map<PartitionId, Refusal> errors = new HashMap<>();

  /** The worker must already watch the topics. */
  public ShareTake(ShareWorker worker, ShareFormat format, int maxRecords, int maxWaitMs) {
    this.worker = worker;
    this.data = worker.client.data();
    this.format = format;
    this.maxRecords = maxRecords;
    this.maxWaitMs = maxWaitMs;
  }

  /**
   * @param partitions in the order of preference. The list is not copied unless one has failed, so
   *     that a waiting request needs no memory for each partition.
   */
  public ShareRequest.Demand demand(List<PartitionId> partitions) {
    for (PartitionId id : partitions) {
      if (data.topics().partition(id).filter(one -> !one.snapshot().readable()).isPresent()) {
        errors.putIfAbsent(
            id, Refusal.of(BrokerError.PARTITION_OFFLINE, "The partition is offline"));
      }
    }
    wanted =
        errors.isEmpty()
            ? partitions
            : partitions.stream().filter(id -> !errors.containsKey(id)).toList();
    return demand(partitions.isEmpty() ? 0 : maxWaitMs, Map.of());
  }

  private ShareRequest.Demand demand(int waitMs, Map<PartitionId, Long> startOffsets) {
    return new ShareRequest.Demand(
        wanted,
        worker.shared.isDraining() ? 0 : maxRecords,
        (int) Math.min(waitMs, data.limits().maxFetchWaitMs()),
        startOffsets,
        id -> data.topics().partition(id).filter(this::isReady).map(ShareFetch::bounds),
        send);
  }

  /** Any thread. */
  private boolean isReady(Partition partition) {
    return !worker.shared.watches.awaitsBucket(worker.group, partition, data.timers().nanoTime());
  }

  /** Continues with the coordinator's reply. The result has errors only for single partitions. */
  public void read(Reply<GroupResult> reply, Consumer<Reply<Taken>> done) {
    this.done = done;
    proceed(reply, result -> onFetched((ShareResponse.Fetched) result), this::fail);
  }

  private <R> void proceed(Reply<R> reply, Consumer<R> then, Consumer<Refusal> failed) {
    if (worker.isAbandoned() || reply instanceof Reply.Abandoned<R>) {
      abandon();
    } else if (reply instanceof Reply.Answer<R>(R result)) {
      then.accept(result);
    } else if (reply instanceof Reply.Failure<R>(Refusal why)) {
      failed.accept(why);
    }
  }

  private void onFetched(ShareResponse.Fetched fetched) {
    switch (fetched.outcome()) {
      case ShareResponse.Acquired(var ranges) when ranges.isEmpty() -> finish();
      case ShareResponse.Acquired(var ranges) ->
          readRecords(
              ranges,
              fetched.config().shareReadCommitted()
                  ? Isolation.READ_COMMITTED
                  : Isolation.READ_UNCOMMITTED);
      case ShareResponse.TimeLookup lookup -> lookUp(lookup);
      case ShareResponse.NotMember() -> afterPause(this::finish);
      case ShareResponse.LimitReached(String message) ->
          fail(Refusal.of(BrokerError.LIMIT_REACHED, message));
    }
  }

  private void lookUp(ShareResponse.TimeLookup lookup) {
    List<OffsetLookup.Query> queries = new ArrayList<>();
    Map<PartitionId, Long> starts = new HashMap<>();
    for (PartitionId id : lookup.partitions()) {
      queries.add(
          new OffsetLookup.Query(locate(id), lookup.timestamp(), Isolation.READ_UNCOMMITTED));
      // If a partition has no record at or after the timestamp, the group starts at its high
      // watermark. It is read before the lookup, so that a record arriving meanwhile is not
      // skipped.
      starts.put(id, data.topics().partition(id).map(Partition::highWatermark).orElse(0L));
    }
    Consumer<List<OffsetLookup.Offsets>> start =
        found -> startAt(lookup.partitions(), found, starts);
    OffsetLookup.find(
        data,
        queries,
        reply -> worker.client.peer().execute(() -> proceed(reply, start, this::fail)));
  }

  private void startAt(
      List<PartitionId> partitions,
      List<OffsetLookup.Offsets> found,
      Map<PartitionId, Long> starts) {
    for (int i = 0; i < found.size(); i++) {
      PartitionId id = partitions.get(i);
      if (found.get(i).error() == BrokerError.BUCKET_UNAVAILABLE) {
        // The group sets the start offsets of a topic's partitions together, so leave the whole
        // topic to a later take.
        wanted = wanted.stream().filter(other -> !other.topicId().equals(id.topicId())).toList();
        errors.put(id, Refusal.of(found.get(i).error(), "Cannot read the bucket"));
      } else if (found.get(i).error() != BrokerError.NONE) {
        // Start the failed partition at its beginning. That skips no records, and does not delay
        // the topic's other partitions.
        starts.put(id, 0L);
      } else if (found.get(i).found().offset() >= 0) {
        starts.put(id, found.get(i).found().offset());
      }
    }
    worker.ask(
        new ShareRequest.Fetch(worker.holder, Map.of(), demand(maxWaitMs, starts), false),
        reply -> read(reply, done));
  }

  Result<Target> locate(PartitionId id) {
    return data.locator()
        .locate(worker.client.access(), READ, id.topicId(), id.partition())
        .flatMap(found ->
            found.topic().isInternal()
                ? Result.refused(Refusal.unknownTopic(found.topic().name()))
                : Result.done(found));
  }

  private void readRecords(Map<PartitionId, List<DeliveredRange>> acquired, Isolation isolation) {
    wanted = List.copyOf(acquired.keySet());
    List<Position> positions = new ArrayList<>();
    long offsets = 0;
    for (PartitionId id : wanted) {
      var watch = Objects.requireNonNull(worker.watches.get(id.topicId()));
      var read = new ShareRead(watch, id, Objects.requireNonNull(acquired.get(id)));
      reads.put(id, read);
      boolean hasBatches =
          data.topics().partition(id).filter(Partition::hasKafkaBatches).isPresent();
      positions.add(
          new Position(locate(id), read.first, 0, format.maxBytes(read, hasBatches))
              .upTo(read.end));
      offsets += read.end - read.first;
    }
    worker.fetches.fetchNow(
        positions,
        format.limits(offsets, isolation),
        (entries, partition, fromOffset, aborted) ->
            format
                .encoderFor(Objects.requireNonNull(reads.get(partition.id())))
                .encode(entries, partition, fromOffset, aborted),
        reply -> {
          switch (reply) {
            case Reply.Answer<List<PartitionData>>(var results) -> onRead(positions, results);
            case Reply.Failure<?>(Refusal why) ->
                worker.ask(
                    nothingSent(), adjusted -> proceed(adjusted, _ -> fail(why), _ -> fail(why)));
            case Reply.Abandoned<?> _ -> {
              worker.tell(nothingSent());
              abandon();
            }
          }
        });
  }

  private ShareRequest.Adjust nothingSent() {
    Map<PartitionId, Adjustment> adjustments = new HashMap<>();
    reads.forEach((id, read) -> adjustments.put(id, read.nothingSent()));
    return new ShareRequest.Adjust(worker.holder, adjustments);
  }

  private void onRead(List<Position> positions, List<PartitionData> results) {
    Map<PartitionId, Adjustment> adjustments = new HashMap<>();
    for (int i = 0; i < wanted.size(); i++) {
      PartitionId id = wanted.get(i);
      ShareRead read = Objects.requireNonNull(reads.get(id));
      positions
          .get(i)
          .awaitedDownloads()
          .ifPresent(downloads -> {
            read.onMiss(downloads, data.timers().nanoTime());
            awaitsBucket = true;
          });
      keep(id, read, results.get(i));
      read.adjustment().ifPresent(one -> adjustments.put(id, one));
    }
    var adjust = new ShareRequest.Adjust(worker.holder, adjustments);
    // A shutdown stops the coordinator once all requests have responded, so give back unsent
    // records before responding.
    if (adjustments.values().stream()
        .anyMatch(one -> one.restOfBatch().isPresent() || !one.unsent().isEmpty())) {
      worker.ask(adjust, reply -> proceed(reply, this::onAdjusted, _ -> finishAfterRead()));
      return;
    }
    if (!adjustments.isEmpty()) {
      worker.tell(adjust);
    }
    finishAfterRead();
  }

  private void keep(PartitionId id, ShareRead read, PartitionData result) {
    read.complete(result);
    List<DeliveredRange> delivered = read.delivered();
    if (delivered.isEmpty()) {
      result.records().release();
    } else {
      deliveries.put(id, new Delivery(result.records(), delivered));
    }
    // OFFSET_OUT_OF_RANGE is not reported: retention has deleted the acquired offsets, and the next
    // take starts at the log start.
    if (result.error() != BrokerError.NONE && result.error() != BrokerError.OFFSET_OUT_OF_RANGE) {
      String name = data.topics().nameOf(id.topicId()).orElse("") + "-" + id.partition();
      String message = "%s: Cannot read offset %d (%s)".formatted(name, read.first, result.error());
      errors.put(id, Refusal.of(result.error(), message));
    }
    if (read.madeProgress() || result.error() != BrokerError.NONE) {
      worker.onServed(id);
    }
  }

  private void onAdjusted(GroupResult adjusted) {
    ((ShareResponse.Adjusted) adjusted)
        .acquired()
        .forEach((id, rest) ->
            ShareRead.append(
                Objects.requireNonNull(deliveries.get(id)).acquired,
                new DeliveredRange(rest.first(), rest.end(), 1)));
    finishAfterRead();
  }

  private void finishAfterRead() {
    if (awaitsBucket || reads.values().stream().anyMatch(ShareRead::madeProgress)) {
      finish();
    } else {
      afterPause(this::finish);
    }
  }

  /** Pauses first. The errors are listed only then, because a topic can have many partitions. */
  private void fail(Refusal why) {
    Runnable finish =
        () -> {
          wanted.forEach(id -> errors.put(id, why));
          finish();
        };
    if (why.error() == BrokerError.SHUTTING_DOWN) {
      finish.run();
    } else {
      afterPause(finish);
    }
  }

  private void afterPause(Runnable finish) {
    ShareFetch.afterPause(data, maxWaitMs, () -> worker.client.peer().execute(finish));
  }

  private void finish() {
    if (worker.isAbandoned()) {
      abandon();
      return;
    }
    if (deliveries.isEmpty()) {
      cancel();
    } else {
      send.markSent(data.coordinator().nowMs());
    }
    done.accept(Reply.answer(new Taken(deliveries, errors)));
  }

  private void abandon() {
    cancel();
    deliveries.values().forEach(delivery -> delivery.records.release());
    done.accept(new Reply.Abandoned<>());
  }

  /** Notes that the locked records will not be sent, so that their attempts do not count. */
  public void cancel() {
    send.cancel();
  }

  /** Whether the take has locked any offsets, with or without records. */
  public boolean hasAcquired() {
    return !reads.isEmpty();
  }

  /** The partitions whose locked records could not be read yet, such as from the bucket. */
  public List<PartitionId> postponed() {
    return reads.entrySet().stream()
        .filter(entry -> !entry.getValue().madeProgress())
        .map(Map.Entry::getKey)
        .toList();
  }
}
