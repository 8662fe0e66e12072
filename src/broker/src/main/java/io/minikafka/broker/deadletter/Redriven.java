package io.minikafka.broker.deadletter;

import java.util.List;
import java.util.stream.Stream;

/**
 * One page of a redrive: the numbers of letters whose original returned, whose copy was appended,
 * and that stay.
 *
 * @param scope for a validation, the ranges of this page and the remaining ones, with fixed ends
 */
public record Redriven(
    int originals, int copies, int missing, List<LetterRange> remaining, List<LetterRange> scope) {
  static final Redriven NONE = new Redriven(0, 0, 0, List.of(), List.of());

  Redriven plus(Redriven other) {
    return new Redriven(
        Math.clamp((long) originals + other.originals, 0, Integer.MAX_VALUE),
        copies + other.copies,
        Math.clamp((long) missing + other.missing, 0, Integer.MAX_VALUE),
        Stream.concat(remaining.stream(), other.remaining.stream()).toList(),
        Stream.concat(scope.stream(), other.scope.stream()).toList());
  }
}
