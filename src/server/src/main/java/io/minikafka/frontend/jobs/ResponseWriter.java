package io.minikafka.frontend.jobs;

import io.minikafka.broker.api.BufferPool;
import io.minikafka.broker.jobs.JobBytes;
import io.minikafka.broker.jobs.Jobs;
import io.minikafka.disk.FileSlice;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/**
 * Sends jobs as the body of a response. It copies a part to the heap only when the connection has
 * taken the previous one, because the port closes a connection that holds too much. Runs on the
 * call's event loop, but reads a file on the worker.
 */
final class ResponseWriter {
  /** A client that reads slowly then holds about as much heap as one that waits for a job. */
  private static final int PART_BYTES = 8 << 10;

  /** Each part costs a system call, so some responses at a time may have parts of this size. */
  static final int LARGE_PART_BYTES = 128 << 10;

  /** A body, which one thread at a time reads. */
  interface Body {
    /** Returns about this many bytes, or the rest. */
    Buffer next(int bytes);

    boolean hasNext();
  }

  private final JobCall call;
  private final Body body;
  private final boolean readsFile;
  private final int partBytes;
  private CompletableFuture<Buffer> reading = CompletableFuture.completedFuture(Buffer.buffer(0));
  private boolean started;

  /** When the call ends, releases the jobs, and gives them back unless the response has begun. */
  ResponseWriter(JobCall call, Jobs<?> jobs, Body body, Semaphore largeParts) {
    this.call = call;
    this.body = body;
    this.readsFile =
        jobs.taken().stream().anyMatch(job -> job.value().entries() instanceof FileSlice);
    boolean isLarge = largeParts.tryAcquire();
    this.partBytes = isLarge ? LARGE_PART_BYTES : PART_BYTES;
    call.onEnd(() -> {
      largeParts.release(isLarge ? 1 : 0);
      var _ = reading.whenComplete((_, _) -> jobs.release());
      if (!started) {
        jobs.giveBack().run();
      }
    });
  }

  /** The body that consists of exactly these bytes. */
  static Body bodyOf(JobBytes all) {
    return new Body() {
      private int sent;

      @Override
      public Buffer next(int bytes) {
        byte[] part = copy(all.relative(sent, Math.min(bytes, all.length() - sent)));
        sent += part.length;
        return Buffer.buffer(part);
      }

      @Override
      public boolean hasNext() {
        return sent < all.length();
      }
    };
  }

  /** Blocks if the bytes are in a file. */
  static byte[] copy(JobBytes bytes) {
    byte[] copy = new byte[bytes.length()];
    if (bytes.entries() instanceof FileSlice file) {
      try {
        new FileSlice(file.file(), file.position() + bytes.at(), copy.length, () -> {})
            .copyTo(ByteBuffer.wrap(copy));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    } else {
      ((BufferPool.Loan) bytes.entries()).buffer().get(bytes.at(), copy);
    }
    return copy;
  }

  /**
   * @param head sets the headers. It runs after the first read, whose error must not have them.
   */
  void start(Runnable head) {
    read(first -> {
      head.run();
      started = true;
      if (body.hasNext()) {
        call.place().startResponse(call.loop().owner());
      }
      HttpServerResponse response = call.response();
      if (body.hasNext() && !response.headers().contains(HttpHeaders.CONTENT_LENGTH)) {
        response.setChunked(true);
      }
      write(first);
    });
  }

  private void read(Consumer<Buffer> next) {
    if (readsFile) {
      reading = CompletableFuture.supplyAsync(() -> body.next(partBytes), call.data().worker());
      call.await(reading, next);
    } else {
      call.checkLease();
      next.accept(body.next(partBytes));
    }
  }

  private void write(Buffer part) {
    if (body.hasNext()) {
      // A new task for each part keeps the stack flat, and lets other connections take turns.
      call.response()
          .write(part)
          .onSuccess(_ -> call.loop().runOnContext(_ -> call.step(() -> read(this::write))));
    } else {
      call.response().end(part);
    }
  }
}
