package io.minikafka.broker.fetch;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class SessionMemoryTest {
  private final SessionMemory memory = new SessionMemory(800);

  @Test
  void consumersLeaveAQuarterToShareGroups() {
    assertTrue(memory.tryResize(600));
    assertFalse(memory.tryResize(1));
    assertTrue(memory.tryResize("wide", 200));
    assertFalse(memory.tryResize("other", 1));
  }

  @Test
  void aLargeShareGroupLeavesAnEighthToSmallOnes() {
    assertTrue(memory.tryResize("large", 100));
    assertTrue(memory.tryResize("large", 600));
    assertFalse(memory.tryResize("large", 1));
    assertTrue(memory.tryResize("small", 50));
    assertTrue(memory.tryResize("small", 50));
  }

  @Test
  void existingSessionsContinueAndShrinkWhenTheMemoryIsFull() {
    assertTrue(memory.tryResize(600) && memory.tryResize("g", 200));
    assertTrue(memory.tryResize(0) && memory.tryResize("g", 0));
    assertTrue(memory.tryResize(-1) && memory.tryResize("g", -101));
    assertTrue(memory.tryResize("g", 102), "the group is small again");
  }
}
