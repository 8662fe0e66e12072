package io.minikafka.frontend.nativeprotocol;

import io.minikafka.broker.api.BufferPool;
import io.minikafka.codec.Blob;
import io.minikafka.record.BatchMarker;
import io.minikafka.record.EntriesHash;
import io.minikafka.record.Entry;
import io.minikafka.record.RecordCursor;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Removes gap entries for a client that cannot read them; that client sees offsets skip. If a batch
 * ended with a gap, its header is rewritten to match the remaining entries. Stateless.
 */
final class GapRemoval {
  private GapRemoval() {}

  /**
   * @param entries whole entries; this method releases them
   * @return the remaining entries, possibly none; bytes that are not valid entries are unchanged
   */
  static BufferPool.Loan copy(Blob entries, BufferPool pool) throws IOException {
    return pool.copy(entries, in -> remove(in, in.limit()));
  }

  /**
   * Removes the gaps in place.
   *
   * @return the number of bytes that remain
   */
  private static int remove(ByteBuffer in, int limit) {
    int out = 0;
    int markerAt = 0;
    boolean isGood = false;
    int batchEnd = 0;
    RecordCursor cursor = new RecordCursor(in, 0, limit);
    while (cursor.next()) {
      int at = cursor.position();
      int bytes = cursor.end() - at;
      // Not cursor.type(): an unknown kind is passed on, and the client reports it.
      if (Entry.kind(Entry.kword(in, at)) == Entry.KIND_GAP) {
        // Recomputing the checksum of a corrupt batch header would hide the corruption.
        if (isGood && at < batchEnd) {
          fit(in, markerAt, out);
          // A batch header without entries would not move the client forward.
          out = out == markerAt + BatchMarker.BYTES ? markerAt : out;
        }
      } else {
        if (BatchMarker.isMarker(in, at)) {
          isGood = Entry.checksumHolds(in, at) && EntriesHash.holesHold(in, at, limit);
          markerAt = out;
          batchEnd = at + bytes + Math.max(0, in.getInt(at + BatchMarker.ENTRIES_BYTES));
        }
        in.put(out, in, at, bytes);
        out += bytes;
      }
    }
    int at = cursor.position();
    in.put(out, in, at, limit - at);
    return out + limit - at;
  }

  private static void fit(ByteBuffer in, int markerAt, int to) {
    in.putInt(markerAt + BatchMarker.ENTRIES_BYTES, to - markerAt - BatchMarker.BYTES);
    in.putInt(markerAt + BatchMarker.ENTRIES_HASH, EntriesHash.of(in, markerAt, to));
    Entry.stampChecksum(in, markerAt);
  }
}
