package io.minikafka.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HexFormat;
import java.util.function.IntPredicate;

/**
 * Replaces the needless escapes in UTF-8 JSON by their characters. Python escapes everything beyond
 * ASCII, PHP the slash, and Go and Gson some punctuation. Quotes, backslashes, lone surrogates and
 * invisible characters stay escaped, so the result is equivalent JSON that is safe to print.
 *
 * <p>The JSON is not validated and may be truncated. Stateless.
 */
public final class JsonEscapes {
  private static final int UNICODE_ESCAPE_BYTES = 6;
  private static final int MAX_CHARACTER_BYTES = 4;
  private static final long EACH_BYTE = 0x0101010101010101L;
  private static final long LOW_BITS = 0x7f * EACH_BYTE;

  private JsonEscapes() {}

  /** Text that does not begin like JSON is returned unchanged. */
  public static String unescape(String text) {
    return new String(unescape(text.getBytes(UTF_8)), UTF_8);
  }

  /** Bytes that do not begin like JSON are returned unchanged. */
  public static byte[] unescape(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    if (!beginsLikeJson(in, 0, bytes.length) || !hasEscape(in, 0, bytes.length, _ -> true)) {
      return bytes;
    }
    ByteBuffer out = ByteBuffer.allocate(bytes.length);
    unescape(in, 0, bytes.length, out);
    byte[] unescaped = new byte[out.position()];
    out.get(0, unescaped);
    return unescaped;
  }

  /**
   * Copies as much of the range as fits. The output needs at least 4 free bytes to make progress.
   *
   * @return the position from which to continue
   */
  public static int unescape(ByteBuffer in, int from, int to, ByteBuffer out) {
    int at = from;
    while (true) {
      int plain = nextBackslash(in, at, Math.min(to, at + out.remaining())) - at;
      out.put(out.position(), in, at, plain).position(out.position() + plain);
      at += plain;
      if (at == to || out.remaining() < Math.min(MAX_CHARACTER_BYTES, to - at)) {
        return at;
      }
      int character = replacement(in, at, to);
      int length = escapeLength(in, at, to, character);
      if (character < 0) {
        out.put(out.position(), in, at, length).position(out.position() + length);
      } else {
        putUtf8(character, out);
      }
      at += length;
    }
  }

  /** Whether an object, array or string starts after any byte order mark and white space. */
  public static boolean beginsLikeJson(ByteBuffer in, int from, int to) {
    boolean marked =
        to - from > 3
            && in.get(from) == (byte) 0xef
            && in.get(from + 1) == (byte) 0xbb
            && in.get(from + 2) == (byte) 0xbf;
    for (int at = marked ? from + 3 : from; at < to; at++) {
      byte next = in.get(at);
      if (next != ' ' && next != '\n' && next != '\r' && next != '\t') {
        return next == '{' || next == '[' || next == '"';
      }
    }
    return false;
  }

  /** Whether an escape in the range would be replaced by one of these code points. */
  public static boolean hasEscape(ByteBuffer in, int from, int to, IntPredicate wanted) {
    for (int at = nextBackslash(in, from, to); at < to; ) {
      int character = replacement(in, at, to);
      if (character >= 0 && wanted.test(character)) {
        return true;
      }
      at = nextBackslash(in, at + escapeLength(in, at, to, character), to);
    }
    return false;
  }

  /** Returns {@code to} if there is none. Tests eight bytes at once. */
  private static int nextBackslash(ByteBuffer in, int from, int to) {
    int at = from;
    for (; at <= to - Long.BYTES; at += Long.BYTES) {
      long differences = in.getLong(at) ^ ('\\' * EACH_BYTE);
      // Sets the top bit of each byte that is zero.
      long found = ~(((differences & LOW_BITS) + LOW_BITS) | differences | LOW_BITS);
      if (found != 0) {
        long ordered = in.order() == ByteOrder.BIG_ENDIAN ? Long.reverseBytes(found) : found;
        return at + Long.numberOfTrailingZeros(ordered) / Byte.SIZE;
      }
    }
    while (at < to && in.get(at) != '\\') {
      at++;
    }
    return at;
  }

  /** The code point for the escape at this position; -1 if the escape stays. */
  private static int replacement(ByteBuffer in, int at, int to) {
    if (at + 1 < to && in.get(at + 1) == '/') {
      return '/';
    }
    int unit = codeUnit(in, at, to);
    if (unit < 0 || unit == '"' || unit == '\\' || Printable.needsEscape((char) unit)) {
      return -1;
    }
    if (!Character.isSurrogate((char) unit)) {
      return unit;
    }
    int low = codeUnit(in, at + UNICODE_ESCAPE_BYTES, to);
    return low >= 0 && Character.isSurrogatePair((char) unit, (char) low)
        ? Character.toCodePoint((char) unit, (char) low)
        : -1;
  }

  /** The value of the four-digit escape at this position; -1 if there is none. */
  private static int codeUnit(ByteBuffer in, int at, int to) {
    if (to - at < UNICODE_ESCAPE_BYTES || in.get(at) != '\\' || in.get(at + 1) != 'u') {
      return -1;
    }
    int unit = 0;
    for (int i = 2; i < UNICODE_ESCAPE_BYTES; i++) {
      byte digit = in.get(at + i);
      if (!HexFormat.isHexDigit(digit)) {
        return -1;
      }
      unit = unit << 4 | HexFormat.fromHexDigit(digit);
    }
    return unit;
  }

  /** Of an escape that stays, only the first two bytes could be mistaken for another one. */
  private static int escapeLength(ByteBuffer in, int at, int to, int replacement) {
    return replacement >= 0 && in.get(at + 1) == 'u'
        ? UNICODE_ESCAPE_BYTES * Character.charCount(replacement)
        : Math.min(2, to - at);
  }

  private static void putUtf8(int character, ByteBuffer out) {
    if (character < 0x80) {
      out.put((byte) character);
      return;
    }
    int following = character < 0x800 ? 1 : character < 0x10000 ? 2 : 3;
    out.put((byte) ((0xff80 >> following) | (character >> (6 * following))));
    for (int shift = 6 * (following - 1); shift >= 0; shift -= 6) {
      out.put((byte) (0x80 | ((character >> shift) & 0x3f)));
    }
  }
}
