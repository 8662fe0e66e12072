package io.minikafka.app.cluster;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.disk.DiskFullException;
import io.minikafka.disk.OpenFileLimitException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Notices that the disk of a cluster broker's cache has stopped completing writes. One thread
 * writes a small file every second, so that an idle broker notices too. Another asks {@link
 * #isStalled} at intervals.
 *
 * <p>A busy broker is not stalled: its log advances, even if the probe waits. The wait is counted
 * in checks and not in time, so a process that was paused or had no CPU is not stalled either.
 */
final class CacheProbe {
  /** Enough new pages that the kernel throttles the probe when it cannot write any back. */
  private static final int PROBE_BYTES = 32 << 10;

  private final int stallChecks;

  /** Odd while a write is in flight. Written by one thread. */
  private volatile long steps;

  private volatile boolean full;
  private volatile boolean atFileLimit;

  // Touched only by the checking thread.
  private long seenSteps;
  private long seenPosition;
  private int checksWithoutProgress;

  /**
   * @param stallChecks the number of checks without progress that make a stall
   */
  CacheProbe(int stallChecks) {
    this.stallChecks = stallChecks;
  }

  /** Blocks until {@code stopped} holds. Like the cache itself, the file is never fsynced. */
  void run(Disk disk, Path file, BooleanSupplier stopped) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(PROBE_BYTES);
    for (long step = 0; !stopped.getAsBoolean(); ) {
      steps = ++step;
      // A new file each time, because a volume can also run out of inodes.
      try (DiskFile probe = disk.open(file, Disk.Mode.CREATE)) {
        atFileLimit = false;
        probe.write(bytes.clear(), 0);
        full = false;
      } catch (DiskFullException _) {
        // The disk responds, and a broker with a full cache can still serve reads and delete.
        full = true;
      } catch (OpenFileLimitException _) {
        atFileLimit = true;
      }
      disk.delete(file);
      steps = ++step;
      LockSupport.parkNanos(SECONDS.toNanos(1));
    }
  }

  /** Whether the last write found no space. */
  boolean isFull() {
    return full;
  }

  /** Whether the last write found no free file descriptor. */
  boolean isAtFileLimit() {
    return atFileLimit;
  }

  /**
   * @param logPosition how much of the shared log this broker has written or replayed
   */
  boolean isStalled(long logPosition) {
    long now = steps;
    boolean waiting = now % 2 == 1 && now == seenSteps && logPosition == seenPosition;
    checksWithoutProgress = waiting ? checksWithoutProgress + 1 : 0;
    seenSteps = now;
    seenPosition = logPosition;
    return checksWithoutProgress >= stallChecks;
  }
}
