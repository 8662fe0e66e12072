package io.minikafka.broker.jobs;

import io.minikafka.broker.api.BufferPool;
import io.minikafka.codec.Blob;
import io.minikafka.disk.FileSlice;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A record that is locked to a worker. Its receiver must call {@link #release} once.
 *
 * @param attempt 1 for the first delivery
 * @param lockMs how long the record stays locked
 * @param entries the log entries that contain the value, in pooled memory or a temporary file
 * @param valueAt the index of the value in {@code entries}
 */
public record Job(
    Receipt receipt, int attempt, int lockMs, JobHead head, Blob entries, int valueAt) {
  /** Copies a part of the value, so that a large value is never on the heap as a whole. */
  public byte[] readValue(int from, int length) throws IOException {
    byte[] part = new byte[length];
    if (entries instanceof FileSlice file) {
      new FileSlice(file.file(), file.position() + valueAt + from, length, () -> {})
          .copyTo(ByteBuffer.wrap(part));
    } else {
      ((BufferPool.Loan) entries).buffer().get(valueAt + from, part);
    }
    return part;
  }

  /** Frees the value's memory. The record stays locked. */
  public void release() {
    entries.release();
  }
}
