package io.minikafka.broker.records;

import io.minikafka.codec.Bytes;
import io.minikafka.record.BatchCheck;
import io.minikafka.record.CheckedBatch;
import java.lang.foreign.Arena;
import java.util.Optional;

/**
 * A stored record as a new native batch. It lies off the heap, because it can be larger than the
 * free heap. Its arena must stay open until its append has ended.
 */
final class RecordCopy {
  private final BatchCheck batch;

  RecordCopy(RecordFields in, long timestamp, Arena arena) {
    batch = RawRecord.of(in, timestamp).toBatch(arena);
  }

  Optional<byte[]> key() {
    if (!(batch instanceof CheckedBatch checked)) {
      return Optional.empty();
    }
    var copy = new RecordFields();
    copy.setNative(checked.buffer(), checked.entriesAt());
    return Optional.ofNullable(copy.slice(copy.keyAt, copy.keyLength))
        .map(bytes -> Bytes.of(bytes).toArray());
  }

  int bytes() {
    return batch instanceof CheckedBatch checked ? checked.bytes() : 0;
  }

  BatchCheck batch() {
    return batch;
  }
}
