package io.minikafka.cli.option;

import io.minikafka.Names;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Writes and reads partition numbers in the form {@code 0-3,7}. */
public final class PartitionRanges {
  private static final Pattern RANGE = Pattern.compile("(\\d{1,9})(?:-(\\d{1,9}))?");

  private PartitionRanges() {}

  public static String format(Collection<Integer> partitions) {
    List<Integer> sorted = partitions.stream().sorted().distinct().toList();
    var text = new StringJoiner(",");
    int first = 0;
    for (int i = 0; i < sorted.size(); i++) {
      if (i + 1 == sorted.size() || sorted.get(i + 1) != sorted.get(i) + 1) {
        text.add(first == i ? sorted.get(i).toString() : sorted.get(first) + "-" + sorted.get(i));
        first = i + 1;
      }
    }
    return text.toString();
  }

  /** Empty if the text is malformed, or names more partitions than a topic can have. */
  public static Optional<List<Integer>> parse(String text) {
    List<Integer> partitions = new ArrayList<>();
    for (String part : text.split(",", -1)) {
      Matcher range = RANGE.matcher(part);
      if (!range.matches()) {
        return Optional.empty();
      }
      int first = Integer.parseInt(range.group(1));
      int last = range.group(2) == null ? first : Integer.parseInt(range.group(2));
      if (last < first || last - first >= Names.MAX_PARTITIONS - partitions.size()) {
        return Optional.empty();
      }
      IntStream.rangeClosed(first, last).forEach(partitions::add);
    }
    return Optional.of(partitions);
  }
}
