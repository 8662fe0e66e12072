package io.minikafka.broker.match;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.text.JsonEscapes;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;

/**
 * The characters of a UTF-8 field of any size, decoded a few thousand at a time. It suits a reader
 * that moves forward: an index before the window decodes the field again. Invalid UTF-8 counts as
 * U+FFFD. Reading throws {@link NoResultException} after the time limit.
 */
final class TextWindow implements CharSequence {
  private static final ByteBuffer NO_FIELD = ByteBuffer.allocate(0);
  private static final int CHUNK_BYTES = 2 << 10;

  /** RE2 looks ahead for the literal prefix of a pattern, and then returns to its start. */
  private static final int KEPT_CHARS = 2 * FieldPattern.Regex.MAX_PROGRAM_SIZE;

  private final TimeLimit limit;
  private final ByteBuffer bytes = ByteBuffer.allocate(CHUNK_BYTES);
  private final char[] window = new char[KEPT_CHARS + CHUNK_BYTES];
  private final CharBuffer chars = CharBuffer.wrap(window);
  private final CharsetDecoder decoder =
      UTF_8.newDecoder().onMalformedInput(CodingErrorAction.REPLACE);

  private ByteBuffer in = NO_FIELD;
  private int from;
  private int to;
  private boolean unescape;
  private int length;
  private int nextByte;

  // The indexes of the characters in the window.
  private int start;
  private int end;

  TextWindow(TimeLimit limit) {
    this.limit = limit;
  }

  /** Moves to another field, and decodes it once to learn its length. */
  void open(ByteBuffer in, int from, int to, boolean unescape) {
    this.in = in;
    this.from = from;
    this.to = to;
    this.unescape = unescape;
    rewind();
    while (nextByte < to) {
      advance();
    }
    length = end;
  }

  /** Drops the reference to the field, which can be a large array. */
  void release() {
    in = NO_FIELD;
  }

  private void rewind() {
    nextByte = from;
    start = 0;
    end = 0;
    bytes.clear();
    chars.clear();
    decoder.reset();
  }

  private void advance() {
    limit.check();
    if (end - start > KEPT_CHARS) {
      chars.flip().position(end - start - KEPT_CHARS).compact();
      start = end - KEPT_CHARS;
    }
    if (unescape) {
      nextByte = JsonEscapes.unescape(in, nextByte, to, bytes);
    } else {
      int count = Math.min(bytes.remaining(), to - nextByte);
      bytes.put(bytes.position(), in, nextByte, count).position(bytes.position() + count);
      nextByte += count;
    }
    decoder.decode(bytes.flip(), chars, nextByte == to);
    bytes.compact();
    end = start + chars.position();
  }

  @Override
  public int length() {
    return length;
  }

  @Override
  public char charAt(int index) {
    if (index < start) {
      rewind();
    }
    while (index >= end && nextByte < to) {
      advance();
    }
    return window[index - start];
  }

  @Override
  public CharSequence subSequence(int first, int last) {
    return new StringBuilder().append(this, first, last);
  }

  @Override
  public String toString() {
    return subSequence(0, length).toString();
  }
}
