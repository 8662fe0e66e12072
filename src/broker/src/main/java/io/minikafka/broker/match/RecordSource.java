package io.minikafka.broker.match;

import io.minikafka.text.DisplayFormat;
import java.nio.ByteBuffer;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The record that an expression reads. The expression asks only for what it needs. */
public interface RecordSource {
  /**
   * A key or value.
   *
   * @param bytes from index 0 to its limit
   * @param format JSON if it has been decoded
   */
  record Payload(ByteBuffer bytes, DisplayFormat format) {}

  /**
   * @throws NoResultException if it cannot be decoded
   */
  @Nullable Payload key();

  /**
   * @throws NoResultException if it cannot be decoded
   */
  @Nullable Payload value();

  /** Passes on the name and value of each header in order. */
  void forEachHeader(BiConsumer<ByteBuffer, @Nullable ByteBuffer> action);

  int partition();

  long offset();

  long timestampMs();
}
