package io.minikafka.frontend.jobs;

import io.minikafka.broker.api.BufferPool;
import io.minikafka.broker.jobs.JobValue;
import io.minikafka.disk.FileSlice;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Sends a job's value as the body of a response. It copies a part to the heap only when the
 * connection has taken the previous one, because the port closes a connection that holds too much.
 * Runs on the call's event loop, but reads a file on the worker.
 */
final class ValueWriter {
  /** A client that reads slowly then holds less heap than one that waits for a job. */
  private static final int PART_BYTES = 8 << 10;

  private final JobCall call;
  private final JobValue value;
  private CompletableFuture<Buffer> reading = CompletableFuture.completedFuture(Buffer.buffer(0));

  /** Releases the value when the call has ended and no read uses it. */
  ValueWriter(JobCall call, JobValue value) {
    this.call = call;
    this.value = value;
    call.onEnd(() -> {
      var _ = reading.whenComplete((_, _) -> value.release());
    });
  }

  /** Continues with the part that begins at this index of the value; see {@link JobCall#await}. */
  void read(int from, Consumer<Buffer> next) {
    reading =
        value.entries() instanceof FileSlice
            ? CompletableFuture.supplyAsync(() -> copy(from), call.data().worker())
            : CompletableFuture.completedFuture(copy(from));
    // A new task for each part keeps the stack flat, and lets other connections take turns.
    call.await(reading, next);
  }

  private Buffer copy(int from) {
    byte[] part = new byte[Math.min(PART_BYTES, value.length() - from)];
    int at = value.at() + from;
    if (value.entries() instanceof FileSlice file) {
      try {
        new FileSlice(file.file(), file.position() + at, part.length, () -> {})
            .copyTo(ByteBuffer.wrap(part));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    } else {
      ((BufferPool.Loan) value.entries()).buffer().get(at, part);
    }
    return Buffer.buffer(part);
  }

  /** Writes the part that begins at {@code from}, and then the rest. */
  void write(int from, Buffer part) {
    int end = from + part.length();
    if (end == value.length()) {
      call.response().end(part);
      return;
    }
    Runnable next = () -> read(end, following -> write(end, following));
    call.response().write(part).onSuccess(_ -> call.step(next));
  }
}
