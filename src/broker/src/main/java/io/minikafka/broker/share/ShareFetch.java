package io.minikafka.broker.share;

import static io.minikafka.security.acl.Operation.READ;

import io.minikafka.PartitionId;
import io.minikafka.broker.api.Reply;
import io.minikafka.broker.data.DataPlane;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.data.Session;
import io.minikafka.broker.fetch.FetchEncoder;
import io.minikafka.broker.fetch.Fetcher;
import io.minikafka.broker.fetch.Isolation;
import io.minikafka.broker.fetch.OffsetLookup;
import io.minikafka.broker.fetch.PartitionData;
import io.minikafka.broker.fetch.Position;
import io.minikafka.codec.Blob;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.share.Acknowledgement;
import io.minikafka.group.share.LogBounds;
import io.minikafka.group.share.SendState;
import io.minikafka.group.share.ShareRequest;
import io.minikafka.group.share.ShareRequest.Adjustment;
import io.minikafka.group.share.ShareResponse;
import io.minikafka.partition.Partition;
import io.minikafka.record.RecordView;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.topic.Topic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Handles one fetch or acknowledgement request from a share group's member, on the connection's
 * thread.
 *
 * <ol>
 *   <li>The coordinator applies the acknowledgements and acquires offsets for the member. One fsync
 *       covers both, along with other members' requests. If no offsets are available, the fetch
 *       waits in the coordinator.
 *   <li>{@link Fetcher} reads the records, like those of any other fetch.
 *   <li>The response may differ from the acquired offsets, for example because the read failed. The
 *       fetch then reports the difference to the coordinator. If the broker crashes before that
 *       report, the unsent records use up one delivery attempt, but are not lost.
 * </ol>
 *
 * <p>If acquired records must first be downloaded from the bucket, the fetch gives their offsets
 * back. The coordinator then skips their partition until the download ends, so the other partitions
 * are served meanwhile.
 */
public final class ShareFetch {
  /**
   * The longest delay of the response to a fetch that fails or cannot read. Without the delay,
   * clients would retry in a tight loop.
   */
  private static final int PAUSE_MS = 500;

  // The maximum overhead in a response, per partition and per acquired range.
  private static final long PARTITION_BYTES = 160;
  private static final long RANGE_BYTES = 20;

  /**
   * @param maxRecords 0 to acknowledge only
   * @param wholeBatch the first batch is acquired whole, even if it exceeds {@code maxRecords}
   * @param closes the session ends, and its remaining locks are released
   */
  public record Request(
      Map<PartitionId, List<Acknowledgement>> acknowledgements,
      int maxRecords,
      int maxBytes,
      int maxWaitMs,
      boolean wholeBatch,
      boolean closes) {}

  /** The records that were read, and the offsets in them that the member now holds. */
  public record Delivery(Blob records, List<DeliveredRange> acquired) {}

  /**
   * The result of a request. The callback that receives it must send the records or free their
   * memory.
   *
   * @param acknowledgementErrors the error is NOT_OWNER if the group rejected a partition's
   *     acknowledgements
   * @param lockMs how long acquired records stay locked; 0 if unknown
   */
  public record Response(
      Map<PartitionId, Refusal> acknowledgementErrors,
      Map<PartitionId, Refusal> fetchErrors,
      Map<PartitionId, Delivery> deliveries,
      int lockMs) {}

  private final ShareSession session;
  private final List<PartitionId> partitions;
  private final Session connection;
  private final DataPlane data;
  private final ShareFetches active;
  private final Request request;
  private final ShareFormat format;
  private final Function<ShareRequest.Fetch, ShareRequest> toEvent;
  private final Function<GroupResult, Optional<ShareResponse.Fetched>> fromResult;
  private final Consumer<Reply<Response>> done;
  private final Map<PartitionId, Refusal> acknowledgementErrors = new HashMap<>();
  private final Map<PartitionId, Refusal> fetchErrors = new HashMap<>();
  private final Map<PartitionId, Delivery> deliveries = new LinkedHashMap<>();
  private final Map<PartitionId, ShareRead> reads = new LinkedHashMap<>();
  private final SendState send = new SendState();
  private int lockMs;
  private boolean awaitsBucket;

  /** {@code encoder} must return Kafka batches in pooled memory. */
  public ShareFetch(
      ShareSession session, Request request, FetchEncoder encoder, Consumer<Reply<Response>> done) {
    this(
        session,
        List.copyOf(session.partitions),
        request,
        new ShareFormat.KafkaBatches(encoder),
        fetch -> fetch,
        result -> Optional.of((ShareResponse.Fetched) result),
        done);
  }

  /** The part of a fetch that is specific to a worker with a token. */
  public interface TokenWorker {
    /** Returns the event that also joins the group. */
    ShareRequest toEvent(ShareRequest.Fetch fetch);

    /** Returns the fetch's part of that event's result, unless the event has left the fetch out. */
    Optional<ShareResponse.Fetched> onResult(GroupResult result);

    /** Sees the records of a partition's delivery, on any thread. A later call replaces them. */
    void onRecords(PartitionId partition, List<RecordView> records);
  }

  /**
   * Fetches records of the topic for a worker with a token. A delivery consists of the native log
   * entries of its acquired records.
   *
   * @param partitions in the order of preference. The fetch does not copy the list, so that a
   *     waiting request needs no memory for each partition.
   */
  public static ShareFetch ofRecords(
      ShareSession session,
      Topic topic,
      List<PartitionId> partitions,
      int maxRecords,
      int maxWaitMs,
      TokenWorker worker,
      Consumer<Reply<Response>> done) {
    session.watch(Set.of(topic.id()));
    var format =
        new NativeRecords(session.connection.data(), topic.id(), maxRecords, worker::onRecords);
    return new ShareFetch(
        session,
        partitions,
        new Request(Map.of(), format.maxRecords, Integer.MAX_VALUE, maxWaitMs, false, false),
        format,
        worker::toEvent,
        worker::onResult,
        done);
  }

  private ShareFetch(
      ShareSession session,
      List<PartitionId> partitions,
      Request request,
      ShareFormat format,
      Function<ShareRequest.Fetch, ShareRequest> toEvent,
      Function<GroupResult, Optional<ShareResponse.Fetched>> fromResult,
      Consumer<Reply<Response>> done) {
    this.session = session;
    this.partitions = partitions;
    this.connection = session.connection;
    this.data = connection.data();
    this.active = session.owner.shared;
    this.request = request;
    this.format = format;
    this.toEvent = toEvent;
    this.fromResult = fromResult;
    this.done = done;
  }

  public void start() {
    Map<PartitionId, List<Acknowledgement>> acknowledgements =
        new LinkedHashMap<>(request.acknowledgements);
    for (PartitionId id : request.acknowledgements.keySet()) {
      if (locate(id) instanceof Result.Refused<?>(Refusal why)) {
        acknowledgementErrors.put(id, why);
        acknowledgements.remove(id);
      }
    }
    if (request.closes) {
      session.remove();
    }
    List<PartitionId> asked = request.maxRecords > 0 ? partitions : List.of();
    asked.forEach(id -> checkReadable(id).ifPresent(why -> fetchErrors.put(id, why)));
    List<PartitionId> wanted =
        fetchErrors.isEmpty()
            ? asked
            : asked.stream().filter(id -> !fetchErrors.containsKey(id)).toList();
    active.add(this);
    acquire(acknowledgements, wanted, Map.of());
  }

  /**
   * After the response, the partitions whose acquired records could not be read yet, for example
   * because they are still in the bucket.
   */
  public List<PartitionId> postponed() {
    return reads.entrySet().stream()
        .filter(entry -> !entry.getValue().madeProgress())
        .map(Map.Entry::getKey)
        .toList();
  }

  /** After the response, whether the fetch acquired any offsets, with or without records. */
  public boolean hasAcquired() {
    return !reads.isEmpty();
  }

  /** After the response, unlocks its records because they will not be sent after all. */
  public void giveBack() {
    send.cancel();
    session.abandon();
  }

  /** Any thread. */
  void stopWaiting() {
    connection.peer().execute(session::stopWaiting);
  }

  private Result<Target> locate(PartitionId id) {
    return data.locator()
        .locate(connection.access(), READ, id.topicId(), id.partition())
        .flatMap(found ->
            found.topic().isInternal()
                ? Result.refused(Refusal.unknownTopic(found.topic().name()))
                : Result.done(found));
  }

  private Optional<Refusal> checkReadable(PartitionId id) {
    return switch (locate(id)) {
      case Result.Refused<Target>(Refusal why) -> Optional.of(why);
      case Result.Done<Target>(Target found) ->
          found.partition().snapshot().readable()
              ? Optional.empty()
              : Optional.of(Refusal.of(BrokerError.PARTITION_OFFLINE, "The partition is offline"));
    };
  }

  private void acquire(
      Map<PartitionId, List<Acknowledgement>> acknowledgements,
      List<PartitionId> wanted,
      Map<PartitionId, Long> startOffsets) {
    int waitMs =
        partitions.isEmpty()
            ? 0
            : (int) Math.min(request.maxWaitMs, data.limits().maxFetchWaitMs());
    var demand =
        new ShareRequest.Demand(
            wanted,
            active.isDraining() ? 0 : request.maxRecords,
            waitMs,
            startOffsets,
            id -> data.topics().partition(id).filter(this::isReady).map(ShareFetch::bounds),
            send);
    ask(
        toEvent.apply(
            new ShareRequest.Fetch(session.worker, acknowledgements, demand, request.closes)),
        result ->
            fromResult
                .apply(result)
                .ifPresentOrElse(fetched -> onFetched(fetched, wanted), this::respond),
        why -> {
          acknowledgements.keySet().forEach(id -> acknowledgementErrors.put(id, why));
          fail(wanted, why);
        });
  }

  /** Any thread. */
  private boolean isReady(Partition partition) {
    return !active.watches.awaitsBucket(session.group, partition, data.timers().nanoTime());
  }

  public static LogBounds bounds(Partition partition) {
    long start = partition.snapshot().start();
    return new LogBounds(
        start,
        Math.max(start, partition.lastStableOffset()),
        Math.max(start, partition.highWatermark()));
  }

  private void onFetched(ShareResponse.Fetched fetched, List<PartitionId> wanted) {
    lockMs = fetched.config().shareLockMs();
    fetched
        .rejected()
        .forEach(
            (id, why) -> acknowledgementErrors.put(id, Refusal.of(BrokerError.NOT_OWNER, why)));
    switch (fetched.outcome()) {
      case ShareResponse.Acquired(var ranges) when ranges.isEmpty() -> respond();
      case ShareResponse.Acquired(var ranges) ->
          read(
              ranges,
              fetched.config().shareReadCommitted()
                  ? Isolation.READ_COMMITTED
                  : Isolation.READ_UNCOMMITTED);
      case ShareResponse.TimeLookup lookup -> lookUp(lookup, wanted);
      case ShareResponse.NotMember() -> afterPause(this::respond);
      case ShareResponse.LimitReached(String message) ->
          fail(wanted, Refusal.of(BrokerError.LIMIT_REACHED, message));
    }
  }

  private void lookUp(ShareResponse.TimeLookup lookup, List<PartitionId> wanted) {
    List<OffsetLookup.Query> queries =
        lookup.partitions().stream()
            .map(id ->
                new OffsetLookup.Query(locate(id), lookup.timestamp(), Isolation.READ_UNCOMMITTED))
            .toList();
    // If a partition has no record at or after the timestamp, the group starts at its high
    // watermark. Read the watermark before the lookup, so that a record arriving meanwhile is not
    // skipped.
    Map<PartitionId, Long> starts = new HashMap<>();
    for (PartitionId id : lookup.partitions()) {
      starts.put(id, data.topics().partition(id).map(Partition::highWatermark).orElse(0L));
    }
    OffsetLookup.find(
        data,
        queries,
        onConnection(
            found -> {
              List<PartitionId> readable = new ArrayList<>(wanted);
              for (int i = 0; i < found.size(); i++) {
                PartitionId id = lookup.partitions().get(i);
                if (found.get(i).error() == BrokerError.BUCKET_UNAVAILABLE) {
                  // The group sets the start offsets of a topic's partitions together, so leave the
                  // whole topic to a later fetch.
                  readable.removeIf(other -> other.topicId().equals(id.topicId()));
                  fetchErrors.put(id, Refusal.of(found.get(i).error(), "Cannot read the bucket"));
                } else if (found.get(i).error() != BrokerError.NONE) {
                  // Start the failed partition at its beginning. That skips no records, and does
                  // not delay the topic's other partitions.
                  starts.put(id, 0L);
                } else if (found.get(i).found().offset() >= 0) {
                  starts.put(id, found.get(i).found().offset());
                }
              }
              acquire(Map.of(), readable, starts);
            },
            why -> fail(wanted, why)));
  }

  private void read(Map<PartitionId, List<DeliveredRange>> acquired, Isolation isolation) {
    List<Position> positions = new ArrayList<>();
    long overhead = PARTITION_BYTES * (1 + session.partitions.size());
    for (var entry : acquired.entrySet()) {
      PartitionId id = entry.getKey();
      var read =
          new ShareRead(
              Objects.requireNonNull(session.watches.get(id.topicId())), id, entry.getValue());
      reads.put(id, read);
      boolean wholeBatches =
          request.wholeBatch
              || data.topics().partition(id).filter(Partition::hasKafkaBatches).isPresent();
      positions.add(
          new Position(locate(id), read.first, 0, format.maxBytes(read, wholeBatches))
              .upTo(read.end));
      overhead += RANGE_BYTES * (read.end - read.first);
    }
    session.owner.fetches.fetchNow(
        positions,
        format.limits(request.maxBytes, overhead, isolation),
        (entries, partition, fromOffset, aborted) ->
            format
                .encoderFor(Objects.requireNonNull(reads.get(partition.id())))
                .encode(entries, partition, fromOffset, aborted),
        reply -> {
          switch (reply) {
            case Reply.Answer<List<PartitionData>>(var results) -> onRead(positions, results);
            case Reply.Failure<?>(Refusal why) -> {
              Runnable fail = () -> fail(List.copyOf(reads.keySet()), why);
              ask(nothingSent(), _ -> fail.run(), _ -> fail.run());
            }
            case Reply.Abandoned<?> _ -> {
              session.tell(nothingSent());
              abandon();
            }
          }
        });
  }

  private ShareRequest.Adjust nothingSent() {
    Map<PartitionId, Adjustment> adjustments = new HashMap<>();
    reads.forEach((id, read) -> adjustments.put(id, read.nothingSent()));
    return new ShareRequest.Adjust(session.worker, adjustments);
  }

  private void onRead(List<Position> positions, List<PartitionData> results) {
    var position = positions.iterator();
    Map<PartitionId, Adjustment> adjustments = new HashMap<>();
    var result = results.iterator();
    reads.forEach((id, read) -> {
      position
          .next()
          .awaitedDownloads()
          .ifPresent(downloads -> {
            read.onMiss(downloads, data.timers().nanoTime());
            awaitsBucket = true;
          });
      take(id, read, result.next());
      read.adjustment(request.wholeBatch).ifPresent(one -> adjustments.put(id, one));
    });
    var adjust = new ShareRequest.Adjust(session.worker, adjustments);
    // A shutdown stops the coordinator once all fetches have responded, so give back unsent records
    // before responding.
    if (adjustments.values().stream()
        .anyMatch(one -> one.restOfBatch().isPresent() || !one.unsent().isEmpty())) {
      ask(adjust, answer -> onAdjusted((ShareResponse.Adjusted) answer), _ -> respondAfterRead());
      return;
    }
    if (!adjustments.isEmpty()) {
      session.tell(adjust);
    }
    respondAfterRead();
  }

  private void respondAfterRead() {
    if (awaitsBucket || reads.values().stream().anyMatch(ShareRead::madeProgress)) {
      respond();
    } else {
      afterPause(this::respond);
    }
  }

  private void take(PartitionId id, ShareRead read, PartitionData result) {
    read.complete(result);
    List<DeliveredRange> delivered = read.delivered();
    if (delivered.isEmpty()) {
      result.records().release();
    } else {
      deliveries.put(id, new Delivery(result.records(), delivered));
    }
    // OFFSET_OUT_OF_RANGE is not reported: retention has deleted the acquired offsets, and the next
    // fetch starts at the log start.
    if (result.error() != BrokerError.NONE && result.error() != BrokerError.OFFSET_OUT_OF_RANGE) {
      fetchErrors.put(id, Refusal.of(result.error(), "Cannot read offset " + read.first));
    }
    if ((read.madeProgress() || result.error() != BrokerError.NONE)
        && session.partitions.contains(id)) {
      session.partitions.addLast(id);
    }
  }

  private void onAdjusted(ShareResponse.Adjusted adjusted) {
    adjusted
        .acquired()
        .forEach((id, rest) ->
            ShareRead.append(
                Objects.requireNonNull(deliveries.get(id)).acquired,
                new DeliveredRange(rest.first(), rest.end(), 1)));
    respondAfterRead();
  }

  private void ask(ShareRequest event, Consumer<GroupResult> then, Consumer<Refusal> failed) {
    connection.<GroupResult>ask(
        ticket -> new GroupEvent.Request(ticket, session.group, event),
        onConnection(then, failed),
        Reply::answer);
  }

  /** Continues on the connection's thread, unless the connection has closed by then. */
  private <R> Consumer<Reply<R>> onConnection(Consumer<R> then, Consumer<Refusal> failed) {
    return reply ->
        connection
            .peer()
            .execute(() -> {
              if (session.isAbandoned() || reply instanceof Reply.Abandoned<R>) {
                abandon();
              } else if (reply instanceof Reply.Answer<R>(R result)) {
                then.accept(result);
              } else if (reply instanceof Reply.Failure<R>(Refusal why)) {
                failed.accept(why);
              }
            });
  }

  /** Pauses first. The errors are listed only then, because a topic can have many partitions. */
  private void fail(List<PartitionId> failed, Refusal why) {
    Runnable respond =
        () -> {
          failed.forEach(id -> fetchErrors.put(id, why));
          respond();
        };
    if (why.error() == BrokerError.SHUTTING_DOWN) {
      respond.run();
    } else {
      afterPause(respond);
    }
  }

  private void afterPause(Runnable respond) {
    afterPause(
        data,
        request.maxRecords == 0 ? 0 : request.maxWaitMs,
        () -> connection.peer().execute(respond));
  }

  /**
   * Delays the response to a fetch that cannot succeed now. {@code respond} runs on the timer's
   * thread.
   */
  public static void afterPause(DataPlane data, long maxWaitMs, Runnable respond) {
    data.timers().after(TimeUnit.MILLISECONDS.toNanos(Math.min(PAUSE_MS, maxWaitMs)), respond);
  }

  private void respond() {
    if (deliveries.isEmpty()) {
      send.cancel();
    } else {
      send.markSent(data.coordinator().nowMs());
    }
    active.remove(this);
    done.accept(Reply.answer(new Response(acknowledgementErrors, fetchErrors, deliveries, lockMs)));
  }

  private void abandon() {
    send.cancel();
    active.remove(this);
    deliveries.values().forEach(delivery -> delivery.records.release());
    done.accept(new Reply.Abandoned<>());
  }
}
