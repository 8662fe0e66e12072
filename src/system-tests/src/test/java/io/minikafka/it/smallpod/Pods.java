package io.minikafka.it.smallpod;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Assumptions;

/** Gives each process a cgroup of the same size, and records the memory in each. One thread. */
final class Pods implements AutoCloseable {
  private static final Duration PERIOD = Duration.ofMinutes(30);

  /** The number that glibc allows if nothing limits it. */
  private static final int ARENAS_PER_CORE = 8;

  private final int memoryMib;
  private final int cores;
  private final Map<String, Pod> pods = new TreeMap<>();

  /** Has the anonymous bytes of each half hour, and the bytes with the kernel's own memory. */
  private record Pod(
      MemoryCgroup cgroup, List<LongSummaryStatistics> anonymous, LongSummaryStatistics total) {
    long peakAnonymousBytes() {
      return anonymous.stream().mapToLong(LongSummaryStatistics::getMax).max().orElseThrow();
    }
  }

  /**
   * @param cores the number that Java and malloc see; the processes still run on the real ones
   */
  Pods(int memoryMib, int cores) {
    this.memoryMib = memoryMib;
    this.cores = cores;
  }

  int memoryMib() {
    return memoryMib;
  }

  /** A prefix that runs a command in a new pod. Skips the test if there can be no cgroup. */
  List<String> add(String name) {
    MemoryCgroup cgroup;
    try {
      cgroup = new MemoryCgroup((long) memoryMib << 20);
    } catch (IOException e) {
      return Assumptions.abort(e.getMessage());
    }
    pods.put(name, new Pod(cgroup, new ArrayList<>(), new LongSummaryStatistics()));
    List<String> prefix = new ArrayList<>(cgroup.prefix());
    prefix.add("JAVA_OPTS=-XX:ActiveProcessorCount=" + cores);
    // glibc creates so many arenas before it counts the cores. MALLOC_ARENA_MAX still limits them.
    prefix.add("MALLOC_ARENA_TEST=" + ARENAS_PER_CORE * cores);
    return prefix;
  }

  void sample(Duration elapsed) throws IOException {
    for (Pod pod : pods.values()) {
      while (pod.anonymous.size() <= elapsed.dividedBy(PERIOD)) {
        pod.anonymous.add(new LongSummaryStatistics());
      }
      long anonymousBytes = pod.cgroup.anonymousBytes();
      pod.anonymous.getLast().accept(anonymousBytes);
      pod.total.accept(anonymousBytes + pod.cgroup.kernelBytes());
    }
  }

  void print() {
    pods.forEach((name, pod) -> {
      for (int i = 0; i < pod.anonymous.size(); i++) {
        LongSummaryStatistics bytes = pod.anonymous.get(i);
        System.out.printf(
            "%s, half hour %d: mean %.1f and peak %d anonymous MiB%n",
            name, i + 1, bytes.getAverage() / (1 << 20), bytes.getMax() >> 20);
      }
      System.out.printf(
          "%s: peak %d of %d MiB with the kernel's memory%n",
          name, pod.total.getMax() >> 20, memoryMib);
    });
  }

  /**
   * A tenth of each limit must be left. In the smallest pod, that tenth includes the kernel's
   * memory.
   */
  void assertPeaks() {
    pods.forEach((name, pod) -> {
      long peakMib = (memoryMib < 512 ? pod.peakAnonymousBytes() : pod.total.getMax()) >> 20;
      assertTrue(
          peakMib > 0 && peakMib < memoryMib * 9 / 10,
          () -> "%s peaked at %d of %d MiB".formatted(name, peakMib, memoryMib));
    });
  }

  @Override
  public void close() throws IOException {
    for (Pod pod : pods.values()) {
      pod.cgroup.close();
    }
  }
}
