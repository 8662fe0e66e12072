package io.minikafka.broker.match;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a JSON value that an expression can reach. Only these are built on the heap, so a
 * filter works on records that are larger than its memory.
 */
final class Projection {
  private final Map<String, Projection> fields = new HashMap<>();
  private boolean whole;

  /** Includes whether the field is present, and whether it is null. */
  Projection include(String name) {
    return fields.computeIfAbsent(name, _ -> new Projection());
  }

  void includeAll() {
    whole = true;
  }

  boolean isWhole() {
    return whole;
  }

  boolean namesFields() {
    return !fields.isEmpty();
  }

  /** Null if the expression never reads this field. */
  @Nullable Projection field(String name) {
    return whole ? this : fields.get(name);
  }
}
