package io.minikafka.net.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.net.BufferLeaks;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(BufferLeaks.class)
class LargeBuffersTest {
  private static final int MIB = 1 << 20;
  private static final long AMPLE = 64 * MIB;

  private final LargeBuffers buffers = new LargeBuffers();

  @AfterEach
  void trimAll() {
    for (int i = 0; i < LargeBuffers.MAX_IDLE_TRIMS; i++) {
      buffers.trim();
    }
  }

  @Test
  void memoryOfAResponseStaysAllocatedUntilItIsIdleForAWhile() {
    List<ByteBuf> response = Stream.generate(() -> buffers.allocate(MIB, AMPLE)).limit(8).toList();
    var pool = ((PooledByteBufAllocator) response.getFirst().alloc()).metric();
    long inUse = pool.usedDirectMemory();
    response.forEach(buffer -> buffers.keep(buffer, AMPLE));
    buffers.trim();
    assertEquals(inUse, pool.usedDirectMemory());

    trimAll();
    assertEquals(0, pool.usedDirectMemory());
  }

  @Test
  void anIdleBufferServesOnlyRequestsOfAboutItsSize() {
    ByteBuf first = buffers.allocate(MIB - 10, AMPLE).writerIndex(100);
    buffers.keep(first, AMPLE);
    for (int bytes : new int[] {MIB + 1, MIB / 2}) {
      ByteBuf other = buffers.allocate(bytes, AMPLE);
      assertNotSame(first, other);
      other.release();
    }
    for (int bytes : new int[] {MIB - 1000, MIB}) {
      assertSame(first, buffers.allocate(bytes, AMPLE));
      assertEquals(bytes, first.capacity());
      assertEquals(0, first.writerIndex());
      buffers.keep(first, AMPLE);
    }
  }

  @Test
  void idleBuffersGiveWayToMemoryInUse() {
    ByteBuf older = buffers.allocate(MIB, AMPLE);
    ByteBuf newer = buffers.allocate(MIB, AMPLE);
    buffers.keep(older, MIB);
    buffers.keep(newer, MIB);
    assertEquals(0, older.refCnt());
    assertEquals(1, newer.refCnt());

    buffers.allocate(2 * MIB, 0).release();
    assertEquals(0, newer.refCnt());
  }

  @Test
  void aBufferThatASocketStillHoldsIsNotKept() {
    ByteBuf buffer = buffers.allocate(MIB, AMPLE);
    ByteBuf sending = buffer.retainedDuplicate();
    assertFalse(buffers.canKeep(buffer));
    sending.release();
    assertTrue(buffers.canKeep(buffer));
    buffer.release();
  }
}
