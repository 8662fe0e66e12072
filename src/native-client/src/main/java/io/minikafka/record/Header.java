package io.minikafka.record;

import io.minikafka.codec.Bytes;
import java.util.Optional;

/**
 * A record header.
 *
 * @param key any string, even an empty one; a record may repeat a key
 * @param value the value, or an empty Optional for null
 */
public record Header(String key, Optional<Bytes> value) {
  /** Creates a header with a non-null value. The array is not copied. */
  public static Header of(String key, byte[] value) {
    return new Header(key, Optional.of(Bytes.of(value)));
  }
}
