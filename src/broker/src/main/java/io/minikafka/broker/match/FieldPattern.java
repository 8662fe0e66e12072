package io.minikafka.broker.match;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.minikafka.codec.Bytes;
import io.minikafka.group.consumer.TopicRegex;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.text.DisplayFormat;
import java.util.HexFormat;

/** What a search looks for in a key, value or header. Immutable. */
public sealed interface FieldPattern {
  /** A matcher that sees a field as it is shown in this format. */
  FieldMatcher matcher(DisplayFormat format, TimeLimit limit);

  /** Meant for the stored bytes even if they can be decoded. */
  record Data(Bytes bytes, boolean whole) implements FieldPattern {
    @Override
    public FieldMatcher matcher(DisplayFormat format, TimeLimit limit) {
      return new BytesMatcher(bytes.toArray(), whole);
    }
  }

  record Text(String text, boolean whole, boolean ignoreCase) implements FieldPattern {
    @Override
    public FieldMatcher matcher(DisplayFormat format, TimeLimit limit) {
      if (format == DisplayFormat.HEX) {
        String digits = text.replaceAll("^\\s*0[xX]|[\\s:]", "");
        if (digits.length() % 2 == 0 && digits.chars().allMatch(HexFormat::isHexDigit)) {
          return new BytesMatcher(HexFormat.of().parseHex(digits), whole);
        }
      }
      FieldMatcher stored =
          ignoreCase
              ? new CaselessMatcher(text, whole)
              : new BytesMatcher(text.getBytes(UTF_8), whole);
      return format.unescapesJson() ? new UnescapingMatcher(stored, text, whole) : stored;
    }
  }

  record Regex(Pattern pattern, boolean whole) implements FieldPattern {
    /** The time for each byte grows with the size of the compiled expression. */
    static final int MAX_PROGRAM_SIZE = 1_000;

    /**
     * @param field names the condition in an error
     */
    public static Result<Regex> compile(
        String field, String regex, boolean whole, boolean ignoreCase) {
      try {
        Pattern pattern = TopicRegex.compile(regex, ignoreCase ? Pattern.CASE_INSENSITIVE : 0);
        if (pattern.programSize() > MAX_PROGRAM_SIZE) {
          throw new PatternSyntaxException("too large with its repetitions expanded");
        }
        return Result.done(new Regex(pattern, whole));
      } catch (PatternSyntaxException | StackOverflowError e) {
        String problem =
            e instanceof PatternSyntaxException syntax
                ? syntax.getDescription()
                : "nested too deeply";
        return Result.refused(
            Refusal.invalid(
                field, "%s is not a valid RE2 regular expression: %s".formatted(field, problem)));
      }
    }

    @Override
    public FieldMatcher matcher(DisplayFormat format, TimeLimit limit) {
      boolean seeksEscapes = pattern.pattern().matches("(?s).*\\\\\\\\[u/].*");
      return new RegexMatcher(pattern, whole, format.unescapesJson() && !seeksEscapes, limit);
    }
  }
}
