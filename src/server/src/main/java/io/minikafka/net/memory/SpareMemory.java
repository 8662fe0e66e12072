package io.minikafka.net.memory;

import io.minikafka.broker.api.BufferPool;
import io.netty.buffer.PooledByteBufAllocator;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Lends the unused part of {@link NetMemory} for records that are read ahead. Thread-safe.
 *
 * <p>No limit for frames or responses counts these bytes, so they cannot make a request wait, spill
 * or fail. Instead, a reservation begins only while all usage is below a quarter of the limit, and
 * all reservations end when it exceeds half.
 */
final class SpareMemory {
  private final NetMemory memory;
  private final Set<Reserved> reservations = ConcurrentHashMap.newKeySet();
  private final AtomicLong reservedBytes = new AtomicLong();

  SpareMemory(NetMemory memory) {
    this.memory = memory;
  }

  long bytes() {
    return reservedBytes.get();
  }

  /** See {@link BufferPool#reserveSpare}. */
  synchronized Optional<BufferPool.Spare> reserve(int bytes, Runnable onNeeded) {
    if (memory.usedBytes() + bytes() >= memory.limitBytes() / 4) {
      return Optional.empty();
    }
    Reserved reserved = new Reserved(bytes, onNeeded);
    reservedBytes.addAndGet(bytes);
    reservations.add(reserved);
    return Optional.of(reserved);
  }

  /** Call it after counting more memory, and before allocating it. */
  void reclaimIfNeeded() {
    if (bytes() > 0 && memory.usedBytes() + bytes() > memory.limitBytes() / 2) {
      reservations.forEach(reserved -> reserved.onNeeded.run());
    }
  }

  /** Used by one thread at a time. */
  private final class Reserved implements BufferPool.Spare {
    private final int bytes;
    private final Runnable onNeeded;
    private final List<PooledLoan> loans = new ArrayList<>();

    Reserved(int bytes, Runnable onNeeded) {
      this.bytes = bytes;
      this.onNeeded = onNeeded;
    }

    @Override
    public BufferPool.Loan take(int length) {
      var buffer = memory.allocate(PooledByteBufAllocator.DEFAULT, length);
      PooledLoan loan = new PooledLoan(memory, buffer.writerIndex(length), 0);
      loans.add(loan);
      return loan;
    }

    @Override
    public void commit() {
      close();
      loans.forEach(PooledLoan::count);
    }

    @Override
    public void close() {
      if (reservations.remove(this)) {
        reservedBytes.addAndGet(-bytes);
      }
    }
  }
}
