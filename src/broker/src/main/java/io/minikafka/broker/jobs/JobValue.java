package io.minikafka.broker.jobs;

import io.minikafka.broker.api.BufferPool;
import io.minikafka.codec.Blob;
import io.minikafka.disk.FileSlice;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A job's value, which can be larger than the free heap. A null value is empty here.
 *
 * @param entries the log entries that contain the value, in pooled memory or a temporary file
 * @param at the index of the value in {@code entries}
 */
public record JobValue(Blob entries, int at, int length) {
  /** Copies a part of the value to the heap. */
  public byte[] read(int from, int bytes) throws IOException {
    byte[] part = new byte[bytes];
    if (entries instanceof FileSlice file) {
      new FileSlice(file.file(), file.position() + at + from, bytes, () -> {})
          .copyTo(ByteBuffer.wrap(part));
    } else {
      ((BufferPool.Loan) entries).buffer().get(at + from, part);
    }
    return part;
  }

  /** Call it once. */
  public void release() {
    entries.release();
  }
}
