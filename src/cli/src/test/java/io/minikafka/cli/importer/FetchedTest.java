package io.minikafka.cli.importer;

import static io.minikafka.kafkabatch.SourceBatches.concat;
import static io.minikafka.kafkabatch.SourceBatches.sparse;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.kafkabatch.ImportRange;
import io.minikafka.kafkabatch.ImportedBatches;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

/** Responses that Kafka sends and minikafka does not. */
@Extended
class FetchedTest {
  private static FetchResponseData.PartitionData response(MemoryRecords... batches) {
    return new FetchResponseData.PartitionData().setRecords(concat(batches));
  }

  private static MemoryRecords marker(long offset, ControlRecordType type) {
    return MemoryRecords.withEndTransactionMarker(
        offset, 0, 0, 7, (short) 3, new EndTransactionMarker(type, 0));
  }

  /** The records as offset@timestamp, after the target's checks of every append. */
  private static List<String> appended(Fetched fetched, long position) throws IOException {
    List<String> records = new ArrayList<>();
    for (var append : Appends.split(new TopicPartition("t", 0), position, fetched, 0, 1)) {
      assertEquals(position, ImportRange.decode(append.range().encode()).orElseThrow().from());
      var batches = new ImportedBatches(append.records().buffer(), append.range());
      batches.store(ByteBuffer.allocate(batches.storedBytes()).order(ByteOrder.LITTLE_ENDIAN));
      append.records().records().forEach(one -> records.add(one.offset() + "@" + one.timestamp()));
      position = append.range().to();
    }
    assertEquals(fetched.next(), position);
    return records;
  }

  @Test
  void abortedBatchesMarkersAndAnIncompleteBatchAreLeftOut() throws IOException {
    var data =
        response(
            sparse("none", 0, 0, 0),
            marker(1, ControlRecordType.COMMIT),
            sparse("none", 2, 3, 2, 3),
            MemoryRecords.withTransactionalRecords(
                4, Compression.NONE, 8, (short) 0, 0, 0, new SimpleRecord(4, new byte[0])),
            marker(5, ControlRecordType.ABORT),
            sparse("none", 6, 6, 6),
            marker(7, ControlRecordType.COMMIT),
            sparse("none", 8, 8, 8).slice(0, 65));
    data.setAbortedTransactions(
        List.of(new FetchResponseData.AbortedTransaction().setProducerId(7).setFirstOffset(2)));
    Fetched fetched = Fetched.of(data, 0, 0);
    assertEquals(List.of("0@0", "4@4", "6@6"), appended(fetched, 0));
    assertEquals(8, fetched.next());
  }

  @Test
  void oldMessageFormatsAreConverted() throws IOException {
    SimpleRecord[] two = {new SimpleRecord(50, new byte[1]), new SimpleRecord(40, new byte[2])};
    Compression gzip = Compression.gzip().build();
    var data =
        response(
            MemoryRecords.withRecords((byte) 0, 10, gzip, TimestampType.CREATE_TIME, two),
            MemoryRecords.withRecords((byte) 1, 20, gzip, TimestampType.CREATE_TIME, two),
            MemoryRecords.withRecords(
                (byte) 1, 30, Compression.NONE, TimestampType.CREATE_TIME, two));
    assertEquals(
        List.of("10@-1", "11@-1", "20@50", "21@40", "30@50", "31@40"),
        appended(Fetched.of(data, 0, 0), 0));
  }

  @Test
  void aPartlyImportedBatchIsTrimmed() throws IOException {
    Fetched fetched = Fetched.of(response(sparse("lz4", 0, 9, 1, 4, 6)), 3, 3);
    assertEquals(List.of("4@4", "6@6"), appended(fetched, 3));
  }

  @Test
  void longGapsAndManyBatchesAreSplit() throws IOException {
    long base = 3L * ImportRange.MAX_SPAN - 2;
    var batches =
        LongStream.range(0, 2500).map(i -> base + 4 * i).mapToObj(o -> sparse("none", o, o + 2, o));
    Fetched fetched = Fetched.of(response(batches.toArray(MemoryRecords[]::new)), base, 0);
    assertEquals(2500, appended(fetched, 0).size());
    assertEquals(List.of(), appended(Fetched.nothing(base), 0));
  }
}
