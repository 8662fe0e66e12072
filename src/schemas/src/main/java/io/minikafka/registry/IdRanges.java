package io.minikafka.registry;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;

/**
 * A set of IDs in limited memory. Beyond the limit it closes its smallest gaps, so it may contain
 * IDs that were not added, but never loses one.
 *
 * @param bounds the first and last ID of each range, ascending
 */
record IdRanges(List<Integer> bounds) {
  static final IdRanges EMPTY = new IdRanges(List.of());
  static final int MAX_RANGES = 256;

  boolean contains(int id) {
    return lastOfRange(id).isPresent();
  }

  /** The end of the range that contains the ID. */
  OptionalInt lastOfRange(int id) {
    for (int i = 0; i < bounds.size() && bounds.get(i) <= id; i += 2) {
      if (id <= bounds.get(i + 1)) {
        return OptionalInt.of(bounds.get(i + 1));
      }
    }
    return OptionalInt.empty();
  }

  IdRanges with(int id) {
    if (contains(id)) {
      return this;
    }
    List<Integer> more = new ArrayList<>(bounds);
    more.addAll(-Collections.binarySearch(bounds, id) - 1, List.of(id, id));
    if (more.size() > 2 * MAX_RANGES) {
      int gap = 1;
      for (int i = 3; i + 1 < more.size(); i += 2) {
        gap = more.get(i + 1) - more.get(i) < more.get(gap + 1) - more.get(gap) ? i : gap;
      }
      more.subList(gap, gap + 2).clear();
    }
    return new IdRanges(List.copyOf(more));
  }
}
