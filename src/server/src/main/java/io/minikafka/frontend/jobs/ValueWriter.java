package io.minikafka.frontend.jobs;

import io.minikafka.broker.api.BufferPool;
import io.minikafka.broker.jobs.JobValue;
import io.minikafka.disk.FileSlice;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/**
 * Sends a job's value as the body of a response. It copies a part to the heap only when the
 * connection has taken the previous one, because the port closes a connection that holds too much.
 */
record ValueWriter(JobCall call, JobValue value) {
  /** A client that reads slowly then holds less heap than one that waits for a job. */
  private static final int PART_BYTES = 8 << 10;

  /** Returns the part that begins at this index of the value. */
  Buffer read(int from) {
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
    Runnable next = () -> write(end, read(end));
    // A new task for each part keeps the stack flat, and lets other connections take turns.
    call.response().write(part).onSuccess(_ -> call.loop().runOnContext(_ -> call.step(next)));
  }
}
