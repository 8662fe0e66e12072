package io.minikafka.record;

import java.nio.ByteBuffer;

/**
 * Binds entries to the marker before them: covers the length and checksum of each, in order, and
 * how many offsets they take; in a batch that was compacted also where offsets are missing. Not
 * cryptographic; together with the entries' own checksums it tells a batch whose parts do not
 * belong together.
 */
public final class EntriesHash {
  private EntriesHash() {}

  public static long start(int span) {
    return span;
  }

  /**
   * An entry whose offset follows the one before it.
   *
   * @param lengthAndCrc the u64 at byte 8 of the next entry
   */
  public static long add(long hash, long lengthAndCrc) {
    return Long.rotateLeft(hash ^ lengthAndCrc, 27) * 0x9E3779B97F4A7C15L;
  }

  /**
   * An entry of a batch that may have been compacted.
   *
   * @param markerFlags they say whether holes count
   * @param missing offsets between the entry before, or the base offset, and this one
   */
  public static long add(long hash, int markerFlags, long missing, long lengthAndCrc) {
    boolean counts = missing != 0 && (markerFlags & BatchMarker.FLAG_HOLES_BOUND) != 0;
    return add(counts ? add(hash, missing) : hash, lengthAndCrc);
  }

  public static int finish(long hash) {
    return (int) (hash ^ hash >>> 32);
  }

  /**
   * Whether the offsets of a batch that was compacted are those that its marker is bound to, if
   * that tells: the whole batch lies in the buffer, and its hash covers where offsets are missing.
   *
   * @param markerAt of a marker whose checksum holds
   */
  public static boolean holesHold(ByteBuffer in, int markerAt, int limit) {
    long end =
        (long) markerAt + BatchMarker.BYTES + in.getInt(markerAt + BatchMarker.ENTRIES_BYTES);
    boolean tells =
        (Entry.flags(Entry.kword(in, markerAt)) & BatchMarker.FLAG_HOLES_BOUND) != 0
            && end <= limit;
    return !tells || of(in, markerAt, (int) end) == in.getInt(markerAt + BatchMarker.ENTRIES_HASH);
  }

  /**
   * Of the entries behind a marker as they lie in a buffer, by the marker's span, base offset and
   * flags.
   *
   * @param limit where they end; what is no entry before it ends them, too
   */
  public static int of(ByteBuffer in, int markerAt, int limit) {
    int flags = Entry.flags(Entry.kword(in, markerAt));
    long hash = start(in.getInt(markerAt + BatchMarker.SPAN));
    long next = in.getLong(markerAt + BatchMarker.BASE_OFFSET);
    RecordCursor entries = new RecordCursor(in, markerAt + BatchMarker.BYTES, limit);
    while (entries.next()) {
      hash = add(hash, flags, entries.offset() - next, Entry.lengthAndCrc(in, entries.position()));
      next = entries.nextOffset();
    }
    return finish(hash);
  }
}
