package io.minikafka.kafkabatch;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.codec.Blob;
import io.minikafka.codec.Bytes;
import io.minikafka.partition.CommittedRead;
import io.minikafka.partition.Partition;
import io.minikafka.partition.ReadResult;
import io.minikafka.record.CheckedBatch;
import io.minikafka.record.RecordCursor;
import io.minikafka.record.RecordView;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** Writes and reads transactional records as "key=value". */
public final class TransactionalBatches {
  private TransactionalBatches() {}

  public static CheckedBatch batch(long producer, int epoch, int sequence, String... records) {
    SimpleRecord[] all =
        Stream.of(records)
            .map(text -> text.split("=", 2))
            .map(parts -> new SimpleRecord(1, parts[0].getBytes(UTF_8), parts[1].getBytes(UTF_8)))
            .toArray(SimpleRecord[]::new);
    return batch(producer, epoch, sequence, all);
  }

  public static CheckedBatch batch(long producer, int epoch, int sequence, SimpleRecord... all) {
    try {
      return KafkaBatches.validate(
          MemoryRecords.withTransactionalRecords(
                  Compression.NONE, producer, (short) epoch, sequence, all)
              .buffer(),
          KafkaBatches.ANY_TIMESTAMP,
          1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** All committed records, in small reads. */
  public static List<String> committed(Partition partition) throws IOException {
    List<String> records = new ArrayList<>();
    long offset = partition.snapshot().start();
    while (true) {
      CommittedRead read = partition.readCommitted(offset, 2000, true, true).orElseThrow();
      if (!(read.result() instanceof ReadResult.Entries(Blob stored, long next))) {
        throw new IOException(read.result().toString());
      }
      ByteBuffer in = ByteBuffer.allocate(stored.length()).order(ByteOrder.LITTLE_ENDIAN);
      stored.copyTo(in);
      stored.release();
      if (next == offset) {
        return records;
      }
      try (OutputBuffer out = new OutputBuffer(2000)) {
        BatchExpansion.expand(in.flip(), offset, Integer.MAX_VALUE, true, read.aborted(), out);
        RecordCursor cursor = new RecordCursor(out.buffer(), 0, out.size());
        while (cursor.next()) {
          if (cursor.type() == RecordCursor.EntryType.RECORD) {
            RecordView view = new RecordView(out.buffer(), cursor.position());
            records.add(text(view.key()) + "=" + text(view.value()));
          }
        }
      }
      offset = next;
    }
  }

  private static String text(Optional<Bytes> bytes) {
    return new String(bytes.orElseThrow().toArray(), UTF_8);
  }
}
