package io.minikafka.broker.schedule;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Divides the memory among the windows of all schedules, by their {@link Window#need}. A window may
 * have an equal part of what the smaller needs leave. With room for 1,000 jobs and needs of 40, 60
 * and two unlimited ones, each of the last two gets 450.
 *
 * <p>A window grows only into memory that the others do not use at present. One that has more than
 * its part evicts jobs at its next step. Call it on the thread of the schedules.
 */
final class WindowMemory {
  private final LongSupplier memoryBytes;

  /** The windows of the schedules that have a target. A pause keeps the memory for the resume. */
  private final Set<Window> windows = ConcurrentHashMap.newKeySet();

  WindowMemory(LongSupplier memoryBytes) {
    this.memoryBytes = memoryBytes;
  }

  /** Call before each step. It is cheap for a small window, because idle schedules poll. */
  void beforeStep(Window window, boolean hasTarget) {
    if (!hasTarget) {
      // Such a schedule needs only its next due time.
      windows.remove(window);
      window.setCapacity(Window.MIN_JOBS);
      return;
    }
    windows.add(window);
    if (window.need() > totalJobs() / windows.size()) {
      resize(window);
    }
  }

  /** Call before a window gets records. */
  void resize(Window window) {
    if (!windows.contains(window)) {
      return;
    }
    List<Window> others = windows.stream().filter(one -> one != window).toList();
    long total = totalJobs();
    long left = total;
    int sharers = others.size() + 1;
    long least = Math.min(Window.MIN_JOBS, total / sharers);
    for (int need : others.stream().mapToInt(Window::need).sorted().toArray()) {
      if (need < left / sharers) {
        left -= need;
        sharers--;
      }
    }
    long unused = total - others.stream().mapToLong(Window::size).sum();
    long available = Math.max(least, Math.max(unused, window.size()));
    window.setCapacity(Math.clamp(Math.min(left / sharers, available), 1, Integer.MAX_VALUE));
  }

  /** Any thread may call it, after the window's last step. */
  void remove(Window window) {
    windows.remove(window);
  }

  private long totalJobs() {
    return memoryBytes.getAsLong() / Window.JOB_BYTES;
  }
}
