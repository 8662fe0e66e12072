package io.minikafka.registry;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The names, types and numbers in a schema of any format, with how often each occurs. */
record SchemaWords(Map<String, Long> counts, int total) {
  private static final Pattern WORD = Pattern.compile("[\\p{L}\\p{N}_]+");

  static SchemaWords of(String text) {
    List<String> words = WORD.matcher(text).results().map(MatchResult::group).toList();
    return new SchemaWords(
        words.stream().collect(Collectors.groupingBy(Function.identity(), Collectors.counting())),
        words.size());
  }

  boolean containsAll(SchemaWords other) {
    return other.counts.entrySet().stream()
        .allMatch(word -> counts.getOrDefault(word.getKey(), 0L) >= word.getValue());
  }
}
