package io.minikafka.cli.output;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.text.Printable;
import java.util.regex.Pattern;

/**
 * A command that a message suggests. Any client can choose a group's name, so pasting the command
 * into a shell must pass each name on as one unchanged argument.
 */
public final class ShellCommand {
  private static final Pattern PLAIN = Pattern.compile("[\\w.:,/@+-]+");

  private final StringBuilder words;
  private final StringBuilder lastWords = new StringBuilder();

  /**
   * @param command the program's own words, such as {@code group reset}
   * @param name the group or topic that follows them
   */
  public ShellCommand(String command, String name) {
    words = new StringBuilder(command);
    (name.startsWith("-") ? lastWords.append(" --") : words).append(' ').append(argument(name));
  }

  public ShellCommand flag(String option) {
    words.append(' ').append(option);
    return this;
  }

  public ShellCommand option(String option, Object value) {
    String text = value.toString();
    return flag(text.startsWith("-") ? option + "=" + quote(text) : option + " " + argument(text));
  }

  @Override
  public String toString() {
    return words.toString() + lastWords;
  }

  /** picocli replaces {@code @name} with the contents of that file. */
  private static String argument(String text) {
    return quote(text.startsWith("@") ? "@" + text : text);
  }

  private static String quote(String text) {
    if (PLAIN.matcher(text).matches()) {
      return text;
    }
    if (Printable.of(text).equals(text)) {
      // Backslashes stay outside the quotes too, because fish interprets them inside.
      return "'" + text.replaceAll("['\\\\]", "'\\\\$0'") + "'";
    }
    // The output escapes invisible characters, which would change the name.
    StringBuilder escaped = new StringBuilder("$'");
    for (byte b : text.getBytes(UTF_8)) {
      String character = Character.toString(b & 0xff);
      escaped.append(PLAIN.matcher(character).matches() ? character : "\\x%02x".formatted(b));
    }
    return escaped.append('\'').toString();
  }
}
