package io.minikafka.net;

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

  private final Connection connection;
  final ByteBuf frame;

  /** Memory counted while the request is in flight. */
  final long bytes;

  /** Memory counted while the response waits for earlier ones; 0 unless it waits. */
  long queuedBytes;

  /** Memory counted by {@link #countBatches}. */
  long batchBytes;

  long heapBytes;
  boolean largeResponse;
  boolean ordered;

  /** Set once, by the responding thread, before the event loop is told. */
  @Nullable Response response;

  Request(Connection connection, ByteBuf frame, long bytes) {
    this.connection = connection;
    this.frame = frame;
    this.bytes = bytes;
  }

  /** The frame after its length, from the buffer's position. Valid until {@link #respond}. */
  public ByteBuffer frame() {
    return frame.nioBuffer(0, frame.writerIndex()).position(frame.readerIndex());
  }

  /**
   * Declares what the header says. Call it once, before the methods below.
   *
   * @param version shown to operators
   * @param ordered the response is sent after those of earlier ordered requests
   * @param largeResponse it may be far larger than the request, so few may be in flight
   */
  public void begin(int version, boolean ordered, boolean largeResponse) {
    this.ordered = ordered;
    this.largeResponse = largeResponse;
    connection.onBegun(this, version);
  }

  /** Reserves heap for the decoded request until the response. If false, refuse the request. */
  public boolean reserveHeap(long wanted, boolean mayPark) {
    boolean reserved = wanted == 0 || connection.memory.tryReserveHeap(wanted, mayPark);
    heapBytes += reserved ? wanted : 0;
    return reserved;
  }

  /**
   * Counts the heap of many batches like a larger frame, so that producers wait instead of failing.
   */
  void countBatches(long batches) {
    batchBytes = batches * OVERHEAD_BYTES;
    connection.memory.addToFrames(batchBytes);
  }

  /** Starts an ordered request after the earlier ones have completed, unless the client is gone. */
  public void startInTurn(Runnable start) {
    connection.answers.startInTurn(this, start);
  }

  /** Exactly once, on any thread, even after the connection has closed. */
  public void respond(Response response) {
    connection.answers.settle(this, response);
  }
}
