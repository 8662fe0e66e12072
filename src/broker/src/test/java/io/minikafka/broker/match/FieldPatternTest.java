package io.minikafka.broker.match;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.re2j.Pattern;
import io.minikafka.broker.match.FieldPattern.Regex;
import io.minikafka.result.Result;
import io.minikafka.text.DisplayFormat;
import io.minikafka.text.JsonEscapes;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class FieldPatternTest {
  @Test
  void agreesWithStringContainsAtEveryAlignmentAndByteOrder() {
    Random random = new Random(1);
    // '@' and '`' differ only in the bit that distinguishes upper from lower case.
    String alphabet = "abAB@`\0\1";
    int found = 0;
    for (int round = 0; round < 5_000; round++) {
      String all = word(random, alphabet, 2 + random.nextInt(60));
      String pattern = word(random, alphabet, random.nextInt(5));
      boolean ignoreCase = random.nextBoolean();
      int from = random.nextInt(all.length());
      int to = from + random.nextInt(all.length() - from + 1);
      String field = all.substring(from, to);
      boolean expected =
          ignoreCase
              ? field.toLowerCase(Locale.ROOT).contains(pattern.toLowerCase(Locale.ROOT))
              : field.contains(pattern);
      ByteBuffer in =
          ByteBuffer.wrap(all.getBytes(StandardCharsets.ISO_8859_1))
              .order(round % 2 == 0 ? ByteOrder.BIG_ENDIAN : ByteOrder.LITTLE_ENDIAN);

      assertEquals(
          expected,
          text(pattern, false, ignoreCase).matches(in, from, to - from),
          pattern + " in " + field);
      found += expected ? 1 : 0;
    }
    assertTrue(found > 1_250 && found < 3_750, "found " + found);
  }

  private static String word(Random random, String alphabet, int length) {
    return random
        .ints(length, 0, alphabet.length())
        .mapToObj(i -> alphabet.substring(i, i + 1))
        .collect(Collectors.joining());
  }

  @Test
  void ignoresCaseBeyondAscii() {
    assertTrue(matches(text("zürich.", false, true), "in ZÜRICH."));
    assertFalse(matches(text("zürich.", false, true), "in ZÜRICH!"));
    assertFalse(matches(text("zürich", true, true), "in ZÜRICH"));
  }

  /**
   * The cases of ß, å and ⱥ differ in length, and the last letter lies outside of the first plane.
   */
  @Test
  void agreesWithRe2InEveryScriptHoweverTheTextIsEscaped() {
    Random random = new Random(2);
    int[] letters = "aAüÜßẞåÅ\u212bⱥȺрРσςΣ山/𐐨𐐀".codePoints().toArray();
    int found = 0;
    for (int round = 0; round < 1_500; round++) {
      String wanted = word(random, letters, 1 + random.nextInt(3));
      // Some of the text straddles the end of a matcher's chunk.
      String padding = "-".repeat(round % 3 == 0 ? 2_020 + random.nextInt(40) : 0);
      String shown = "[" + padding + word(random, letters, random.nextInt(30));
      String stored = escapeSome(random, shown);
      boolean ignoreCase = random.nextBoolean();
      String regex = (ignoreCase ? "(?i)" : "") + wanted;
      boolean expected = Pattern.compile(regex).matcher(shown).find();

      assertEquals(shown, JsonEscapes.unescape(stored));
      assertEquals(
          expected, matches(text(wanted, false, ignoreCase), stored), regex + " in " + stored);
      assertEquals(expected, matches(regex(regex), stored), regex + " in " + stored);
      assertTrue(matches(text(shown, true, false), stored), stored);
      found += expected ? 1 : 0;
    }
    assertTrue(found > 250 && found < 1_250, "found " + found);
  }

  private static String word(Random random, int[] letters, int length) {
    return new String(
        random.ints(length, 0, letters.length).map(i -> letters[i]).toArray(), 0, length);
  }

  private static String escapeSome(Random random, String text) {
    StringBuilder out = new StringBuilder();
    for (int c : text.codePoints().toArray()) {
      if (c == '[' || c == '-' || random.nextBoolean()) {
        out.appendCodePoint(c);
      } else if (c == '/') {
        out.append("\\/");
      } else {
        HexFormat hex = random.nextBoolean() ? HexFormat.of() : HexFormat.of().withUpperCase();
        for (char unit : Character.toChars(c)) {
          out.append("\\u").append(hex.toHexDigits(unit));
        }
      }
    }
    return out.toString();
  }

  @Test
  void escapesThatJsonNeedsOrThatAreIncompleteStay() {
    for (String escape :
        List.of("u0022", "u005c", "u001b", "u202e", "ud83d", "ude00", "u00f", "\\u00fc", "")) {
      String json = "[\"\\" + escape;
      assertEquals(json, JsonEscapes.unescape(json));
      assertTrue(matches(regex("^" + Pattern.quote(json) + "$"), json), json);
    }
  }

  @Test
  @Timeout(30)
  void regexTakesLinearTimeAndSeesLargeFieldsWhole() {
    assertFalse(matches(regex("(a+)+b"), "a".repeat(20_000)));
    assertTrue(matches(regex("^é+.end$"), "é".repeat(20_000) + "😀end"));
    String nearMisses = ("😀".repeat(899) + "-").repeat(9);
    assertTrue(matches(regex("😀".repeat(900) + "$"), nearMisses + "😀".repeat(900)));
  }

  @Test
  void invalidOrExplosiveRegexIsRefused() {
    for (String regex : List.of("(", "(?=a)", "[ab]{1,999}", "((a{1000}){1000}){1000}")) {
      assertInstanceOf(Result.Refused.class, Regex.compile("key", regex, false, false), regex);
    }
  }

  private static FieldMatcher regex(String regex) {
    return ((Result.Done<Regex>) Regex.compile("key", regex, false, false))
        .value()
        .matcher(DisplayFormat.AUTO, new TimeLimit(() -> 0));
  }

  private static FieldMatcher text(String text, boolean whole, boolean ignoreCase) {
    return new FieldPattern.Text(text, whole, ignoreCase)
        .matcher(DisplayFormat.AUTO, new TimeLimit(() -> 0));
  }

  private static boolean matches(FieldMatcher matcher, String field) {
    byte[] bytes = field.getBytes(UTF_8);
    return matcher.matches(ByteBuffer.wrap(bytes), 0, bytes.length);
  }
}
