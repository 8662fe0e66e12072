package io.minikafka.broker.wire;

import io.minikafka.broker.api.BufferPool;
import io.minikafka.codec.Blob;
import io.minikafka.kafkabatch.KafkaBatch;
import io.minikafka.record.BatchMarker;
import io.minikafka.record.CorruptEntryException;
import io.minikafka.record.Crc32c;
import io.minikafka.record.EntriesHash;
import io.minikafka.record.Entry;
import io.minikafka.record.RecordCursor;
import io.minikafka.record.RecordView;
import io.minikafka.record.V0Entries;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Turns entries of a log into what version 0 knows, in the memory they were copied to: what is left
 * out makes room, and a converted record is never longer than it was.
 *
 * <p>What changes gets a new checksum, and a version 0 client sees no markers: nobody behind this
 * can tell damaged bytes any more. So everything is checked here, as a client of version 1 would.
 */
final class V0Conversion {
  private static final ByteBuffer NO_SCRATCH = ByteBuffer.allocate(0);

  private final Crc32c checksum = new Crc32c();
  private final ByteBuffer bytes;
  private final int limit;
  private final long partitionHash;
  private final long fromOffset;

  /** Where the next entry begins; -1 before the first. */
  private long nextOffset = -1;

  /** Offsets may skip: in a compacted batch, and as long as no marker says which kind it is. */
  private boolean maySkip = true;

  /** A copy of the one entry that is being converted, which may overlap with where it goes. */
  private ByteBuffer scratch = NO_SCRATCH;

  private V0Conversion(ByteBuffer bytes, int limit, long partitionHash, long fromOffset) {
    this.bytes = bytes;
    this.limit = limit;
    this.partitionHash = partitionHash;
    this.fromOffset = fromOffset;
  }

  /**
   * @param entries whole entries; released by this
   * @param partitionHash of the partition whose log they are of
   * @param fromOffset records below it are left out
   * @return plain records, maybe none; up to the first entry that is corrupt
   * @throws CorruptEntryException if there is no record before one that is corrupt
   */
  static BufferPool.Loan convert(Blob entries, long partitionHash, long fromOffset, BufferPool pool)
      throws IOException {
    return pool.copy(
        entries, in -> new V0Conversion(in, in.limit(), partitionHash, fromOffset).convert());
  }

  /** Bytes that came out. */
  private int convert() {
    int out = 0;
    int runAt = 0;
    RecordCursor cursor = new RecordCursor(bytes, 0, limit);
    try {
      while (cursor.next()) {
        int at = cursor.position();
        String objection = objection(at);
        if (!objection.isEmpty()) {
          throw new CorruptEntryException(Math.max(nextOffset, fromOffset), objection);
        }
        boolean wanted = nextOffset > fromOffset && cursor.type() == RecordCursor.EntryType.RECORD;
        if (!wanted || Entry.kword(bytes, at) < 0) {
          out = move(runAt, at, out);
          runAt = cursor.end();
          out = wanted ? convertOne(at, runAt, out) : out;
        }
      }
      if (cursor.problem() != Entry.Problem.NONE) {
        throw new CorruptEntryException(Math.max(nextOffset, fromOffset), cursor.problem().text());
      }
    } catch (CorruptEntryException e) {
      // The records before it are served; the next fetch starts at the entry and fails.
      if (out == 0 && runAt == cursor.position()) {
        throw e;
      }
    }
    return move(runAt, cursor.position(), out);
  }

  /** What speaks against the entry; empty if nothing does. Moves on over it. */
  private String objection(int at) {

    long offset = Entry.offset(bytes, at);
    int span = Entry.span(bytes, at);
    if (offset < 0 || offset + span < 0) {
      return "invalid offset " + offset;
    }
    if (nextOffset >= 0 && (maySkip ? offset < nextOffset : offset != nextOffset)) {
      return "unexpected entry offset " + offset;
    }
    if (KafkaBatch.isEntry(bytes, at)) {
      // An intact one has been expanded by now.
      return "corrupt Kafka batch";
    }
    // One that nobody gets must not be in the way of those behind it.
    if (offset + span <= fromOffset && span > 0) {
      nextOffset = offset + span;
      return "";
    }
    if (!Entry.checksumHolds(bytes, at, checksum)) {
      return "checksum mismatch";
    }
    if (span == 0) {
      String ofMarker = objectionToMarker(at);
      if (!ofMarker.isEmpty()) {
        return ofMarker;
      }
    }
    nextOffset = offset + span;
    return "";
  }

  private String objectionToMarker(int at) {
    switch (BatchMarker.check(bytes, at, limit)) {
      case BAD -> {
        return "batch header has an invalid magic number";
      }
      case UNKNOWN_VERSION -> maySkip = true;
      case GOOD -> {
        BatchMarker marker = BatchMarker.read(bytes, at);
        if (marker.partitionHash() != partitionHash) {
          return "the batch belongs to another partition";
        }
        if (marker.baseOffset() != marker.offset()) {
          return "unexpected batch base offset " + marker.baseOffset();
        }
        if (!EntriesHash.holesHold(bytes, at, limit)) {
          return "batch offsets do not match the batch hash";
        }
        maySkip = marker.isCompacted();
      }
    }
    return "";
  }

  private int move(int from, int to, int out) {
    if (from != out && from < to) {
      bytes.put(out, bytes, from, to - from);
    }
    return out + to - from;
  }

  private int convertOne(int from, int to, int out) {
    if (scratch.capacity() < to - from) {
      scratch = ByteBuffer.allocate(to - from).order(ByteOrder.LITTLE_ENDIAN);
    }
    scratch.put(0, bytes, from, to - from);
    ByteBuffer target = bytes.duplicate().order(ByteOrder.LITTLE_ENDIAN).limit(to).position(out);
    V0Entries.convert(new RecordView(scratch, 0), target);
    return target.position();
  }
}
