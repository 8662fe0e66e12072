package io.minikafka.broker.match;

import dev.cel.common.values.CelByteString;
import io.minikafka.broker.match.NoResultException.Reason;
import java.math.BigDecimal;
import java.util.Collection;
import java.util.Map;

/**
 * Counts the heap that one evaluation allocates. Each search thread runs one evaluation at a time,
 * and nothing of it outlives the record.
 */
final class MemoryLimit {
  static final int MAX_BYTES = (int) Math.min(16 << 20, Runtime.getRuntime().maxMemory() / 32);

  /** A boxed value or string, and its entry in a collection. */
  private static final int VALUE_BYTES = 64;

  private long usedBytes;

  /** Counts one value with this many characters or bytes. */
  void add(int length) {
    usedBytes += VALUE_BYTES + (long) Character.BYTES * length;
    if (usedBytes > MAX_BYTES) {
      throw exceeded();
    }
  }

  /** Counts shared elements each time, because comparing or printing them visits them each time. */
  void addDeep(Object value) {
    add(
        switch (value) {
          case String text -> text.length();
          case CelByteString bytes -> bytes.size();
          case BigDecimal number -> number.precision();
          default -> 0;
        });
    if (value instanceof Collection<?> list) {
      list.forEach(this::addDeep);
    } else if (value instanceof Map<?, ?> map) {
      map.keySet().forEach(this::addDeep);
      map.values().forEach(this::addDeep);
    }
  }

  static NoResultException exceeded() {
    return new NoResultException(
        Reason.TOO_COSTLY,
        "it needs more than %d KiB of memory; read fewer fields, or raise the heap size (-Xmx)"
            .formatted(MAX_BYTES >> 10));
  }
}
