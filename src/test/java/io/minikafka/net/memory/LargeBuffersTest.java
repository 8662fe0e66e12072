package io.minikafka.net.memory;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import org.junit.jupiter.api.Test;

class LargeBuffersTest {
  @Test
  void theChunkStaysPooledAfterItsLastBufferIsReleased() {
    ByteBuf buffer = LargeBuffers.allocate(2 << 20);
    var pool = ((PooledByteBufAllocator) buffer.alloc()).metric();
    buffer.release();
    assertTrue(pool.usedDirectMemory() >= pool.chunkSize(), pool::toString);
  }
}
