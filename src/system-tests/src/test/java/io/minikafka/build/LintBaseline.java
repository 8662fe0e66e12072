package io.minikafka.build;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The warnings tolerated in old code. An entry is a check name and the text of a source line. It
 * has no file name, line number or access modifier, so it still matches after the code moves.
 */
final class LintBaseline {
  private static final Pattern ACCESS = Pattern.compile("^(public|protected|private) ");

  private final List<String> unused;

  LintBaseline(List<String> entries) {
    unused = new ArrayList<>(entries);
  }

  static String entry(String check, String sourceLine) {
    return check + ": " + ACCESS.matcher(sourceLine.strip()).replaceFirst("");
  }

  /** Uses up one matching entry, so that a copy of an old line counts as new. */
  boolean consume(String entry) {
    return unused.remove(entry);
  }
}
