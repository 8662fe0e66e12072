package io.minikafka.record;

import java.nio.ByteBuffer;

/**
 * The hash that ties a batch's entries, such as its records, to its batch header. It covers the
 * batch's span (its number of offsets), and each entry's length and checksum, in order. In a
 * compacted batch it also covers the holes, which are the missing offsets.
 *
 * <p>The hash is not cryptographic. With the entries' own checksums, it detects a mix of parts from
 * different batches.
 */
public final class EntriesHash {
  private EntriesHash() {}

  /** Returns the initial state. Call {@code add} for each entry, and then {@link #finish}. */
  public static long start(int span) {
    return span;
  }

  /**
   * Adds an entry that has no hole before it.
   *
   * @param lengthAndCrc the entry's length and checksum, read as one u64 at byte 8
   */
  public static long add(long hash, long lengthAndCrc) {
    return Long.rotateLeft(hash ^ lengthAndCrc, 27) * 0x9E3779B97F4A7C15L;
  }

  /**
   * Adds an entry of a batch that may have been compacted.
   *
   * @param markerFlags the batch header's flags, which determine whether holes are hashed
   * @param missing the number of offsets missing directly before this entry in its batch
   */
  public static long add(long hash, int markerFlags, long missing, long lengthAndCrc) {
    boolean counts = missing != 0 && (markerFlags & BatchMarker.FLAG_HOLES_BOUND) != 0;
    return add(counts ? add(hash, missing) : hash, lengthAndCrc);
  }

  /** Folds the state into the 32 bits that the batch header stores. */
  public static int finish(long hash) {
    return (int) (hash ^ hash >>> 32);
  }

  /**
   * Returns whether a compacted batch's offsets match the hash in its header. Also returns true if
   * the check is impossible, because the batch extends beyond {@code limit} or its hash does not
   * cover holes.
   *
   * @param markerAt the index of a batch header with a valid checksum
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
   * Hashes the entries after a batch header, using the header's span, base offset and flags.
   *
   * @param limit the index after the entries; hashing stops earlier at a malformed entry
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
