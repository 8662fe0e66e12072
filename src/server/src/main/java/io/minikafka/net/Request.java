package io.minikafka.net;

import io.minikafka.net.memory.RequestHeap;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A received frame, until its response is encoded. Event loop only, except for {@link #respond}.
 */
public final class Request {
  /** Memory counted for each request besides its frame. */
  public static final int OVERHEAD_BYTES = 1024;

  /** Estimated heap that a decoded message retains per byte on the wire. */
  public static final int HEAP_PER_BYTE = 4;

  private final InFlight inFlight;
  final ByteBuf frame;
  private final int oversizedBytes;
  private final boolean hasNextPart;
  private final @Nullable FrameFilter splitBy;

  /** Memory counted while the request is in flight. */
  final long bytes;

  /** Memory counted while the response waits for earlier ones; 0 unless it waits. */
  long queuedBytes;

  /** Memory counted by {@link #countBatches}. */
  long batchBytes;

  long heapBytes;

  /**
   * The heap reserved for the results of earlier parts, if an oversized request was split into
   * parts.
   */
  long earlierHeapBytes;

  /** See {@link WireProtocol#mayBeOneWay}. */
  boolean oneWay;

  boolean largeResponse;
  boolean ordered;

  /** Set by {@link LeasedProtocol} before the request is handled. */
  @Nullable LeasedProtocol leased;

  /** Set once, by the responding thread, before the event loop is told. */
  @Nullable Response response;

  Request(InFlight inFlight, ByteBuf frame, long bytes, @Nullable OversizedFrame oversized) {
    this.oversizedBytes = oversized == null ? 0 : oversized.declaredBytes;
    this.hasNextPart = oversized != null && oversized.isSplitting();
    this.splitBy =
        oversized != null && (oversized.isLaterPart() || hasNextPart) ? oversized.filter : null;
    this.inFlight = inFlight;
    this.frame = frame;
    this.bytes = bytes;
  }

  /**
   * Returns the frame without its length field, starting at the buffer's position. Valid until
   * {@link #respond}.
   */
  public ByteBuffer frame() {
    return frame.nioBuffer(0, frame.writerIndex()).position(frame.readerIndex());
  }

  /**
   * The frame's declared length if it was too large and a {@link FrameFilter} has split or
   * shortened it, otherwise 0.
   */
  public int oversizedBytes() {
    return oversizedBytes;
  }

  /** The filter that has split the client's request, if this is one of its parts. */
  public @Nullable FrameFilter splitBy() {
    return splitBy;
  }

  /** Whether this is a part of a split request, and not the last. */
  public boolean hasNextPart() {
    return hasNextPart;
  }

  /**
   * Records the properties that follow from the request's header. Call it once, before the methods
   * below.
   *
   * @param version the protocol version, which is shown to operators
   * @param ordered whether the response is sent after those of earlier ordered requests
   * @param largeResponse whether the response, or what is read for it, may be far larger than the
   *     request; only a few such requests may be in flight
   */
  public void begin(int version, boolean ordered, boolean largeResponse) {
    this.ordered = ordered;
    this.largeResponse = largeResponse;
    inFlight.onBegun(this, version);
  }

  /**
   * Whether the connection has closed. If so, the handler must drop this request, unless it is a
   * request to leave a group, which must start immediately.
   */
  public boolean isConnectionClosed() {
    return inFlight.lifecycle.isClosed();
  }

  /** The heap that is reserved for the decoded request until the response. */
  public long heapBytes() {
    return heapBytes;
  }

  /**
   * Reserves more heap. If that fails, call {@link #awaitHeap} or refuse the request.
   *
   * @param mayPark whether the request may wait for other clients, as a fetch does
   */
  public boolean reserveHeap(long wanted, boolean mayPark) {
    if (isConnectionClosed()) {
      // A closed connection's request cannot wait for heap. Only requests to leave a group still
      // run, and PendingDepartures limits their size and number.
      return true;
    }
    boolean reserved = wanted == 0 || inFlight.memory.heap().tryReserve(kind(mayPark), wanted);
    heapBytes += reserved ? wanted : 0;
    return reserved;
  }

  /**
   * Gives back the reserved heap and pauses the connection until there is enough. Then {@code
   * start} runs on the event loop, unless the client is gone.
   *
   * @param wanted the bytes to reserve if the limit allows; at least {@code needed} bytes are
   *     reserved
   * @return false, with nothing changed, if {@code needed} is more than a request may wait for
   */
  public boolean awaitHeap(long needed, long wanted, boolean mayPark, Runnable start) {
    RequestHeap heap = inFlight.memory.heap();
    long earlier = earlierHeapBytes;
    long maxBytes = heap.maxWaitBytes(kind(mayPark)) - earlier;
    if (needed > maxBytes) {
      return false;
    }
    // Release the heap of the earlier parts too, or two split requests could each wait for the
    // other's heap.
    heap.release(takeHeap());
    long own = Math.clamp(wanted, needed, maxBytes);
    inFlight.awaitHeap(
        this,
        kind(mayPark),
        earlier + own,
        () -> {
          earlierHeapBytes = earlier;
          heapBytes = own;
          start.run();
        });
    return true;
  }

  /** Returns the size of all reserved heap, which the caller must now release. */
  long takeHeap() {
    long taken = heapBytes + earlierHeapBytes;
    heapBytes = 0;
    earlierHeapBytes = 0;
    return taken;
  }

  private RequestHeap.Kind kind(boolean mayPark) {
    return RequestHeap.Kind.of(mayPark, frame.readableBytes());
  }

  /**
   * Counts {@link #OVERHEAD_BYTES} of heap per batch against the memory limit for frames. At that
   * limit, the broker only pauses reading, so producers wait. The heap limit is not used, because
   * it could reject a request with many batches.
   */
  public void countBatches(long batches) {
    batchBytes = batches * OVERHEAD_BYTES;
    inFlight.memory.addToFrames(batchBytes);
  }

  /** Starts an ordered request after the earlier ones have completed, unless the client is gone. */
  public void startInTurn(Runnable start) {
    inFlight.startInTurn(this, start);
  }

  /**
   * Completes the request. Call it exactly once, on any thread, even if the connection has closed.
   */
  public void respond(Response response) {
    inFlight.responses.settle(this, leased == null ? response : leased.ifLeased(response));
  }
}
