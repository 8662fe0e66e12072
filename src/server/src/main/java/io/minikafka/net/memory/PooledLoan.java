package io.minikafka.net.memory;

import io.minikafka.broker.api.BufferPool;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A pooled buffer that a response borrows. {@link NetMemory} counts the buffer until it is
 * released, which any thread may do.
 */
public final class PooledLoan implements BufferPool.Loan {
  private final NetMemory memory;
  private final ByteBuf bytes;
  private final AtomicBoolean released = new AtomicBoolean();

  /** 0 while the buffer is in {@link SpareMemory}. */
  private volatile int counted;

  PooledLoan(NetMemory memory, ByteBuf bytes, int counted) {
    this.memory = memory;
    this.bytes = bytes;
    this.counted = counted;
  }

  /** Moves a spare buffer to the responses' memory. Only the loan's owner may call it. */
  void count() {
    if (!released.get()) {
      counted = bytes.capacity();
      memory.addAnswers(counted);
    }
  }

  /** The bytes themselves, to be sent; still owned by the loan. */
  public ByteBuf bytes() {
    return bytes;
  }

  @Override
  public ByteBuffer buffer() {
    return bytes.nioBuffer(0, bytes.capacity()).order(ByteOrder.LITTLE_ENDIAN);
  }

  @Override
  public void cutTo(int length) {
    bytes.writerIndex(length);
  }

  @Override
  public int length() {
    return bytes.writerIndex();
  }

  @Override
  public void copyTo(ByteBuffer out) {
    out.put(bytes.nioBuffer(0, length()));
  }

  @Override
  public void release() {
    if (released.compareAndSet(false, true)) {
      memory.recycle(bytes);
      memory.releaseAnswers(counted);
    }
  }
}
