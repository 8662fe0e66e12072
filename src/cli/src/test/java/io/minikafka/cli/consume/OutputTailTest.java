package io.minikafka.cli.consume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.TopicPartition;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OutputTailTest {
  private static final TopicPartition FIRST = new TopicPartition("t", 0);
  private static final TopicPartition SECOND = new TopicPartition("t", 1);

  private final OutputTail tail = new OutputTail();

  @ParameterizedTest
  @ValueSource(ints = {7, 1000, 1 << 15, 3 << 20})
  void coversTheLastMebibyteAndLittleMore(int recordBytes) {
    long count = (10L << 20) / recordBytes;
    for (long offset = 0; offset < count; offset++) {
      tail.add(FIRST, offset, (offset + 1) * recordBytes);
    }
    long bytes = (count - tail.firstOffsets().get(FIRST)) * recordBytes;
    assertTrue(bytes >= OutputTail.BYTES, "" + bytes);
    assertTrue(bytes <= OutputTail.BYTES + OutputTail.BLOCK_BYTES + recordBytes, "" + bytes);
  }

  @Test
  void aRecordIsUnreadUntilItsLastByteIsTaken() {
    tail.add(FIRST, 5, 10);
    tail.add(SECOND, 7, 20);
    tail.add(FIRST, 6, 30);
    tail.markRead(19);
    assertEquals(Map.of(FIRST, 6L, SECOND, 7L), tail.firstUnread());
    tail.markRead(20);
    assertEquals(Map.of(FIRST, 6L), tail.firstUnread());
    tail.forget(FIRST);
    assertEquals(Map.of(), tail.firstUnread());
  }

  @Test
  void omitsPartitionsThatWerePrintedEarlierOrAreForgotten() {
    tail.add(FIRST, 5, 10);
    tail.add(SECOND, 7, 20);
    assertEquals(Map.of(FIRST, 5L, SECOND, 7L), tail.firstOffsets());
    tail.forget(SECOND);
    assertEquals(Map.of(FIRST, 5L), tail.firstOffsets());
    tail.add(SECOND, 9, 2 << 20);
    assertEquals(Map.of(SECOND, 9L), tail.firstOffsets());
  }
}
