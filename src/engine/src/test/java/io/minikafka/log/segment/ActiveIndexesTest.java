package io.minikafka.log.segment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.PartitionId;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ActiveIndexesTest {
  private static final int LOGS = 100;
  private static final int LIMIT_BYTES = LOGS * 5_000;
  private static final int INTERVAL_BYTES = 4096;

  private final ActiveIndexes active = new ActiveIndexes(LIMIT_BYTES);
  private final List<SegmentIndexes> logs =
      Stream.generate(() -> new SegmentIndexes(0, INTERVAL_BYTES)).limit(LOGS).toList();

  @Test
  void logsThatGrowEvenlyAreShrunkOneAtATime() {
    long mostShrunk = 0;
    for (int batch = 0; batch < 600; batch++) {
      for (int log = 0; log < LOGS; log++) {
        int[] before = sizes();
        logs.get(log).addMarker(batch, batch * INTERVAL_BYTES, batch, batch);
        active.update(new PartitionId(new UUID(1, 1), log), logs.get(log));

        int[] after = sizes();
        assertTrue(batch == 0 || IntStream.of(after).sum() <= LIMIT_BYTES);
        long shrunk = IntStream.range(0, LOGS).filter(i -> after[i] < before[i]).count();
        mostShrunk = Math.max(mostShrunk, shrunk);
      }
    }
    assertEquals(1, mostShrunk);
  }

  private int[] sizes() {
    return logs.stream().mapToInt(SegmentIndexes::memoryBytes).toArray();
  }
}
