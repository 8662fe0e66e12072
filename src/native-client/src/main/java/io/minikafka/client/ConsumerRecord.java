package io.minikafka.client;

import io.minikafka.TopicPartition;
import io.minikafka.codec.Bytes;
import io.minikafka.record.Header;
import io.minikafka.record.RecordView;
import java.util.List;
import java.util.Optional;

/**
 * A consumed record whose checksum has been verified. Immutable.
 *
 * <p>The key, value and headers are views of a fetch response, so one record keeps that whole
 * response in memory. To retain a few records for long, copy their bytes with {@link
 * Bytes#toArray}.
 */
public final class ConsumerRecord {
  private final TopicPartition source;
  private final RecordView view;

  ConsumerRecord(TopicPartition source, RecordView view) {
    this.source = source;
    this.view = view;
  }

  /** Returns the topic and partition. */
  public TopicPartition source() {
    return source;
  }

  public String topic() {
    return source.topic();
  }

  public int partition() {
    return source.partition();
  }

  public long offset() {
    return view.offset();
  }

  /**
   * Returns the timestamp in ms since the epoch. It is the producer's, unless the broker replaced
   * it under {@code message.timestamp.type=LogAppendTime}.
   */
  public long timestamp() {
    return view.timestamp();
  }

  /** Returns the key, or empty for a null key. A zero-length key is present. */
  public Optional<Bytes> key() {
    return view.key();
  }

  /** Returns the value, or empty for a tombstone. */
  public Optional<Bytes> value() {
    return view.value();
  }

  /** Returns the headers in the order they were sent. */
  public List<Header> headers() {
    return view.headers();
  }

  @Override
  public String toString() {
    return source + "@" + offset();
  }
}
