package io.minikafka.console.records;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Indents JSON. Only white space changes: numbers, escapes and repeated names stay as they are
 * stored. Used once.
 */
final class JsonLayout {
  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder().maxNumberLength(RecordAddress.SHOWN_BYTES).build())
          .build();

  /** A string, which may be unterminated, an empty container, a delimiter or a literal. */
  private static final Pattern TOKEN =
      Pattern.compile(
          "\"(?:[^\"\\\\]++|\\\\.?)*+\"?|\\{\\s*+}|\\[\\s*+]|[\\[\\]{},:]|[^\\[\\]{},:\"\\s]++");

  /** Indentation can multiply the size of deeply nested JSON. */
  private static final int MAX_CHARS = 4 * RecordAddress.SHOWN_BYTES;

  /** Later tokens get no color, which keeps the page small. */
  private static final int MAX_SPANS = 3_000;

  private final List<Span> spans = new ArrayList<>();
  private final StringBuilder plain = new StringBuilder();
  private int depth;
  private int indentChars;

  /**
   * @param style a CSS class; empty for none
   */
  record Span(String style, String text) {}

  private JsonLayout() {}

  /**
   * @param truncated whether the text may end anywhere
   * @return empty unless it is an object or array
   */
  static Optional<List<Span>> format(String text, boolean truncated) {
    return isJson(text, truncated) ? new JsonLayout().indent(text) : Optional.empty();
  }

  /** The text with its JSON indented, or unchanged. */
  static String indented(String text) {
    return format(text, false)
        .map(spans -> spans.stream().map(Span::text).collect(Collectors.joining()))
        .orElse(text);
  }

  private static boolean isJson(String text, boolean truncated) {
    try (JsonParser json = FACTORY.createParser(text)) {
      JsonToken first = json.nextToken();
      return first != null && first.isStructStart() && json.skipChildren().nextToken() == null;
    } catch (JsonProcessingException e) {
      return truncated
          && e.getLocation() != null
          && e.getLocation().getCharOffset() >= text.length() - "false".length();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Optional<List<Span>> indent(String text) {
    Deque<Character> containers = new ArrayDeque<>();
    boolean expectsName = false;
    for (Matcher tokens = TOKEN.matcher(text); tokens.find(); ) {
      String token = tokens.group();
      switch (token) {
        case "{", "[" -> {
          containers.push(token.charAt(0));
          breakLine(token, 1, "");
        }
        case "}", "]" -> {
          containers.poll();
          breakLine("", -1, token);
        }
        case "," -> breakLine(token, 0, "");
        case ":" -> plain.append(": ");
        default -> add(expectsName ? "name" : token.startsWith("\"") ? "string" : "literal", token);
      }
      expectsName = "{,".contains(token) && Objects.equals(containers.peek(), '{');
      if (text.length() + indentChars > MAX_CHARS) {
        return Optional.empty();
      }
    }
    spans.add(new Span("", plain.toString()));
    return Optional.of(spans);
  }

  private void breakLine(String before, int change, String after) {
    depth = Math.max(0, depth + change);
    plain.append(before).append('\n').repeat("  ", depth).append(after);
    indentChars += 1 + 2 * depth;
  }

  private void add(String style, String token) {
    if (spans.size() >= MAX_SPANS) {
      plain.append(token);
      return;
    }
    spans.add(new Span("", plain.toString()));
    spans.add(new Span(style, token));
    plain.setLength(0);
  }
}
