package io.minikafka.bench.model;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/**
 * The conditions that all rows of a run share. {@link #complete} adds them to a row, together with
 * the current load average.
 *
 * @param run the start time of the run, in ISO 8601
 * @param effort the number and length of the repetitions, as text
 */
public record Conditions(
    String run, String effort, String revision, String jdk, String kernel, int cores) {
  private static final String UNKNOWN = "unknown";

  /** Returns the conditions of this process and machine. */
  public static Conditions of(String run, Effort effort, String revision) {
    return new Conditions(
        run,
        effort.inWords(),
        revision,
        System.getProperty("java.vm.vendor") + " " + Runtime.version(),
        describeKernel(),
        Runtime.getRuntime().availableProcessors());
  }

  /** Includes the default TCP congestion control, which changes fetch rates even on loopback. */
  public static String describeKernel() {
    String kernel =
        String.join(
            " ",
            System.getProperty("os.name"),
            System.getProperty("os.version"),
            System.getProperty("os.arch"));
    try (var setting =
        Files.newBufferedReader(Path.of("/proc/sys/net/ipv4/tcp_congestion_control"))) {
      return kernel + " with TCP " + setting.readLine();
    } catch (IOException notLinux) {
      return kernel;
    }
  }

  public Row complete(Row row, String measuredAt) {
    double load = ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
    return row.with()
        .text(Column.RUN, run)
        .text(Column.MEASURED_AT, measuredAt)
        .measured(Column.LOAD1, load < 0 ? Double.NaN : load)
        .count(Column.CORES, cores)
        .text(Column.EFFORT, effort)
        .text(Column.REVISION, revision)
        .text(Column.JDK, jdk)
        .text(Column.KERNEL, kernel)
        .build();
  }

  /**
   * Returns the git commit of the checkout that contains the directory, with {@code -dirty} if
   * files were changed. Outside a checkout, it returns {@code unknown}.
   */
  public static String revisionAt(Path directory) {
    try {
      Process git =
          new ProcessBuilder("git", "describe", "--always", "--dirty", "--abbrev=12", "--exclude=*")
              .directory(directory.toFile())
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start();
      String said = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
      boolean ended = git.waitFor(10, TimeUnit.SECONDS);
      return ended && git.exitValue() == 0 && !said.isEmpty() ? said : UNKNOWN;
    } catch (IOException e) {
      return UNKNOWN;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return UNKNOWN;
    }
  }
}
