package io.minikafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PoolSizesTest {
  /** The heap is a quarter of the memory, of which the serial collector reports 29/30. */
  private static PoolSizes of(long memoryMib, int cores) {
    return new PoolSizes((memoryMib << 20) / 4 / 30 * 29, cores);
  }

  @ParameterizedTest
  @CsvSource({
    "256, 1, 1, 1",
    "256, 64, 2, 1",
    "512, 64, 4, 1",
    "1024, 2, 2, 2",
    "1024, 64, 8, 2",
    "2048, 64, 17, 4",
    "8192, 16, 16, 16",
    "8192, 64, 64, 17"
  })
  void loopsAndArenasFollowTheMemoryUpToTheCores(int memoryMib, int cores, int loops, int arenas) {
    assertEquals(loops, of(memoryMib, cores).eventLoops());
    assertEquals(arenas, of(memoryMib, cores).arenas());
  }

  /** Sizing's largest requests follow from this reserve. */
  @ParameterizedTest
  @ValueSource(ints = {256, 512, 1024})
  void theShippedSizesHaveTheSameReserveOnAnyNode(int memoryMib) {
    for (int cores = 1; cores <= 256; cores++) {
      PoolSizes sizes = of(memoryMib, cores);
      assertEquals(32 << 20, sizes.directBytes(sizes.eventLoopThreads(0)));
    }
  }

  @Test
  void explicitEventLoopsGetThreadsAndAReserve() {
    PoolSizes sizes = of(1024, 64);
    assertEquals(16, sizes.eventLoopThreads(16));
    assertEquals(44 << 20, sizes.directBytes(16));
    assertEquals(24, sizes.eventLoopThreads(1024));
    assertEquals(2, of(1024, 2).eventLoopThreads(16));
  }

  @Test
  void theReserveStaysASmallPartOfALargeBroker() {
    for (int memoryMib = 1024; memoryMib <= 65_536; memoryMib += 256) {
      PoolSizes sizes = of(memoryMib, 256);
      assertTrue(sizes.directBytes(sizes.eventLoopThreads(0)) < sizes.heapBytes() / 7);
    }
  }
}
