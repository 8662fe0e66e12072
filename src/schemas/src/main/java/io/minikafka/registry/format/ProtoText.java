package io.minikafka.registry.format;

import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ProtoParser;

/** Parses Protobuf source with Wire's parser, which Confluent's registry uses too. */
final class ProtoText {
  /** Wire compares each top-level declaration with all earlier ones. */
  private static final int MAX_DECLARATIONS = 2_000;

  private ProtoText() {}

  static ProtoFileElement parse(String text) {
    try {
      return ProtoParser.Companion.parse(Location.get("schema"), prepare(text));
    } catch (IllegalStateException e) {
      throw new IllegalArgumentException(
          String.valueOf(e.getMessage())
              .replaceFirst(
                  "^Syntax error in schema:(\\d+):(\\d+)", "syntax error at line $1, column $2"),
          e);
    }
  }

  /**
   * Checks the depth, which Wire does not, and blanks the comments, which it joins in quadratic
   * time.
   */
  private static String prepare(String text) {
    char[] chars = text.toCharArray();
    int depth = 0;
    int declarations = 0;
    int at = 0;
    while (at < chars.length) {
      int end = at + 1;
      switch (chars[at]) {
        case '{', '[', '<' -> Limits.checkDepth(++depth, Limits.PROTO_DEPTH);
        case '}', ']', '>' -> declarations += --depth == 0 ? 1 : 0;
        case '"', '\'' -> {
          while (end < chars.length && chars[end] != chars[at]) {
            end += chars[end] == '\\' ? 2 : 1;
          }
          end++;
        }
        case '/' -> end = blankComment(text, at, chars);
        default -> {}
      }
      at = end;
    }
    Limits.require(
        declarations <= MAX_DECLARATIONS,
        "it has more than %s top-level declarations",
        MAX_DECLARATIONS);
    return new String(chars);
  }

  /** Returns where the comment ends. */
  private static int blankComment(String text, int start, char[] chars) {
    int end;
    if (text.startsWith("//", start)) {
      int newline = text.indexOf('\n', start);
      end = newline < 0 ? text.length() : newline;
    } else if (text.startsWith("/*", start)) {
      int close = text.indexOf("*/", start + 2);
      Limits.require(close >= 0, "a comment is not closed");
      end = close + 2;
    } else {
      return start + 1;
    }
    for (int i = start; i < end; i++) {
      chars[i] = chars[i] == '\n' ? '\n' : ' ';
    }
    return end;
  }

  static String quote(String text) {
    var out = new StringBuilder("\"");
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      int escape = "\7\b\f\n\r\t\13\\'\"".indexOf(c);
      if (escape >= 0) {
        out.append('\\').append("abfnrtv\\'\"".charAt(escape));
      } else if (c < ' ') {
        out.append("\\%03o".formatted((int) c));
      } else {
        out.append(c);
      }
    }
    return out.append('"').toString();
  }
}
