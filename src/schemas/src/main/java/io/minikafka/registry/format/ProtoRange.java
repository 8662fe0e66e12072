package io.minikafka.registry.format;

import kotlin.ranges.IntRange;

/** Reserved or extension numbers, with both ends included. */
record ProtoRange(int first, int last) {
  private static final int MAX_FIELD_NUMBER = (1 << 29) - 1;

  /** From Wire's value: a number or a range. */
  static ProtoRange of(Object value) {
    return value instanceof IntRange range
        ? new ProtoRange(range.getFirst(), range.getLast())
        : new ProtoRange((Integer) value, (Integer) value);
  }

  String source() {
    return first == last ? Integer.toString(first) : withBothEnds();
  }

  String withBothEnds() {
    return first + " to " + (last >= MAX_FIELD_NUMBER ? "max" : last);
  }
}
