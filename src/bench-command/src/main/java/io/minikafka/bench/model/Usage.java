package io.minikafka.bench.model;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.OptionalDouble;

/**
 * The CPU time and heap allocation of a process, since its start or over an interval.
 *
 * @param cpuNanos the CPU time of all its threads; empty if unknown
 * @param allocatedBytes the heap that all its threads allocated, including threads that have ended;
 *     empty if unknown
 */
public record Usage(OptionalDouble cpuNanos, OptionalDouble allocatedBytes) {
  public static Usage unknown() {
    return new Usage(OptionalDouble.empty(), OptionalDouble.empty());
  }

  public static Usage none() {
    return new Usage(OptionalDouble.of(0), OptionalDouble.of(0));
  }

  public Usage plus(Usage more) {
    return new Usage(sum(cpuNanos, more.cpuNanos), sum(allocatedBytes, more.allocatedBytes));
  }

  /** Returns the usage between {@code before} and this reading. */
  public Usage since(Usage before) {
    return new Usage(
        minus(cpuNanos, before.cpuNanos), minus(allocatedBytes, before.allocatedBytes));
  }

  public void fill(Row.Builder row, Column cpu, Column allocated, long records) {
    if (records > 0) {
      cpuNanos.ifPresent(nanos -> row.measured(cpu, nanos / 1e3 / records));
      allocatedBytes.ifPresent(bytes -> row.measured(allocated, bytes / records));
    }
  }

  private static OptionalDouble sum(OptionalDouble one, OptionalDouble other) {
    return one.isPresent() && other.isPresent()
        ? OptionalDouble.of(one.getAsDouble() + other.getAsDouble())
        : OptionalDouble.empty();
  }

  private static OptionalDouble minus(OptionalDouble later, OptionalDouble earlier) {
    return later.isPresent() && earlier.isPresent()
        ? OptionalDouble.of(later.getAsDouble() - earlier.getAsDouble())
        : OptionalDouble.empty();
  }

  public static Usage ofThisProcess() {
    OptionalDouble cpuNanos =
        ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
            ? known(system.getProcessCpuTime())
            : OptionalDouble.empty();
    OptionalDouble allocatedBytes =
        ManagementFactory.getThreadMXBean() instanceof ThreadMXBean threads
            ? known(threads.getTotalThreadAllocatedBytes())
            : OptionalDouble.empty();
    return new Usage(cpuNanos, allocatedBytes);
  }

  private static OptionalDouble known(long value) {
    return value < 0 ? OptionalDouble.empty() : OptionalDouble.of((double) value);
  }
}
