package io.minikafka.net.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.broker.api.BufferPool.Spare;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class SpareMemoryTest {
  private final NetMemory memory = new NetMemory(16_000, 1 << 20, _ -> Optional.empty());
  private final List<Spare> reserved = new ArrayList<>();

  private boolean reserve(int bytes) {
    return memory
        .reserveSpare(bytes, () -> reserved.forEach(Spare::close))
        .map(reserved::add)
        .isPresent();
  }

  @Test
  void reservationsStopAtAQuarterOfTheLimit() {
    assertEquals(List.of(true, true, false), List.of(reserve(2_000), reserve(2_000), reserve(1)));
    reserved.getFirst().close();
    assertTrue(reserve(1));
  }

  @Test
  void aFrameGetsTheSpareMemoryBeforeItsBufferIsAllocated() {
    reserve(2_000);
    for (int i = 1; i <= 3; i++) {
      assertEquals(2_000, memory.spareBytes());
      memory.addToFrames(3_000);
      memory.allocate(UnpooledByteBufAllocator.DEFAULT, 3_000).release();
    }
    assertEquals(0, memory.spareBytes());
  }

  @Test
  void committedLoansCountAsAResponseUntilTheyAreReleased() {
    reserve(2_000);
    Spare spare = reserved.getFirst();
    spare.take(300).release();
    var sent = spare.take(500);
    assertEquals(0, memory.usedBytes());
    spare.commit();
    assertEquals(List.of(500L, 0L), List.of(memory.usedBytes(), memory.spareBytes()));
    sent.release();
    assertEquals(0, memory.usedBytes());
  }
}
