package io.minikafka.frontend.kafka;

import io.minikafka.codec.Blob;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.RecordsSend;

/** Records in a response that reach the socket without being copied. The response releases them. */
public record BlobRecords(Blob blob) implements BaseRecords {
  @Override
  public int sizeInBytes() {
    return blob.length();
  }

  @Override
  public RecordsSend<? extends BaseRecords> toSend() {
    throw new UnsupportedOperationException("Kafka's network layer is not used");
  }
}
