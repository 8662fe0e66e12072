package io.minikafka.broker.match;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.text.JsonEscapes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.IntPredicate;

/**
 * Finds text in JSON as it is shown, with its escapes replaced. It searches the stored bytes first,
 * and unescapes a field only if that could change the result.
 */
final class UnescapingMatcher implements FieldMatcher {
  private static final int CHUNK_BYTES = 2 << 10;

  private final FieldMatcher stored;
  private final boolean whole;
  private final boolean seeksEscapes;
  private final IntPredicate isInText;

  /** The longest match: another case of a letter can be longer. */
  private final int overlapBytes;

  private ByteBuffer chunk = ByteBuffer.allocate(0);

  /**
   * @param stored finds {@code text}
   */
  UnescapingMatcher(FieldMatcher stored, String text, boolean whole) {
    this.stored = stored;
    this.whole = whole;
    this.seeksEscapes = text.contains("\\");
    int[] letters = text.codePoints().map(CaselessMatcher::fold).distinct().sorted().toArray();
    this.isInText = c -> Arrays.binarySearch(letters, CaselessMatcher.fold(c)) >= 0;
    this.overlapBytes = 2 * text.getBytes(UTF_8).length;
  }

  @Override
  public boolean matches(ByteBuffer in, int at, int length) {
    int end = at + length;
    boolean found = stored.matches(in, at, length);
    if ((found && seeksEscapes) || !JsonEscapes.beginsLikeJson(in, at, end)) {
      return found;
    }
    // A match in the stored bytes may consist of the digits of an escape.
    return JsonEscapes.hasEscape(in, at, end, found ? _ -> true : isInText)
        ? matchesUnescaped(in, at, end)
        : found;
  }

  private boolean matchesUnescaped(ByteBuffer in, int from, int to) {
    if (chunk.capacity() == 0) {
      chunk = ByteBuffer.allocate(overlapBytes + CHUNK_BYTES);
    }
    chunk.clear();
    int at = JsonEscapes.unescape(in, from, to, chunk);
    if (whole && at < to) {
      return false;
    }
    while (!stored.matches(chunk, 0, chunk.position())) {
      if (at == to) {
        return false;
      }
      chunk.flip().position(chunk.limit() - overlapBytes).compact();
      at = JsonEscapes.unescape(in, at, to, chunk);
    }
    return true;
  }
}
