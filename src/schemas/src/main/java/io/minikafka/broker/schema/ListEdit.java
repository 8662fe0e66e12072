package io.minikafka.broker.schema;

import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Tells which element of an edited list was which before. Elements are given by their identities.
 */
final class ListEdit {
  static final int NEW = -1;

  private final int[] origins;
  private final BitSet missing = new BitSet();

  /**
   * @param inPlace whether an element whose identity changed is recognized by its position,
   *     provided that no element was added, removed or moved
   */
  ListEdit(List<String> before, List<String> after, boolean inPlace) {
    origins = new int[after.size()];
    boolean sameSize = before.size() == after.size();
    Map<String, Deque<Integer>> displaced = new HashMap<>();
    for (int i = 0; i < before.size(); i++) {
      if (!sameSize || !before.get(i).equals(after.get(i))) {
        missing.set(i);
        displaced.computeIfAbsent(before.get(i), _ -> new ArrayDeque<>(1)).add(i);
      }
    }
    boolean byPosition =
        inPlace && sameSize && missing.stream().noneMatch(i -> displaced.containsKey(after.get(i)));
    for (int i = 0; i < after.size(); i++) {
      if (byPosition || (sameSize && !missing.get(i))) {
        origins[i] = i;
      } else {
        Deque<Integer> equal = displaced.get(after.get(i));
        origins[i] = equal == null || equal.isEmpty() ? NEW : equal.remove();
      }
    }
    IntStream.of(origins).filter(origin -> origin != NEW).forEach(missing::clear);
  }

  /** The earlier index of an element, or {@link #NEW}. */
  int origin(int index) {
    return origins[index];
  }

  /** The earlier elements that may have been either removed or changed into a new one. */
  int[] uncertain() {
    return IntStream.of(origins).anyMatch(origin -> origin == NEW)
        ? missing.stream().toArray()
        : new int[0];
  }
}
