package io.minikafka.registry.format;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;

/** A maximum bipartite matching, found by augmenting paths. Edges are tested only when needed. */
final class Matching {
  private final BiPredicate<Integer, Integer> edge;

  /** The partner of each vertex, or -1. */
  private final int[] ofLeft;

  private final int[] ofRight;
  private int size;

  Matching(int left, int right, BiPredicate<Integer, Integer> edge) {
    this.edge = edge;
    ofLeft = new int[left];
    ofRight = new int[right];
    Arrays.fill(ofLeft, -1);
    Arrays.fill(ofRight, -1);
    int last = -1;
    for (int vertex = 0; vertex < right && size < left; vertex++) {
      // Most changes keep the order, so the search starts after the last partner.
      if (augment(vertex, last + 1)) {
        size++;
        last = ofRight[vertex];
      }
    }
  }

  private boolean augment(int start, int firstCandidate) {
    Map<Integer, Integer> reachedFrom = new HashMap<>();
    Deque<Integer> queue = new ArrayDeque<>(List.of(start));
    while (!queue.isEmpty()) {
      int right = queue.remove();
      for (int i = 0; i < ofLeft.length; i++) {
        int left = (firstCandidate + i) % ofLeft.length;
        if (!reachedFrom.containsKey(left) && edge.test(left, right)) {
          reachedFrom.put(left, right);
          if (ofLeft[left] < 0) {
            flip(left, reachedFrom);
            return true;
          }
          queue.add(ofLeft[left]);
        }
      }
    }
    return false;
  }

  private void flip(int end, Map<Integer, Integer> reachedFrom) {
    int left = end;
    while (left >= 0) {
      int right = Objects.requireNonNull(reachedFrom.get(left));
      int previous = ofRight[right];
      ofLeft[left] = right;
      ofRight[right] = left;
      left = previous;
    }
  }

  /** Whether every vertex of the smaller side has a partner. */
  boolean isComplete() {
    return size == Math.min(ofLeft.length, ofRight.length);
  }

  <T> List<T> unmatchedLeft(List<T> all) {
    return unmatched(ofLeft, all);
  }

  <T> List<T> unmatchedRight(List<T> all) {
    return unmatched(ofRight, all);
  }

  private static <T> List<T> unmatched(int[] partners, List<T> all) {
    return IntStream.range(0, partners.length)
        .filter(i -> partners[i] < 0)
        .mapToObj(all::get)
        .toList();
  }
}
