package io.minikafka.broker.match;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import io.minikafka.text.JsonEscapes;
import java.nio.ByteBuffer;

/** Matches a regular expression in linear time and constant memory. */
final class RegexMatcher implements FieldMatcher {
  private final Matcher matcher;
  private final boolean whole;
  private final boolean unescapesJson;
  private final TextWindow text;

  RegexMatcher(Pattern pattern, boolean whole, boolean unescapesJson, TimeLimit limit) {
    this.matcher = pattern.matcher("");
    this.whole = whole;
    this.unescapesJson = unescapesJson;
    this.text = new TextWindow(limit);
  }

  @Override
  public boolean matches(ByteBuffer in, int at, int length) {
    int end = at + length;
    try {
      text.open(in, at, end, unescapesJson && JsonEscapes.beginsLikeJson(in, at, end));
      matcher.reset(text);
      return whole ? matcher.matches() : matcher.find();
    } finally {
      text.release();
    }
  }
}
