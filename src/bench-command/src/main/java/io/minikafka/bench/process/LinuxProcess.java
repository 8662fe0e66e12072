package io.minikafka.bench.process;

import io.minikafka.bench.model.Column;
import io.minikafka.bench.model.Row;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalDouble;
import java.util.stream.Stream;

/**
 * Reads a process's statistics from {@code /proc}. A value is empty on systems other than Linux,
 * after the process has ended, or if access is denied because another user owns it. Thread-safe.
 */
public record LinuxProcess(long pid) {
  private static final long KIB = 1024;

  /** The current resident set size. */
  public OptionalDouble residentBytes() {
    return kib("status", "VmRSS:");
  }

  /** The highest resident set size so far. */
  OptionalDouble peakResidentBytes() {
    return kib("status", "VmHWM:");
  }

  /** The {@code process} row that ends a run. */
  public Row.Builder row(String system, String javaOpts, long readyNanos) {
    Row.Builder row = Row.builder().text(Column.EXPERIMENT, "process").text(Column.SYSTEM, system);
    residentBytes().ifPresent(bytes -> row.measured(Column.BROKER_RSS_MB, bytes / 1e6));
    fillPeak(row);
    return row.text(Column.VARIANT, javaOpts).measured(Column.READY_MS, readyNanos / 1e6);
  }

  public void fillPeak(Row.Builder row) {
    peakResidentBytes().ifPresent(bytes -> row.measured(Column.BROKER_PEAK_RSS_MB, bytes / 1e6));
  }

  /** The bytes that were read from storage devices for this process. */
  public OptionalDouble diskReadBytes() {
    return number(lines("io"), "read_bytes:");
  }

  /**
   * The CPU time of the process's current threads, in nanoseconds. Threads that have ended are not
   * counted, so this suits only an idle process.
   */
  public OptionalDouble runNanos() {
    try (Stream<Path> threads = Files.list(directory().resolve("task"))) {
      return OptionalDouble.of(
          threads.mapToDouble(thread -> runNanosOf(thread.resolve("schedstat"))).sum());
    } catch (IOException | UncheckedIOException e) {
      return OptionalDouble.empty();
    }
  }

  private static double runNanosOf(Path schedstat) {
    try {
      String text = Files.readString(schedstat);
      return Double.parseDouble(text.substring(0, text.indexOf(' ')));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private OptionalDouble kib(String file, String name) {
    OptionalDouble kib = number(lines(file), name);
    return kib.isPresent() ? OptionalDouble.of(KIB * kib.getAsDouble()) : kib;
  }

  private Path directory() {
    return Path.of("/proc", Long.toString(pid));
  }

  private List<String> lines(String file) {
    try {
      return Files.readAllLines(directory().resolve(file));
    } catch (IOException e) {
      return List.of();
    }
  }

  /**
   * Returns the number after {@code name} in the first line that starts with it, ignoring any unit.
   */
  public static OptionalDouble number(List<String> lines, String name) {
    return lines.stream()
        .filter(line -> line.startsWith(name))
        .mapToDouble(
            line -> Double.parseDouble(line.substring(name.length()).strip().split("\\s")[0]))
        .findFirst();
  }
}
