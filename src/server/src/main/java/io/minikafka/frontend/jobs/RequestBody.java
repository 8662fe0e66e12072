package io.minikafka.frontend.jobs;

import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.net.memory.NetMemory;
import io.minikafka.net.memory.Reservation;
import io.minikafka.record.BatchCheck;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/**
 * The memory of one send, outside the heap: first its body, then its batch. Like a frame of the
 * data port, a body reserves its whole length in {@link NetMemory} before it is read, so it never
 * waits half read. Runs on the call's event loop.
 */
final class RequestBody {
  static final int MAX_BYTES = 1 << 20;

  /** The HTTP server holds up to 128 KiB of a waiting body on the heap. */
  static final int MAX_WAITING = 24;

  /**
   * A waiting body keeps 64 KiB of its connection's window, which the bodies that have memory need
   * too. A window is renewed only when half of it has been read, so those that wait must fit twice.
   */
  private static final int HTTP2_WINDOW_BYTES = 2 * (MAX_WAITING + 1) * (64 << 10);

  private static final String NO_MEMORY = "The broker has no free memory for the body; retry";

  private final JobCall call;
  private final NetMemory memory;
  private final Semaphore waitingPlaces;

  /** Negative if the client does not announce it. */
  private final long length;

  private final Reservation reservation;
  private ByteBuf bytes = Unpooled.EMPTY_BUFFER;
  private CompletableFuture<?> inUse = CompletableFuture.completedFuture(null);
  private boolean waiting;

  /**
   * @param otherBytes the size of the record without its value
   * @param waitingPlaces shared by all bodies, with {@link #MAX_WAITING} permits
   */
  RequestBody(JobCall call, long otherBytes, Semaphore waitingPlaces) {
    this.waitingPlaces = waitingPlaces;
    this.call = call;
    this.memory = call.memory();
    this.length = announcedLength(call.request());
    checkLength(length);
    this.reservation =
        new Reservation(
            otherBytes + (length < 0 ? MAX_BYTES : length),
            memory.nextArrival(),
            () -> call.loop().runOnContext(_ -> call.step(this::startReading)));
  }

  private static long announcedLength(HttpServerRequest request) {
    String length = request.getHeader("content-length");
    if (length != null) {
      return Long.parseLong(length);
    }
    boolean streamed =
        request.version() == HttpVersion.HTTP_2 || request.headers().contains("transfer-encoding");
    return streamed ? -1 : 0;
  }

  private static void checkLength(long length) {
    if (length > MAX_BYTES) {
      throw new JobError(413, "The body exceeds the limit of %d bytes".formatted(MAX_BYTES));
    }
  }

  /** Continues with a step once the whole body has arrived. */
  void read(long timeoutMs, Consumer<ByteBuffer> next) {
    Vertx vertx = call.loop().owner();
    long timer = vertx.setTimer(timeoutMs, _ -> call.step(() -> timeOut(timeoutMs)));
    Runnable onComplete =
        () -> {
          vertx.cancelTimer(timer);
          if (length >= 0 && bytes.readableBytes() != length) {
            throw JobError.badRequest("The body's length differs from Content-Length");
          }
          next.accept(bytes.nioBuffer());
        };
    call.request().handler(chunk -> call.step(() -> append(chunk)));
    call.request().endHandler(_ -> call.step(onComplete));
    boolean granted = memory.reserve(reservation, false);
    call.onEnd(() -> {
      vertx.cancelTimer(timer);
      stopWaiting();
      var _ = inUse.whenComplete((_, _) -> release());
    });
    if (granted) {
      startReading();
    } else {
      startWaiting();
    }
  }

  private void startWaiting() {
    waiting = waitingPlaces.tryAcquire();
    if (!waiting) {
      throw JobError.unavailable(NO_MEMORY);
    }
    if (call.request().version() == HttpVersion.HTTP_2) {
      call.request().connection().setWindowSize(HTTP2_WINDOW_BYTES);
    }
  }

  private void stopWaiting() {
    if (waiting) {
      waiting = false;
      waitingPlaces.release();
    }
  }

  private void startReading() {
    stopWaiting();
    bytes = PooledByteBufAllocator.DEFAULT.directBuffer((int) Math.max(0, length), MAX_BYTES);
    call.resumeBody();
  }

  private void append(Buffer chunk) {
    checkLength((long) bytes.readableBytes() + chunk.length());
    bytes.writeBytes(chunk.getBytes());
  }

  private void timeOut(long timeoutMs) {
    throw waiting
        ? JobError.unavailable(NO_MEMORY)
        : new JobError(
            408,
            "The body did not arrive within %d ms; minikafka.http.request-timeout-ms sets the limit"
                .formatted(timeoutMs));
  }

  /** Encodes the record, whose value is this body, and frees the body. */
  BatchCheck replaceWithBatch(RawRecord record) {
    ByteBuf body = bytes.retain();
    try {
      return record.toBatch((size, _) -> {
        ByteBuf batch = PooledByteBufAllocator.DEFAULT.directBuffer((int) size);
        bytes.release();
        bytes = batch.writeZero((int) size);
        return MemorySegment.ofBuffer(bytes.nioBuffer());
      });
    } finally {
      body.release();
    }
  }

  /** The partition owns the batch until its append has ended, even if the client disconnects. */
  void keepUntil(CompletableFuture<?> appended) {
    inUse = appended;
  }

  /** Any thread. */
  private void release() {
    bytes.release();
    memory.cancel(reservation);
  }
}
