package io.minikafka.cli.apply;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Writes ASCII that means the same in YAML 1.2 and in YAML 1.1, which Helm reads. The library's
 * emitter knows only 1.2, and would leave a name such as {@code no} unquoted.
 */
final class YamlOutput {
  private static final Pattern PLAIN =
      Pattern.compile(
          "(?!(?i:y|n|yes|no|on|off|true|false|null)$)_*[A-Za-z][\\w.-]*|[1-9][0-9]*(?:[dhms]|[KMGT]iB)");

  /** The texts of schemas, which would be unreadable with escapes. */
  private static final Pattern LINES = Pattern.compile("[!-~][ -~\\n]*[!-~]\\n");

  private static final Pattern JSON_OBJECT = Pattern.compile("\\{\"[ -~]*");

  private YamlOutput() {}

  static List<String> lines(Map<String, List<Map<String, Object>>> sections) {
    List<String> lines = new ArrayList<>();
    sections.forEach((name, items) -> {
      lines.add(name + (items.isEmpty() ? ": []" : ":"));
      items.forEach(item -> addMapping(lines, "  - ", item));
    });
    return lines;
  }

  private static void addMapping(List<String> lines, String firstPrefix, Map<?, ?> mapping) {
    String indent = " ".repeat(firstPrefix.length());
    String prefix = firstPrefix;
    for (var entry : mapping.entrySet()) {
      if (entry.getValue() instanceof Map<?, ?> nested) {
        lines.add(prefix + entry.getKey() + ":");
        addMapping(lines, indent + "  ", nested);
      } else if (entry.getValue() instanceof String text && LINES.matcher(text).matches()) {
        lines.add(prefix + entry.getKey() + ": |");
        text.lines().forEach(line -> lines.add(line.isEmpty() ? "" : indent + "  " + line));
      } else {
        lines.add(prefix + entry.getKey() + ": " + inline(entry.getValue()));
      }
      prefix = indent;
    }
  }

  private static String inline(Object value) {
    return switch (value) {
      case List<?> list ->
          list.stream().map(YamlOutput::inline).collect(Collectors.joining(", ", "[", "]"));
      case Map<?, ?> map ->
          map.entrySet().stream()
              .map(entry -> entry.getKey() + ": " + inline(entry.getValue()))
              .collect(Collectors.joining(", ", "{", "}"));
      case String text when JSON_OBJECT.matcher(text).matches() ->
          "'" + text.replace("'", "''") + "'";
      case String text when !PLAIN.matcher(text).matches() ->
          text.codePoints()
              .mapToObj(YamlOutput::escape)
              .collect(Collectors.joining("", "\"", "\""));
      default -> value.toString();
    };
  }

  private static String escape(int c) {
    if (c < ' ' || c > '~') {
      return c > 0xFFFF ? "\\U%08X".formatted(c) : "\\u%04X".formatted(c);
    }
    return (c == '"' || c == '\\' ? "\\" : "") + (char) c;
  }
}
