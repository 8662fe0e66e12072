package io.minikafka.broker.fetch;

import io.minikafka.broker.api.BufferPool;
import io.minikafka.codec.Blob;
import io.minikafka.kafkabatch.BatchSpan;
import io.minikafka.record.Entry;
import io.minikafka.record.RecordCursor;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Counts the records of a fetch response for the metrics. Subtracting offsets is not enough,
 * because some offsets may have no record.
 */
public final class FetchedRecords {
  private FetchedRecords() {}

  /** Whether the entries have too few bytes to hold a record for each offset that they span. */
  static boolean isSparse(Blob entries, long offsets) {
    return offsets > entries.length() / Entry.BODY;
  }

  static long inKafkaBatches(Blob copy, long from, long to) {
    return BatchSpan.countRecords(content(copy), from, to);
  }

  static long inEntries(Blob copy, long from) {
    ByteBuffer in = content(copy).order(ByteOrder.LITTLE_ENDIAN);
    var cursor = new RecordCursor(in, 0, in.limit());
    long records = 0;
    while (cursor.next()) {
      if (Entry.kind(Entry.kword(in, cursor.position())) != Entry.KIND_GAP) {
        records += Math.max(0, cursor.nextOffset() - Math.max(from, cursor.offset()));
      }
    }
    return records;
  }

  /** Returns the bytes of a blob that a fetch has copied into memory. */
  public static ByteBuffer content(Blob copy) {
    return copy instanceof ExpandedRecords expanded
        ? expanded.content()
        : ((BufferPool.Loan) copy).buffer().limit(copy.length());
  }
}
