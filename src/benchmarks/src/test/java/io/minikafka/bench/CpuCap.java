package io.minikafka.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A cgroup that limits the CPU time of its processes together. Needs root; cgroup v1 or v2. */
final class CpuCap implements AutoCloseable {
  private static final Path ROOT = Path.of("/sys/fs/cgroup");
  private static final int PERIOD_US = 100_000;

  private final Path directory;

  /**
   * @param percent of one core
   */
  CpuCap(String name, int percent) throws IOException {
    boolean v2 = Files.exists(ROOT.resolve("cgroup.controllers"));
    Path parent = v2 ? ROOT : ROOT.resolve("cpu");
    if (!Files.isWritable(parent)) {
      throw new IOException("cannot create a cgroup in %s; run as root".formatted(parent));
    }
    directory =
        parent.resolve("minikafka-bench-%d-%s".formatted(ProcessHandle.current().pid(), name));
    Files.createDirectory(directory);
    int quotaUs = PERIOD_US / 100 * percent;
    try {
      if (v2) {
        Files.writeString(directory.resolve("cpu.max"), quotaUs + " " + PERIOD_US);
      } else {
        Files.writeString(directory.resolve("cpu.cfs_period_us"), "" + PERIOD_US);
        Files.writeString(directory.resolve("cpu.cfs_quota_us"), "" + quotaUs);
      }
    } catch (IOException e) {
      Files.delete(directory);
      throw e;
    }
  }

  /** Moves a process here, from any other cap. */
  void add(ServerProcess process) throws IOException {
    Files.writeString(directory.resolve("cgroup.procs"), "" + process.pid());
  }

  /** Releases its processes. */
  @Override
  public void close() throws IOException {
    for (String pid : Files.readAllLines(directory.resolve("cgroup.procs"))) {
      Files.writeString(directory.resolveSibling("cgroup.procs"), pid);
    }
    Files.delete(directory);
  }
}
