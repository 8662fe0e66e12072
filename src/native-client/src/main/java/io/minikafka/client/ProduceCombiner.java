package io.minikafka.client;

import io.minikafka.protocol.ErrorCode;
import io.minikafka.protocol.Produce;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Sends the batches of one connection in order. Once many requests are in flight, small batches
 * wait for the next response and then share a request. Thread-safe.
 */
final class ProduceCombiner {
  /**
   * The number of requests in flight at which combining starts. A producer that sends single
   * records at a moderate rate stays below this number, so its records are never queued while an
   * earlier request waits for its fsync.
   */
  static final int WINDOW = 32;

  /**
   * A batch of at least this size gains too little from sharing a request, so it is sent at once
   * unless other batches are already queued.
   */
  private static final int LARGE_BATCH_BYTES = 32 << 10;

  private static final int MAX_REQUEST_BYTES = 256 << 10;

  /** An upper bound on the bytes that the request's header and fields add to one batch. */
  private static final int FIELD_BYTES = 48;

  private final Connection connection;
  private final int maxBytes;
  private final AtomicInteger inFlight = new AtomicInteger();
  private final ReentrantLock lock = new ReentrantLock();
  private final ArrayDeque<Queued> queue = new ArrayDeque<>();

  /** Written under the lock, which also guards the queue. */
  private final AtomicLong queuedBytes = new AtomicLong();

  ProduceCombiner(Connection connection, int maxFrameBytes) {
    this.connection = connection;
    this.maxBytes = Math.min(MAX_REQUEST_BYTES, maxFrameBytes);
  }

  private final class Queued {
    final Produce.RequestV2 batch;
    final int timeoutMs;
    final CompletableFuture<ProduceReceipt> receipt = new CompletableFuture<>();
    @Nullable Exchange<?> exchange;

    Queued(Produce.RequestV2 batch, int timeoutMs) {
      this.batch = batch;
      this.timeoutMs = timeoutMs;
    }

    boolean mayHaveBeenSent() {
      lock.lock();
      try {
        return exchange != null && exchange.mayHaveBeenSent();
      } finally {
        lock.unlock();
      }
    }
  }

  /**
   * Sends or queues a batch. Call {@link #sendQueued} afterwards, and again when the batch
   * completes.
   */
  Sent<ProduceReceipt> add(Produce.RequestV2 batch, int timeoutMs) {
    lock.lock();
    try {
      if (!queue.isEmpty() || (inFlight.get() >= WINDOW && bytes(batch) < LARGE_BATCH_BYTES)) {
        Queued queued = new Queued(batch, timeoutMs);
        Sent<ProduceReceipt> sent = new Sent<>(queued::mayHaveBeenSent, queued.receipt);
        queue.add(queued);
        queuedBytes.addAndGet(bytes(batch));
        return sent;
      }
    } finally {
      lock.unlock();
    }
    // The caller holds its partition's lock, which keeps that partition's batches in order.
    Exchange<Produce.Response> exchange =
        batch.precedingBytes() > batch.request().batch().length()
            ? connection.call(Produce.V2, batch, timeoutMs)
            : connection.call(Produce.V1, batch.request(), timeoutMs);
    inFlight.incrementAndGet();
    return new Sent<>(
        exchange::mayHaveBeenSent,
        exchange
            .answer()
            .whenComplete((response, thrown) -> inFlight.decrementAndGet())
            .thenApply(ProduceCombiner::receipt));
  }

  /**
   * Sends queued batches while they fill a request or fewer than {@link #WINDOW} requests are in
   * flight. This may run the callbacks of any partition's batch, so the caller must hold no lock.
   */
  @SuppressWarnings("FutureReturnValueIgnored") // The callback handles both outcomes.
  void sendQueued() {
    while (isDue()) {
      List<Queued> batches = new ArrayList<>();
      CompletableFuture<Produce.ResponseV3> response;
      lock.lock();
      try {
        if (!isDue()) {
          return;
        }
        inFlight.incrementAndGet();
        response = sendNext(batches);
      } finally {
        lock.unlock();
      }
      response.whenComplete((results, thrown) -> {
        complete(batches, results, thrown);
        // Decrement only now. Completing may add these partitions' next batches, which should
        // still find the window full so that they share a request too.
        inFlight.decrementAndGet();
        sendQueued();
      });
    }
  }

  private boolean isDue() {
    long bytes = queuedBytes.get();
    return bytes > 0 && (bytes >= maxBytes || inFlight.get() < WINDOW);
  }

  private CompletableFuture<Produce.ResponseV3> sendNext(List<Queued> batches) {
    try {
      long bytes = 0;
      do {
        batches.add(queue.element());
        long next = bytes(queue.remove().batch);
        queuedBytes.addAndGet(-next);
        bytes += next;
      } while (!queue.isEmpty()
          && batches.size() < Produce.MAX_BATCHES
          && bytes + bytes(queue.element().batch) <= maxBytes);
      var request = new Produce.RequestV3(batches.stream().map(queued -> queued.batch).toList());
      Exchange<Produce.ResponseV3> exchange =
          connection.call(Produce.V3, request, batches.getFirst().timeoutMs);
      for (Queued queued : batches) {
        queued.exchange = exchange;
      }
      return exchange.answer();
    } catch (RuntimeException | Error e) {
      // Out of memory, for example. Closing keeps later batches from overtaking these.
      return CompletableFuture.failedFuture(close("cannot build a produce request: " + e));
    }
  }

  private void complete(
      List<Queued> batches, Produce.@Nullable ResponseV3 response, @Nullable Throwable thrown) {
    if (response == null || response.results().size() != batches.size()) {
      Throwable why =
          thrown != null ? thrown : close("the produce response lists the wrong batches");
      batches.forEach(queued -> queued.receipt.completeExceptionally(why));
      return;
    }
    for (int i = 0; i < batches.size(); i++) {
      Produce.BatchResult result = response.results().get(i);
      ErrorCode error = ErrorCode.of(result.error());
      if (error == ErrorCode.NONE) {
        batches.get(i).receipt.complete(receipt(result.response()));
      } else {
        batches
            .get(i)
            .receipt
            .completeExceptionally(new ServerException(error, error + ": " + result.message()));
      }
    }
  }

  private ConnectionException close(String message) {
    ConnectionException why = new ConnectionException(message, null);
    connection.close(why);
    return why;
  }

  private static long bytes(Produce.RequestV2 batch) {
    return (long) FIELD_BYTES + batch.request().batch().length();
  }

  private static ProduceReceipt receipt(Produce.Response response) {
    return new ProduceReceipt(
        response.baseOffset(),
        response.durable(),
        response.appendTime(),
        Durability.of(response.reached()));
  }
}
