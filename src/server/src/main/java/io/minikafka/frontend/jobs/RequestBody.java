package io.minikafka.frontend.jobs;

import io.minikafka.net.SpooledFrame;
import io.minikafka.net.http.HttpLimits;
import io.minikafka.net.memory.NetMemory;
import io.minikafka.net.memory.Reservation;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SegmentAllocator;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Receives the body of a request into memory outside the heap. It shares {@link NetMemory} and the
 * spool, which is a temporary file, with the data port. It runs on the call's event loop.
 *
 * <ol>
 *   <li>While the body arrives, only the bytes so far are counted. When memory is short, a body of
 *       over 16 KiB moves to the spool, so that slow senders cannot fill the memory.
 *   <li>The complete body reserves its whole length. If it has to wait for that, it waits in the
 *       spool, so that waiting bodies do not hold the memory that they wait for.
 *   <li>With its reservation, the body reads back what it has spooled, and goes to its handler.
 * </ol>
 *
 * <p>A body that finds free memory never touches the disk. If memory is short and the disk refuses
 * a write, the request gets 503.
 */
final class RequestBody {
  /**
   * Each paused body can exceed the memory limit by one read. The limit is at most a quarter of the
   * direct memory, so a body is refused only at this multiple of it.
   */
  private static final int MAX_LIMITS = 3;

  /** An arriving body may have this much in memory, even beyond the limit. */
  private static final int SMALL_BYTES = 16 << 10;

  private static final String NO_MEMORY = "The broker has no free memory for the body; retry";

  private enum State {
    ARRIVING,
    /** Memory is nearly full, so the connection is not read until the spool has caught up. */
    PAUSED,
    /** The body is complete, and waits for its reservation. */
    QUEUED,
    RESERVED,
    /** The memory is free, or will be when its use ends; see {@link #releaseAfter}. */
    RELEASING
  }

  private final JobCall call;
  private final NetMemory memory;
  private final int maxBytes;
  private final long otherBytes;
  private final long arrival;

  /** Negative if the client does not announce it. */
  private final long length;

  private State state = State.ARRIVING;
  private int receivedBytes;

  /** The received bytes that follow those in the spool. The buffer's capacity is counted. */
  private ByteBuf tail = Unpooled.EMPTY_BUFFER;

  /** The whole body, and later its records. */
  private ByteBuf bytes = Unpooled.EMPTY_BUFFER;

  /** What the records need beyond the reservation. It is counted too. */
  private long excessBytes;

  /** The spool's last write or read. */
  private CompletableFuture<Boolean> diskIo = CompletableFuture.completedFuture(true);

  private @Nullable SpooledFrame spooled;
  private @Nullable Reservation reservation;
  private Runnable onRead = () -> {};

  /**
   * @param otherBytes the size of the record without its value
   */
  RequestBody(JobCall call, int maxBytes, long otherBytes) {
    this.call = call;
    this.memory = call.memory();
    this.maxBytes = maxBytes;
    this.otherBytes = otherBytes;
    this.arrival = memory.nextArrival();
    this.length = call.bodyLength();
    checkLength(length);
  }

  private void checkLength(long length) {
    if (length > maxBytes) {
      throw new JobError(413, "The body exceeds the limit of %d bytes".formatted(maxBytes));
    }
  }

  /** Continues with a step once the whole body is in memory. */
  void read(long timeoutMs, Consumer<ByteBuffer> next) {
    Vertx vertx = call.loop().owner();
    long timer = vertx.setTimer(timeoutMs, _ -> call.step(() -> timeOut(timeoutMs)));
    onRead =
        () -> {
          vertx.cancelTimer(timer);
          dropParts();
          next.accept(bytes.nioBuffer());
        };
    call.onEnd(() -> {
      vertx.cancelTimer(timer);
      dropParts();
      // With the reservation, the spool may still be reading into the buffer.
      releaseAfter(state == State.RESERVED ? diskIo : CompletableFuture.completedFuture(null));
    });
    call.place().awaitBody();
    call.request().handler(chunk -> call.step(() -> receive(chunk)));
    call.request().endHandler(_ -> call.step(this::reserve));
    call.resumeBody();
  }

  private void receive(Buffer chunk) {
    receivedBytes += chunk.length();
    checkLength(receivedBytes);
    appendToTail(chunk);
    if (receivedBytes == length) {
      return;
    }
    if (diskIo.isDone() && tail.readableBytes() > SMALL_BYTES && memory.isShort()) {
      spool();
    }
    if (!diskIo.isDone() && memory.isNearlyFull()) {
      pause();
    }
  }

  /** The buffer at most doubles, so that a large body is not copied for each chunk. */
  private void appendToTail(Buffer more) {
    int had = tail.capacity();
    int needed = tail.readableBytes() + more.length();
    if (needed > had) {
      long toCome = state == State.PAUSED ? 0 : (length < 0 ? maxBytes : length) - receivedBytes;
      int capacity = Math.clamp(2L * had, needed, needed + (int) Math.max(0, toCome));
      tail = had == 0 ? allocate(capacity) : tail.capacity(capacity);
      memory.addToFrames(capacity - had);
    }
    tail.writeBytes(more.getBytes());
  }

  /** Writes the tail to the spool. Further chunks go into a new tail meanwhile. */
  private void spool() {
    ByteBuf part = tail;
    tail = Unpooled.EMPTY_BUFFER;
    spooled = spooled == null ? call.newSpooledFrame(maxBytes) : spooled;
    diskIo = new CompletableFuture<>();
    spooled.append(
        part,
        succeeded -> {
          free(part);
          diskIo.complete(succeeded);
          call.step(this::advance);
        });
  }

  /** The bytes of the socket's current read still arrive. */
  private void pause() {
    if (memory.usedBytes() > MAX_LIMITS * memory.limitBytes()) {
      throw JobError.unavailable(NO_MEMORY);
    }
    state = State.PAUSED;
    // This is repeated during a pause, because another stream may have resumed the connection.
    HttpLimits.setReading(call.request().connection(), false);
  }

  private void resume() {
    if (state == State.PAUSED) {
      state = State.ARRIVING;
      HttpLimits.setReading(call.request().connection(), true);
    }
  }

  private void reserve() {
    if (length >= 0 && receivedBytes != length) {
      throw JobError.badRequest("The body's length differs from Content-Length");
    }
    call.place().stopWaiting();
    resume();
    Runnable onGranted =
        () -> {
          state = State.RESERVED;
          advance();
        };
    reservation =
        new Reservation(
            otherBytes + receivedBytes, arrival, () -> call.later(() -> call.step(onGranted)));
    state = memory.reserve(reservation, true) ? State.RESERVED : State.QUEUED;
    advance();
  }

  /** Takes the next step, unless a write is in flight. The end of that write calls it again. */
  private void advance() {
    if (!diskIo.isDone()) {
      return;
    }
    if (!diskIo.resultNow()) {
      throw JobError.unavailable(NO_MEMORY);
    }
    int keptBytes = state == State.QUEUED ? 0 : SMALL_BYTES;
    if (state == State.RESERVED) {
      assemble();
    } else if (state != State.ARRIVING && tail.readableBytes() > keptBytes) {
      spool();
    } else {
      resume();
    }
  }

  private void assemble() {
    if (spooled == null) {
      bytes = tail;
      tail = Unpooled.EMPTY_BUFFER;
      memory.release(bytes.capacity());
      onRead.run();
      return;
    }
    bytes = allocate(receivedBytes);
    diskIo = new CompletableFuture<>();
    spooled.read(bytes, diskIo::complete);
    call.await(
        diskIo,
        succeeded -> {
          if (!succeeded) {
            throw JobError.unavailable("The broker cannot read the body's temporary file; retry");
          }
          bytes.writeBytes(tail);
          onRead.run();
        });
  }

  private void timeOut(long timeoutMs) {
    throw state == State.ARRIVING
        ? new JobError(
            408,
            "The body did not arrive within %d ms; minikafka.http.request-timeout-ms sets the limit"
                .formatted(timeoutMs))
        : JobError.unavailable(NO_MEMORY);
  }

  /** Lends zeroed memory for the records, and frees the body once they are encoded. */
  void replaceWithRecords(int size, Consumer<SegmentAllocator> encode) {
    ByteBuf body = bytes;
    bytes = allocate(size).writeZero(size);
    excessBytes = Math.max(0, size - otherBytes - receivedBytes);
    memory.addToFrames(excessBytes);
    try {
      encode.accept(SegmentAllocator.slicingAllocator(MemorySegment.ofBuffer(bytes.nioBuffer())));
    } finally {
      body.release();
    }
  }

  /** Frees the body and its reservation when their use ends, instead of when the call ends. */
  void releaseAfter(CompletableFuture<?> use) {
    if (state == State.RELEASING) {
      return;
    }
    state = State.RELEASING;
    var _ =
        use.whenComplete((_, _) -> {
          bytes.release();
          if (reservation != null) {
            memory.release(excessBytes);
            memory.cancel(reservation);
          }
        });
  }

  private static ByteBuf allocate(int capacity) {
    return PooledByteBufAllocator.DEFAULT.directBuffer(capacity);
  }

  private void free(ByteBuf counted) {
    memory.release(counted.capacity());
    counted.release();
  }

  /** Frees all that the body has used while it arrived, except a buffer that is being written. */
  private void dropParts() {
    resume();
    free(tail);
    tail = Unpooled.EMPTY_BUFFER;
    if (spooled != null) {
      spooled.close();
      spooled = null;
    }
  }
}
