package io.minikafka.broker.share;

import io.minikafka.PartitionId;
import io.minikafka.broker.api.Reply;
import io.minikafka.broker.data.DataPlane;
import io.minikafka.broker.fetch.FetchEncoder;
import io.minikafka.broker.share.ShareTake.Delivery;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.share.Acknowledgement;
import io.minikafka.group.share.LogBounds;
import io.minikafka.group.share.ShareRequest;
import io.minikafka.group.share.ShareResponse;
import io.minikafka.partition.Partition;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Handles a Kafka client's share fetch or acknowledgement, on the connection's thread. It
 * authorizes each partition, acknowledges and takes in one event, reads with {@link ShareTake}, and
 * responds.
 */
public final class ShareFetch {
  /**
   * The longest delay of the response to a fetch that fails or cannot read. Without the delay,
   * clients would retry in a tight loop.
   */
  private static final int PAUSE_MS = 500;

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

  /**
   * The result of a request. Its receiver must send the records or free their memory.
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
  private final Request request;
  private final ShareTake take;
  private final Consumer<Reply<Response>> done;
  private final Map<PartitionId, Refusal> rejected = new HashMap<>();
  private int lockMs;

  /** {@code encoder} must return Kafka batches in pooled memory. */
  public ShareFetch(
      ShareSession session, Request request, FetchEncoder encoder, Consumer<Reply<Response>> done) {
    this.session = session;
    this.request = request;
    this.done = done;
    var format = new ShareFormat.KafkaBatches(encoder, request, session.partitions.size());
    int maxWaitMs = request.maxRecords == 0 ? 0 : request.maxWaitMs;
    this.take = new ShareTake(session, format, request.maxRecords, maxWaitMs);
  }

  public void start() {
    List<PartitionId> asked = request.maxRecords > 0 ? List.copyOf(session.partitions) : List.of();
    authorize(asked, take.errors);
    authorize(request.acknowledgements.keySet(), rejected);
    var allowed = new LinkedHashMap<>(request.acknowledgements);
    allowed.keySet().removeAll(rejected.keySet());
    if (request.closes) {
      session.remove();
    }
    session.shared.add(this, session);
    session.ask(
        new ShareRequest.Fetch(session.holder, allowed, take.demand(asked), request.closes),
        reply -> {
          onAcknowledged(allowed.keySet(), reply);
          take.read(reply, this::respond);
        });
  }

  private void authorize(Collection<PartitionId> partitions, Map<PartitionId, Refusal> errors) {
    for (PartitionId id : partitions) {
      if (take.locate(id) instanceof Result.Refused<?>(Refusal why)) {
        errors.put(id, why);
      }
    }
  }

  private void onAcknowledged(Collection<PartitionId> partitions, Reply<GroupResult> reply) {
    if (reply instanceof Reply.Answer<GroupResult>(ShareResponse.Fetched fetched)) {
      lockMs = fetched.config().shareLockMs();
      fetched
          .rejected()
          .forEach((id, why) -> rejected.put(id, Refusal.of(BrokerError.NOT_OWNER, why)));
    } else if (reply instanceof Reply.Failure<GroupResult>(Refusal why)) {
      partitions.forEach(id -> rejected.put(id, why));
    }
  }

  private void respond(Reply<ShareTake.Taken> reply) {
    session.shared.remove(this);
    done.accept(reply.map(got -> new Response(rejected, got.errors(), got.deliveries(), lockMs)));
  }

  public static LogBounds bounds(Partition partition) {
    long start = partition.snapshot().start();
    return new LogBounds(
        start,
        Math.max(start, partition.lastStableOffset()),
        Math.max(start, partition.highWatermark()));
  }

  /**
   * Delays the response to a fetch that cannot succeed now. {@code respond} runs on the timer's
   * thread.
   */
  public static void afterPause(DataPlane data, long maxWaitMs, Runnable respond) {
    data.timers().after(TimeUnit.MILLISECONDS.toNanos(Math.min(PAUSE_MS, maxWaitMs)), respond);
  }
}
