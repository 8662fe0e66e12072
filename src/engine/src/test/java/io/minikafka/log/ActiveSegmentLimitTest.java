package io.minikafka.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.log.ActiveSegmentLimit.Limits;
import java.util.Arrays;
import java.util.LongSummaryStatistics;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ActiveSegmentLimitTest {
  /**
   * The sizes behind the cost table in docs/operate/sizing.md#bucket-costs, for 8 MiB a second,
   * spread evenly.
   */
  @ParameterizedTest
  @CsvSource({"100,10,5120", "2000,10,1100", "2000,2,256"})
  void meanSizeOfTheRolledSegments(int partitions, long volumeGib, double expectedKib) {
    Limits limits = Limits.ofVolume(volumeGib << 30);
    int[] sizes = new int[partitions];
    var rolled = new LongSummaryStatistics();
    for (int second = 0; second < 3000; second++) {
      Arrays.setAll(sizes, i -> sizes[i] + (8 << 20) / partitions);
      Arrays.sort(sizes);
      long excess = limits.excess(sizes);
      for (int i = partitions - 1; excess > 0; i--) {
        rolled.accept(sizes[i]);
        excess -= sizes[i];
        sizes[i] = 0;
      }
      assertTrue(Arrays.stream(sizes).asLongStream().sum() <= (volumeGib << 30) / 8);
    }
    assertEquals(expectedKib, rolled.getAverage() / 1024, expectedKib / 10);
  }

  @Test
  void aClusterLimitsSmallSegmentsToo() {
    assertEquals(500, Limits.ofCluster(1500).excess(new int[] {1000, 1000}));
  }
}
