package io.minikafka.broker.fetch;

import io.minikafka.codec.Blob;
import io.minikafka.kafkabatch.OutputBuffer;
import java.nio.ByteBuffer;

/**
 * Records that were expanded (converted from Kafka batches to the native format) into a thread's
 * temporary buffer. The same thread must release that buffer, so a fetch copies the records to the
 * buffer pool or to a file before sending them.
 */
public record ExpandedRecords(OutputBuffer out) implements Blob {
  ByteBuffer content() {
    return out.buffer().slice(0, out.size());
  }

  @Override
  public int length() {
    return out.size();
  }

  @Override
  public void copyTo(ByteBuffer target) {
    target.put(content());
  }

  @Override
  public void release() {
    out.close();
  }
}
