package io.minikafka.net;

import io.minikafka.Pressure;
import io.minikafka.net.memory.NetMemory;
import io.minikafka.net.memory.RequestHeap;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Counts a connection's requests and their memory until they complete, and decides whether reading
 * must pause. It tells the {@link Lifecycle} when nothing is left to do. Event loop only.
 */
final class InFlight {
  /** The limit on in-flight requests whose response may be far larger than the request. */
  private static final int MAX_LARGE_RESPONSES = 4;

  /** The connection. */
  interface Client extends Executor {
    /** Called when a request has to wait before it starts. */
    void onDelay();

    /** Starts a request outside a burst of reads. */
    void startLate(Runnable start);

    void resumeLater();
  }

  final NetMemory memory;
  final Lifecycle lifecycle;
  final ResponseQueue responses;
  private final FrameDecoder decoder;
  private final Client client;

  /** A quota and a partition's back-pressure can both apply. */
  private final Set<Pressure> slowedBy = new HashSet<>();

  private int count;
  private long bytes;
  private int oneWay;
  private int largeResponses;
  private @Nullable Request awaitingHeap;

  /** While more parts of a split request follow, the latest part, whose heap passes to the next. */
  private @Nullable Request previousPart;

  /** The heap of {@link #previousPart}, once that part is stored. */
  private long retainedHeapBytes;

  /** The protocol version of the last request; -1 before the first. */
  int version = -1;

  InFlight(
      NetMemory memory,
      Lifecycle lifecycle,
      ResponseQueue responses,
      FrameDecoder decoder,
      Client client) {
    this.memory = memory;
    this.lifecycle = lifecycle;
    this.responses = responses;
    this.decoder = decoder;
    this.client = client;
  }

  int count() {
    return count;
  }

  long bytes() {
    return bytes;
  }

  /** Whether the connection accepts no frame, whatever its size and the free memory. */
  boolean isPaused() {
    return !lifecycle.acceptsFrames(decoder.receivedBytes())
        || awaitingHeap != null
        // A client that timed out between the parts of a split request would resend the stored
        // ones.
        || (!slowedBy.isEmpty() && !decoder.awaitsPart())
        || responses.isBlocked()
        || largeResponses >= MAX_LARGE_RESPONSES;
  }

  /** A nearly idle connection may exceed the limit, or a larger frame would never be admitted. */
  boolean accepts(long frameBytes, long limitBytes) {
    long used = bytes + responses.unsentBytes();
    return !isPaused() && (used + frameBytes <= limitBytes || used <= limitBytes / 16);
  }

  void slowDown(Pressure pressure) {
    if (slowedBy.add(pressure)) {
      pressure.whenRelieved(() -> client.execute(() -> onRelieved(pressure)));
    }
  }

  private void onRelieved(Pressure pressure) {
    slowedBy.remove(pressure);
    client.resumeLater();
  }

  void add(Request request) {
    // The departures of a closed connection continue no split request.
    if (!lifecycle.isClosed()) {
      if (previousPart != null) {
        request.earlierHeapBytes = previousPart.takeHeap();
        retainHeap(0);
      }
      previousPart = request.hasNextPart() ? request : null;
    }
    count++;
    bytes += request.bytes;
    oneWay += request.oneWay ? 1 : 0;
  }

  void onBegun(Request request, int requestVersion) {
    version = requestVersion;
    largeResponses += request.largeResponse ? 1 : 0;
    responses.expect(request);
  }

  void startInTurn(Request request, Runnable start) {
    responses.startInTurn(request, start);
    if (responses.deferred() != null) {
      client.onDelay();
    }
  }

  /** Reserves heap for {@code request} and then runs {@code start}. Reading pauses until then. */
  void awaitHeap(Request request, RequestHeap.Kind kind, long heapBytes, Runnable start) {
    awaitingHeap = request;
    client.onDelay();
    memory
        .heap()
        .reserveLater(
            kind, heapBytes, () -> client.execute(() -> onHeap(request, heapBytes, start)));
  }

  private void onHeap(Request request, long heapBytes, Runnable start) {
    awaitingHeap = null;
    request.heapBytes = heapBytes;
    if (lifecycle.isClosed() || (lifecycle.isDisconnected() && !request.oneWay)) {
      request.respond(_ -> {});
    } else {
      client.startLate(start);
    }
  }

  /** The request that has not started. It pauses the decoder, so there is at most one. */
  @Nullable Request waiting() {
    return awaitingHeap != null ? awaitingHeap : responses.deferred();
  }

  void settle(Request request) {
    memory.recycle(request.frame);
    count--;
    bytes -= request.bytes;
    oneWay -= request.oneWay ? 1 : 0;
    largeResponses -= request.largeResponse ? 1 : 0;
    if (request.equals(previousPart)) {
      retainHeap(request.heapBytes + request.earlierHeapBytes);
    } else {
      releaseHeap(request);
    }
    memory.release(request.batchBytes);
    memory.releaseFrame(request.bytes);
    if (!lifecycle.isClosed()) {
      client.resumeLater();
      reportIfAnswered();
    }
    if (lifecycle.state() == Lifecycle.State.FINISHING && request.oneWay && oneWay == 0) {
      // The decoder may be running, and have more input.
      client.execute(this::reportIfStored);
    }
  }

  void reportIfAnswered() {
    if (count == 0 && responses.unsentBytes() == 0) {
      lifecycle.allAnswered(decoder.isHeld());
    }
  }

  void reportIfStored() {
    if (oneWay == 0 && !decoder.isHeld()) {
      lifecycle.allStored();
    }
  }

  /** Frees the heap of a split request whose next part will never arrive. */
  void releaseParts() {
    if (previousPart != null) {
      releaseHeap(previousPart);
      retainHeap(0);
      previousPart = null;
    }
  }

  private void retainHeap(long heapBytes) {
    memory.heap().addRetained(heapBytes - retainedHeapBytes);
    retainedHeapBytes = heapBytes;
  }

  private void releaseHeap(Request request) {
    long heapBytes = request.takeHeap();
    if (heapBytes > 0) {
      memory.heap().release(heapBytes);
    }
  }
}
