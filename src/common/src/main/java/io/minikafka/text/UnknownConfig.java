package io.minikafka.text;

import java.util.List;

/** The advice in an error about an unknown topic or group config. */
public final class UnknownConfig {
  /** With four, retention.hours would be corrected to retention.bytes. */
  private static final int MAX_EDITS = 3;

  private UnknownConfig() {}

  /** Suggests the nearest of the {@code known} names, or else lists the {@code listed} ones. */
  public static String advice(String name, List<String> known, List<String> listed) {
    // A client chooses the name, and the cost of a comparison grows with its length.
    List<String> candidates =
        known.stream().filter(one -> Math.abs(one.length() - name.length()) <= MAX_EDITS).toList();
    return Spelling.nearest(name, candidates, MAX_EDITS)
        .map("did you mean %s?"::formatted)
        .orElseGet(() -> "valid configs: " + String.join(", ", listed));
  }
}
