package io.minikafka.broker.schedule;

import io.minikafka.broker.schedule.Window.Job;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/**
 * Limits the memory of the copies that all schedules have in flight. After an outage, each of a
 * hundred can have a backlog. A few of them then take full steps, and the others small ones.
 */
final class CopyLimit {
  /** A full step copies at most this much, or one job of any size. */
  private static final int FULL_BYTES = 1 << 20;

  private static final int SMALL_BYTES = 32 << 10;
  private static final int SMALL_JOBS = 32;

  private final Semaphore fullSteps = new Semaphore(4);
  private final Semaphore largeJobs = new Semaphore(1);

  /** The jobs of a window that a step should copy now. */
  List<Job> select(Window window, Position before, int maxJobs) {
    return fullSteps.availablePermits() > 0
        ? window.firstJobs(before, maxJobs, FULL_BYTES)
        : window.firstJobs(before, Math.min(maxJobs, SMALL_JOBS), SMALL_BYTES);
  }

  /** Returns the action that releases the memory, or nothing if the jobs must wait. */
  Optional<Runnable> tryAcquire(List<Job> jobs) {
    long bytes = jobs.stream().mapToLong(Job::bytes).sum();
    int full = jobs.size() > SMALL_JOBS || bytes > SMALL_BYTES ? 1 : 0;
    int large = bytes > FULL_BYTES ? 1 : 0;
    if (fullSteps.availablePermits() < full || !largeJobs.tryAcquire(large)) {
      return Optional.empty();
    }
    // Only the thread of the schedules acquires permits, so this does not block.
    fullSteps.acquireUninterruptibly(full);
    return Optional.of(() -> {
      fullSteps.release(full);
      largeJobs.release(large);
    });
  }
}
