package io.minikafka.frontend.jobs;

import io.minikafka.net.SlowFrameTimer;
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
 * The memory of one request, outside the heap: first its body, then its records. It shares {@link
 * NetMemory} and the spool with the frames of the data port. Runs on the call's event loop.
 *
 * <ol>
 *   <li>While the body arrives, only the buffer for the bytes so far is counted. Those bytes move
 *       to the spool if they are many and memory is short, or if others wait for memory after a
 *       slow frame's grace period. If the disk refuses them, they stay in memory. While memory is
 *       nearly full, the connection is not read during a write, so further bytes wait in the
 *       socket.
 *   <li>The complete body reserves its length like a frame. If it has to wait, it waits in the
 *       spool, so waiting bodies cannot hold the memory that they wait for.
 *   <li>With its reservation, it reads back what it has spooled.
 * </ol>
 *
 * <p>A body that finds free memory never touches the disk.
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

  private final JobCall call;
  private final NetMemory memory;
  private final int maxBytes;
  private final long otherBytes;
  private final long arrival;

  /** Negative if the client does not announce it. */
  private final long length;

  private int receivedBytes;

  /** The received bytes that follow those in the spool. Its capacity is counted. */
  private ByteBuf tail = Unpooled.EMPTY_BUFFER;

  private @Nullable SpooledFrame spooled;
  private boolean writing;
  private boolean writeFailed;
  private boolean graceRunning;
  private boolean paused;

  /** Set when the body is complete. */
  private @Nullable Reservation reservation;

  private boolean granted;
  private boolean released;

  /** The whole body, and later its records. */
  private ByteBuf bytes = Unpooled.EMPTY_BUFFER;

  /** What the records need beyond the reservation. It is counted too. */
  private long excessBytes;

  private CompletableFuture<?> inUse = CompletableFuture.completedFuture(null);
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
      var _ = inUse.whenComplete((_, _) -> release());
    });
    call.request().handler(chunk -> call.step(() -> receive(chunk)));
    call.request().endHandler(_ -> call.step(this::reserve));
    call.resumeBody();
  }

  private void receive(Buffer chunk) {
    receivedBytes += chunk.length();
    checkLength(receivedBytes);
    appendToTail(Unpooled.wrappedBuffer(chunk.getBytes()));
    if (receivedBytes == length) {
      return;
    }
    startGrace();
    boolean mustLeave = tail.readableBytes() > SMALL_BYTES && memory.isShort();
    if (mustLeave && !writing && !writeFailed) {
      spool();
    }
    if ((mustLeave || writing) && memory.isNearlyFull()) {
      pause();
    }
  }

  /** The buffer at most doubles, so that a large body is not copied for each chunk. */
  private void appendToTail(ByteBuf more) {
    int had = tail.capacity();
    int needed = tail.readableBytes() + more.readableBytes();
    if (needed > had) {
      long toCome = Math.max(0, (length < 0 ? maxBytes : length) - receivedBytes);
      int capacity = paused ? needed : Math.clamp(2L * had, needed, needed + (int) toCome);
      tail = had == 0 ? allocate(capacity) : tail.capacity(capacity);
      memory.addToFrames(capacity - had);
    }
    tail.writeBytes(more);
  }

  private void startGrace() {
    if (!graceRunning && !writeFailed && tail.isReadable()) {
      graceRunning = true;
      call.loop().owner().setTimer(SlowFrameTimer.GRACE_MS, _ -> call.step(this::endGrace));
    }
  }

  private void endGrace() {
    graceRunning = false;
    if (reservation == null) {
      if (memory.isContended() && !writing && !writeFailed && tail.isReadable()) {
        spool();
      }
      startGrace();
    }
  }

  /** Further chunks go into a new tail meanwhile. */
  private void spool() {
    ByteBuf part = tail;
    tail = Unpooled.EMPTY_BUFFER;
    writing = true;
    spooled = spooled == null ? call.newSpooledFrame(maxBytes) : spooled;
    spooled.append(
        part,
        succeeded -> {
          writing = false;
          writeFailed = !succeeded;
          ByteBuf unused = part;
          if (writeFailed && !call.isOver()) {
            unused = tail;
            tail = part;
            appendToTail(unused);
          }
          free(unused);
          call.step(this::onSpooled);
        });
  }

  private void onSpooled() {
    if (reservation != null) {
      advance();
    } else if (paused && !writeFailed && tail.readableBytes() > SMALL_BYTES) {
      spool();
    } else {
      resume();
    }
  }

  /** Stops reading until the disk has taken the previous bytes. The current read still arrives. */
  private void pause() {
    if (writeFailed || memory.usedBytes() > MAX_LIMITS * memory.limitBytes()) {
      throw JobError.unavailable(NO_MEMORY);
    }
    paused = true;
    // Also if it was paused: another stream of the connection may have resumed it.
    HttpLimits.setReading(call.request().connection(), false);
  }

  private void resume() {
    if (paused) {
      paused = false;
      HttpLimits.setReading(call.request().connection(), true);
    }
  }

  private void reserve() {
    if (length >= 0 && receivedBytes != length) {
      throw JobError.badRequest("The body's length differs from Content-Length");
    }
    resume();
    Runnable onGranted =
        () -> {
          granted = true;
          advance();
        };
    reservation =
        new Reservation(
            otherBytes + receivedBytes,
            arrival,
            () -> call.loop().runOnContext(_ -> call.step(onGranted)));
    granted = memory.reserve(reservation, true);
    advance();
  }

  /** Takes the next step with a complete body. */
  private void advance() {
    if (writing) {
      return;
    }
    if (granted && spooled != null) {
      readBack(spooled);
    } else if (granted) {
      bytes = tail;
      tail = Unpooled.EMPTY_BUFFER;
      memory.release(bytes.capacity());
      onRead.run();
    } else if (tail.isReadable() && !writeFailed) {
      spool();
    }
  }

  private void readBack(SpooledFrame from) {
    var read = new CompletableFuture<Boolean>();
    bytes = allocate(receivedBytes);
    inUse = read;
    from.read(bytes, read::complete);
    call.await(
        read,
        succeeded -> {
          if (!succeeded) {
            throw JobError.unavailable("The broker cannot read the body's temporary file; retry");
          }
          bytes.writeBytes(tail);
          onRead.run();
        });
  }

  private void timeOut(long timeoutMs) {
    throw paused || reservation != null
        ? JobError.unavailable(NO_MEMORY)
        : new JobError(
            408,
            "The body did not arrive within %d ms; minikafka.http.request-timeout-ms sets the limit"
                .formatted(timeoutMs));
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

  /**
   * The partitions own the records until their appends have ended, even if the client disconnects.
   */
  void keepUntil(CompletableFuture<?> appended) {
    inUse = appended;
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

  /** Frees the complete body, at the latest when the call ends. One thread at a time. */
  void release() {
    bytes.release();
    bytes = Unpooled.EMPTY_BUFFER;
    if (reservation != null && !released) {
      released = true;
      memory.release(excessBytes);
      memory.cancel(reservation);
    }
  }
}
