package io.minikafka.console.ui;

import io.minikafka.text.Printable;
import java.util.Map;
import java.util.regex.Pattern;

/** Rewords a message of the broker, which is written for the command line, for a page. */
public final class Sentence {
  /** The options of {@code topic restore}, and their equivalents in its dialog. */
  private static final Map<String, String> FIELDS =
      Map.of(
          " with --as", " in \"Restore as\"",
          "add --replace", "check \"Replace\"",
          "add --accept-loss", "check \"Accept loss\"",
          " with --at", " from the list");

  /** The commands for a schedule, and their equivalents on its Jobs tab. */
  private static final Map<String, String> COMMANDS =
      Map.of(
          "check 'minikafka schedule jobs [^']*'", "check its Jobs tab",
          "run 'minikafka schedule resume [^']*'", "resume it",
          "use 'minikafka schedule run'", "use \"Run now\"");

  /** A name keeps its case. The only setting that looks like a word is preallocate. */
  private static final Pattern ORDINARY_WORD =
      Pattern.compile("(?!preallocate\\b|minikafka\\b)[a-z]+(-[a-z]+)*[,:;]?(\\s|$)");

  private Sentence() {}

  /** Empty for an empty message. */
  public static String of(String message) {
    String text = unfinished(message);
    return text.isEmpty() || text.endsWith(".") || text.endsWith("?") ? text : text + ".";
  }

  /** Like {@link #of}, but adds no period. */
  public static String unfinished(String message) {
    String text = message;
    for (var field : FIELDS.entrySet()) {
      text = text.replace(field.getKey(), field.getValue());
    }
    for (var command : COMMANDS.entrySet()) {
      text = text.replaceAll(command.getKey(), command.getValue());
    }
    if (ORDINARY_WORD.matcher(text).lookingAt()) {
      text = Character.toUpperCase(text.charAt(0)) + text.substring(1);
    }
    return Printable.of(text);
  }
}
