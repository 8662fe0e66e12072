package io.minikafka.frontend.nativeprotocol;

import io.minikafka.broker.api.BufferPool;
import io.minikafka.broker.fetch.EntryVerifier;
import io.minikafka.codec.Blob;
import io.minikafka.kafkabatch.KafkaBatch;
import io.minikafka.record.CorruptEntryException;
import io.minikafka.record.Entry;
import io.minikafka.record.RecordCursor;
import io.minikafka.record.RecordView;
import io.minikafka.record.V0Entries;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Converts a copy of log entries to the version 0 format, in place. This is possible because
 * omitted entries free space and a converted record never grows.
 *
 * <p>Changed records get a new checksum, and a version 0 client sees no batch headers, so
 * corruption cannot be detected after the conversion. This class therefore verifies everything that
 * a version 1 client would.
 */
final class V0Conversion {
  private static final ByteBuffer NO_SCRATCH = ByteBuffer.allocate(0);

  private final ByteBuffer bytes;
  private final int limit;
  private final EntryVerifier verifier;
  private final long fromOffset;

  /** A copy of the entry being converted, because its source and destination may overlap. */
  private ByteBuffer scratch = NO_SCRATCH;

  private V0Conversion(ByteBuffer bytes, int limit, long partitionHash, long fromOffset) {
    this.bytes = bytes;
    this.limit = limit;
    this.verifier = new EntryVerifier(bytes, partitionHash, fromOffset);
    this.fromOffset = fromOffset;
  }

  /**
   * @param entries whole entries; this method releases them
   * @param partitionHash the hash of the partition that the entries belong to
   * @param fromOffset records below this offset are omitted
   * @return plain records up to the first corrupt entry, possibly none
   * @throws CorruptEntryException if no record precedes the first corrupt entry
   */
  static BufferPool.Loan convert(Blob entries, long partitionHash, long fromOffset, BufferPool pool)
      throws IOException {
    return pool.copy(
        entries, in -> new V0Conversion(in, in.limit(), partitionHash, fromOffset).convert());
  }

  /** Returns the number of bytes written. */
  private int convert() {
    int out = 0;
    int runAt = 0;
    RecordCursor cursor = new RecordCursor(bytes, 0, limit);
    try {
      while (verifier.next(cursor)) {
        int at = cursor.position();
        if (KafkaBatch.isEntry(bytes, at)) {
          // An intact Kafka batch would already have been expanded.
          throw new CorruptEntryException(
              Math.max(cursor.offset(), fromOffset), "corrupt Kafka batch");
        }
        boolean wanted =
            cursor.nextOffset() > fromOffset && cursor.type() == RecordCursor.EntryType.RECORD;
        if (!wanted || Entry.kword(bytes, at) < 0) {
          out = move(runAt, at, out);
          runAt = cursor.end();
          out = wanted ? convertOne(at, runAt, out) : out;
        }
      }
    } catch (CorruptEntryException e) {
      // The records before it are served; the next fetch starts at the entry and fails.
      if (out == 0 && runAt == cursor.position()) {
        throw e;
      }
    }
    return move(runAt, cursor.position(), out);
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
