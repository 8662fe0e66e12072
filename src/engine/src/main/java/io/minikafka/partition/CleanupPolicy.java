package io.minikafka.partition;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** How old records are removed. */
public enum CleanupPolicy {
  /** Retention deletes the oldest segments by size and age. */
  DELETE("delete"),
  /** Compaction keeps the newest record of each key; retention does nothing. */
  COMPACT("compact"),
  /** Both compaction and retention apply. */
  COMPACT_DELETE("compact,delete"),
  /** Every record is kept. */
  NONE("");

  private final String text;

  CleanupPolicy(String text) {
    this.text = text;
  }

  /** Returns the config value. */
  public String text() {
    return text;
  }

  public boolean deletes() {
    return this == DELETE || this == COMPACT_DELETE;
  }

  public boolean compacts() {
    return this == COMPACT || this == COMPACT_DELETE;
  }

  public static CleanupPolicy of(boolean deletes, boolean compacts) {
    if (compacts) {
      return deletes ? COMPACT_DELETE : COMPACT;
    }
    return deletes ? DELETE : NONE;
  }

  /** Parses a config value, whose comma-separated words may be in any order. */
  public static Optional<CleanupPolicy> of(String text) {
    List<String> words = words(text);
    Set<String> named = new HashSet<>(words);
    return Arrays.stream(values())
        .filter(policy -> named.size() == words.size())
        .filter(policy -> named.equals(new HashSet<>(words(policy.text))))
        .findFirst();
  }

  private static List<String> words(String text) {
    return Arrays.asList(text.split(",", -1));
  }
}
