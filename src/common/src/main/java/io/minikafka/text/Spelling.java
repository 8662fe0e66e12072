package io.minikafka.text;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import org.apache.commons.text.similarity.DamerauLevenshteinDistance;

/** Suggests a correction for a misspelled word. Stateless. */
public final class Spelling {
  private static final DamerauLevenshteinDistance EDITS = new DamerauLevenshteinDistance();

  private Spelling() {}

  /**
   * Returns the known word with the smallest edit distance, or empty if none is close enough.
   *
   * @param maxEdits the maximum number of insertions, deletions, substitutions and swaps of
   *     adjacent letters
   */
  public static Optional<String> nearest(String word, Collection<String> known, int maxEdits) {
    return known.stream()
        .min(Comparator.comparingInt(other -> EDITS.apply(word, other)))
        .filter(other -> EDITS.apply(word, other) <= maxEdits);
  }
}
