package io.minikafka.record;

import io.minikafka.codec.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A zero-copy view of one encoded record, whose structure must already be validated. The view is
 * valid while the buffer's bytes stay unchanged.
 *
 * @param buffer a little-endian buffer
 * @param at the index of the entry
 */
public record RecordView(ByteBuffer buffer, int at) {
  public long offset() {
    return Entry.offset(buffer, at);
  }

  /** Returns the record's timestamp, in milliseconds since the epoch. */
  public long timestamp() {
    return Entry.timestamp(buffer, at);
  }

  /** Returns the size of the whole entry. */
  public int bytes() {
    return Entry.bytes(buffer, at);
  }

  /** Returns the key, or empty for a null key. A zero-length key is not null. */
  public Optional<Bytes> key() {
    int length = keyLength();
    return length < 0 ? Optional.empty() : Optional.of(slice(keyAt(), length));
  }

  /** Returns the key's length, or -1 for a null key. */
  public int keyBytes() {
    return keyLength();
  }

  /** Copies the key to the start of {@code into}. The key must not be null. */
  public void copyKey(byte[] into) {
    buffer.get(keyAt(), into, 0, keyLength());
  }

  /** Whether the value is null. */
  public boolean isTombstone() {
    return isAttributed() && (flags() & Entry.FLAG_NULL_VALUE) != 0;
  }

  /** Returns the value, or empty for a tombstone. */
  public Optional<Bytes> value() {
    if (isTombstone()) {
      return Optional.empty();
    }
    int from = keyAt() + Math.max(keyLength(), 0) + headersLength();
    return Optional.of(slice(from, at + bytes() - from));
  }

  /** Returns the headers in the order they were sent. Invalid UTF-8 in a key becomes U+FFFD. */
  @SuppressWarnings("MixedMutabilityReturnType") // Most records have none, and allocate nothing.
  public List<Header> headers() {
    if (headersLength() == 0) {
      return List.of();
    }
    int next = keyAt() + Math.max(keyLength(), 0);
    int count = buffer.getInt(next);
    next += 4;
    List<Header> headers = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      int keyLength = buffer.getInt(next);
      String key = new String(slice(next + 4, keyLength).toArray(), StandardCharsets.UTF_8);
      next += 4 + keyLength;
      int valueLength = buffer.getInt(next);
      next += 4;
      headers.add(
          new Header(
              key, valueLength < 0 ? Optional.empty() : Optional.of(slice(next, valueLength))));
      next += Math.max(valueLength, 0);
    }
    return headers;
  }

  /**
   * Returns the headers as stored: a count, then length-prefixed keys and values. The result is
   * empty if there are no headers.
   */
  public Bytes encodedHeaders() {
    return headersLength() == 0
        ? Bytes.EMPTY
        : slice(keyAt() + Math.max(keyLength(), 0), headersLength());
  }

  private boolean isAttributed() {
    return Entry.kind(Entry.kword(buffer, at)) == Entry.KIND_ATTRIBUTED;
  }

  private int flags() {
    return Entry.flags(Entry.kword(buffer, at));
  }

  private int keyLength() {
    return isAttributed() ? buffer.getInt(at + Attributed.KEY_LENGTH) : Entry.kword(buffer, at);
  }

  private int headersLength() {
    return isAttributed() ? buffer.getInt(at + Attributed.HEADERS_LENGTH) : 0;
  }

  private int keyAt() {
    return at + (isAttributed() ? Attributed.KEY : Entry.BODY);
  }

  private Bytes slice(int from, int length) {
    return Bytes.of(buffer.slice(from, length));
  }
}
