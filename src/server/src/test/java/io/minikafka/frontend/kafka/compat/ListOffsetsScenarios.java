package io.minikafka.frontend.kafka.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

abstract class ListOffsetsScenarios extends Scenarios {
  private static final long MAX_TIMESTAMP = -3;
  private static final long EARLIEST_LOCAL = -4;

  ListOffsetsScenarios(Target target) {
    super(target);
  }

  @Test
  void emptyPartitionHasBoundsButNoTimes() throws Exception {
    createTopic(1);
    assertFound(0, -1, EARLIEST);
    assertFound(0, -1, LATEST);
    assertFound(-1, -1, 0);
    assertFound(-1, -1, MAX_TIMESTAMP);
  }

  @ParameterizedTest
  @EnumSource
  void timeLookupFindsTheFirstRecordAtOrAfterTheTime(CompressionType codec) throws Exception {
    createTopic(1, "index.interval.bytes=200");
    var random = new Random(17);
    long[] times = LongStream.range(0, 60).map(i -> i + random.nextInt(30)).toArray();
    for (int i = 0; i < times.length; i += 5) {
      append(Batches.at(codec, Arrays.copyOfRange(times, i, i + 5)));
    }
    for (long time : LongStream.range(0, 92).toArray()) {
      int first =
          IntStream.range(0, times.length).filter(i -> times[i] >= time).findFirst().orElse(-1);
      assertFound(first, first < 0 ? -1 : Batches.T0 + times[first], Batches.T0 + time);
    }
  }

  @ParameterizedTest
  @EnumSource
  void maxTimestampFindsItsFirstRecord(CompressionType codec) throws Exception {
    createTopic(1);
    append(Batches.at(codec, 10, 20));
    append(Batches.at(codec, 5, 90, 90, 30));
    append(Batches.at(codec, 90, 40));
    assertFound(3, Batches.T0 + 90, MAX_TIMESTAMP);
  }

  @ParameterizedTest
  @EnumSource
  void lookupsSkipDeletedRecordsInsideABatch(CompressionType codec) throws Exception {
    createTopic(1);
    append(Batches.at(codec, 10, 50, 20, 30));
    append(Batches.at(codec, 25, 60));
    assertEquals(2, deleteRecords(2).get());
    assertFound(2, -1, EARLIEST);
    assertFound(2, Batches.T0 + 20, 0);
    assertFound(5, Batches.T0 + 60, Batches.T0 + 40);
    assertEquals(6, deleteRecords(-1).get());
    assertFound(6, -1, EARLIEST);
    assertFound(6, -1, LATEST);
    assertFound(-1, -1, 0);
  }

  @ParameterizedTest
  @EnumSource
  void missingMaxTimestampInTheBatchHeaderIsComputed(CompressionType codec) throws Exception {
    createTopic(1);
    append(
        Batches.edited(Batches.at(codec, 10, 30, 20), b -> b.putLong(Batches.MAX_TIMESTAMP, -1)));
    assertFound(1, Batches.T0 + 30, Batches.T0 + 15);
    assertEquals(List.of("0:t10", "1:t30", "2:t20"), contents(fetch(0)));
  }

  @Test
  void recordsWithoutTimestampMatchNoTime() throws Exception {
    createTopic(1);
    append(Batches.of(CompressionType.NONE, new SimpleRecord(Batches.bytes("v"))));
    assertFound(-1, -1, 0);
    assertFound(1, -1, LATEST);
  }

  @Test
  void everyVersionWorksWithoutNegotiation() throws Exception {
    createTopic(1);
    append(Batches.at(CompressionType.NONE, 1, 2));
    for (int version = 1; version <= 10; version++) {
      assertEquals(1, listOffset(0, Batches.T0 + 2, version).offset());
    }
    assertEquals(0, listOffset(0, EARLIEST_LOCAL, 8).offset());
    assertError(Errors.UNSUPPORTED_VERSION, listOffset(0, MAX_TIMESTAMP, 6).errorCode());
  }

  @Test
  void unknownPartitionIsReportedWithMinusOne() throws Exception {
    assertError(Errors.UNKNOWN_TOPIC_OR_PARTITION, listOffset(0, LATEST).errorCode());
    createTopic(1);
    for (int index : new int[] {-1, 1}) {
      var response = listOffset(index, LATEST);
      assertError(Errors.UNKNOWN_TOPIC_OR_PARTITION, response.errorCode());
      assertEquals(-1, response.offset());
    }
  }

  private void assertFound(long offset, long timestamp, long query) throws IOException {
    var response = listOffset(0, query);
    assertError(Errors.NONE, response.errorCode());
    assertEquals(
        List.of(offset, timestamp),
        List.of(response.offset(), response.timestamp()),
        "query " + query);
  }
}
