package io.minikafka.broker.data;

import io.minikafka.codec.Blob;
import io.minikafka.kafkabatch.OutputBuffer;
import java.nio.ByteBuffer;

/**
 * Native records in the scratch memory that they were expanded into. The same thread must release
 * them, so they cannot be sent as they are: a fetch copies them to the pool or to a file.
 */
record ExpandedRecords(OutputBuffer out) implements Blob {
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
