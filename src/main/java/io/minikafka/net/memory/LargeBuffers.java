package io.minikafka.net.memory;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;

/**
 * One Netty arena for large responses. Netty frees a chunk that was a quarter full once it is
 * empty, so in a worker's own arena every large fetch would allocate and zero a new chunk. Any
 * thread.
 */
final class LargeBuffers {
  static final int MIN_BYTES = 512 << 10;

  private static final PooledByteBufAllocator ALLOCATOR =
      new PooledByteBufAllocator(
          true,
          0,
          1,
          PooledByteBufAllocator.defaultPageSize(),
          PooledByteBufAllocator.defaultMaxOrder(),
          0,
          0,
          false);

  static {
    // The arena keeps the page of its last small allocation, and with it the first chunk.
    ALLOCATOR.directBuffer(1).release();
  }

  private LargeBuffers() {}

  static ByteBuf allocate(int bytes) {
    return ALLOCATOR.directBuffer(bytes, bytes);
  }
}
