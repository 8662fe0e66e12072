package io.minikafka.group.consumer;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.List;

/** Matches topic names with RE2/J, which takes linear time but does not limit its own memory. */
public final class TopicRegex {
  private static final int MAX_EXPANDED_LENGTH = 20_000;

  /** A counted repetition. Group 1 is present if its operand may contain another one. */
  private static final Pattern REPETITION = Pattern.compile("(\\)|\\\\E)?\\{(?:\\d+,)?(\\d+),?\\}");

  private TopicRegex() {}

  /** Throws {@link PatternSyntaxException} if the regex is invalid or too large. */
  public static List<String> matches(String regex, List<String> topics) {
    try {
      Pattern pattern = compile(regex, 0);
      return topics.stream().filter(topic -> pattern.matches(topic)).toList();
    } catch (StackOverflowError _) {
      // RE2/J recurses over the expression.
      throw new PatternSyntaxException("nested too deeply");
    }
  }

  /** Like {@link Pattern#compile(String, int)}, but rejects a regex that needs too much memory. */
  public static Pattern compile(String regex, int flags) {
    if (expandedLength(regex) > MAX_EXPANDED_LENGTH) {
      throw new PatternSyntaxException(
          "longer than %d characters with its repetitions expanded".formatted(MAX_EXPANDED_LENGTH));
    }
    return Pattern.compile(regex, flags);
  }

  /** An upper bound, which assumes that all repeated groups are nested. */
  private static double expandedLength(String regex) {
    double length = regex.length();
    double copies = 1;
    Matcher repetition = REPETITION.matcher(regex);
    while (repetition.find()) {
      double count = Math.max(1, Double.parseDouble(repetition.group(2)));
      if (repetition.group(1) == null) {
        length += count;
      } else {
        copies *= count;
      }
    }
    return length * copies;
  }
}
