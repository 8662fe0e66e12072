package io.minikafka.record;

import java.nio.ByteBuffer;

/**
 * Accesses the entry at index {@code at} of a little-endian buffer. An entry is a checksummed unit
 * of the log, such as a record or a batch header. Batches, segments and fetched data are all
 * sequences of entries.
 *
 * <pre>{@code
 *  0 u64 offset     outside the checksum, so the broker can assign it in place
 *  8 u32 length     size of the payload
 * 12 u32 crc32c     covers the payload
 * 16 i64 timestamp  milliseconds since the epoch; the payload starts here
 * 24 i32 kword      key length, -1 for a null key, or a kind and flags
 * 28 key, value
 * }</pre>
 *
 * <p>An entry with a kword (kind word) of -1 or more is a plain record. An entry with a lower kword
 * is an extension entry, whose kind determines its body. Examples are a batch header, an attributed
 * record (one with headers or a null value), and a gap (a placeholder for removed offsets).
 *
 * <p>The accessors do not check bounds, so call {@link #problem} first on untrusted bytes. This
 * class is stateless.
 */
public final class Entry {
  /** Bytes before the payload. */
  public static final int HEADER_BYTES = 16;

  /** The size of a plain record, excluding key and value. */
  public static final int PLAIN_OVERHEAD_BYTES = 28;

  public static final int MAX_PAYLOAD_BYTES = 16 << 20;

  public static final int OFFSET = 0;
  public static final int LENGTH = 8;
  public static final int CRC = 12;
  public static final int TIMESTAMP = 16;
  public static final int KWORD = 24;
  public static final int BODY = 28;

  /** The kword of a plain record with a null key. */
  public static final int NULL_KEY = -1;

  public static final int KIND_MARKER = 0;
  public static final int KIND_ATTRIBUTED = 1;
  public static final int KIND_COMPRESSED = 2;
  public static final int KIND_KAFKA_BATCH = 3;
  public static final int KIND_GAP = 4;

  /** The result of {@link #kind} for a plain record. */
  public static final int PLAIN = -1;

  /** Flag of an attributed record: the value is null (a tombstone). */
  public static final int FLAG_NULL_VALUE = 1;

  /** Flag of an attributed record: it has headers. */
  public static final int FLAG_HEADERS = 2;

  /** Flag of a gap: a repair discarded corrupt records there. */
  public static final int FLAG_LOST = 1;

  private Entry() {}

  public static long offset(ByteBuffer in, int at) {
    return in.getLong(at + OFFSET);
  }

  /** Returns the stored payload size, which can be any value before validation. */
  public static int payloadBytes(ByteBuffer in, int at) {
    return in.getInt(at + LENGTH);
  }

  /** Returns the size of the whole entry. */
  public static int bytes(ByteBuffer in, int at) {
    return HEADER_BYTES + in.getInt(at + LENGTH);
  }

  public static int crc(ByteBuffer in, int at) {
    return in.getInt(at + CRC);
  }

  public static long timestamp(ByteBuffer in, int at) {
    return in.getLong(at + TIMESTAMP);
  }

  public static int kword(ByteBuffer in, int at) {
    return in.getInt(at + KWORD);
  }

  /** Returns the length and checksum as one word, for {@link EntriesHash}. */
  static long lengthAndCrc(ByteBuffer in, int at) {
    return in.getLong(at + LENGTH);
  }

  /** Returns the kword of an extension entry. */
  public static int kwordOf(int kind, int flags) {
    return 1 << 31 | kind << 24 | flags;
  }

  /**
   * Returns {@link #PLAIN}, or the kind of an extension entry, from 0 to 127. The format never uses
   * kind 127, because its kword with all flags set would equal {@link #NULL_KEY}.
   */
  public static int kind(int kword) {
    return kword >= NULL_KEY ? PLAIN : kword >>> 24 & 0x7f;
  }

  /** Returns the flags of an extension entry. */
  public static int flags(int kword) {
    return kword & 0xff_ffff;
  }

  /**
   * Returns the entry's span, which is the number of offsets that it occupies. Kinds 2 and above,
   * even unknown ones, store the span at byte 28. A batch header's span is 0. Any other entry is
   * corrupt if its span is below 1.
   */
  public static int span(ByteBuffer in, int at) {
    int kind = kind(kword(in, at));
    return switch (kind) {
      case PLAIN, KIND_ATTRIBUTED -> 1;
      case KIND_MARKER -> 0;
      default -> in.getInt(at + BODY);
    };
  }

  /** Returns the minimum payload size of an entry kind. */
  public static int leastPayloadBytes(int kind) {
    return switch (kind) {
      case PLAIN -> 12;
      case KIND_MARKER -> BatchMarker.PAYLOAD_BYTES;
      case KIND_ATTRIBUTED -> 20;
      default -> 16;
    };
  }

  /**
   * Returns whether the payload matches the stored checksum. The buffer must contain the whole
   * entry.
   */
  public static boolean checksumHolds(ByteBuffer in, int at) {
    return checksumHolds(in, at, new Crc32c());
  }

  /** Verifies the checksum with a reusable {@link Crc32c}. */
  public static boolean checksumHolds(ByteBuffer in, int at, Crc32c checksum) {
    return checksum.over(in, at + HEADER_BYTES, payloadBytes(in, at)) == crc(in, at);
  }

  /** Computes the checksum of the payload and stores it in the entry. */
  public static void stampChecksum(ByteBuffer out, int at) {
    stampChecksum(out, at, new Crc32c());
  }

  /** Computes and stores the checksum with a reusable {@link Crc32c}. */
  public static void stampChecksum(ByteBuffer out, int at, Crc32c checksum) {
    out.putInt(at + CRC, checksum.over(out, at + HEADER_BYTES, payloadBytes(out, at)));
  }

  /**
   * Validates the lengths, kind and span of an entry that must end by {@code limit}. Does not check
   * its offset or checksum.
   *
   * @return the defect, or {@link Problem#NONE}
   */
  public static Problem problem(ByteBuffer in, int at, int limit) {
    if (limit - at < HEADER_BYTES + 12) {
      return Problem.SHORT;
    }
    int payload = payloadBytes(in, at);
    if (payload < 12 || payload > MAX_PAYLOAD_BYTES) {
      return Problem.LENGTH;
    }
    if (payload > limit - at - HEADER_BYTES) {
      return Problem.SHORT;
    }
    int kword = kword(in, at);
    int kind = kind(kword);
    if (payload < leastPayloadBytes(kind)) {
      return Problem.LENGTH;
    }
    return switch (kind) {
      case PLAIN -> kword > payload - 12 ? Problem.KEY_LENGTH : Problem.NONE;
      case KIND_MARKER -> payload == BatchMarker.PAYLOAD_BYTES ? Problem.NONE : Problem.LENGTH;
      case KIND_ATTRIBUTED -> Attributed.problem(in, at);
      default -> in.getInt(at + BODY) < 1 ? Problem.SPAN : Problem.NONE;
    };
  }

  /** A defect in the structure of an entry. */
  public enum Problem {
    NONE("nothing"),
    SHORT("an entry goes beyond the end of the data"),
    LENGTH("a payload length is invalid for its kind or above 16 MiB"),
    KEY_LENGTH("a key is longer than the payload that holds it"),
    ATTRIBUTES("an attributed record's flags, headers and lengths do not agree"),
    SPAN("a span is outside 1 … 2^31-1");

    private final String text;

    Problem(String text) {
      this.text = text;
    }

    public String text() {
      return text;
    }
  }
}
