package io.minikafka.it.smallpod;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/** A child of this process's cgroup (v1 or v2) for one controller. */
public final class Cgroup implements AutoCloseable {
  private static final Path ROOT = Path.of("/sys/fs/cgroup");

  static final boolean V1 = Files.isDirectory(ROOT.resolve("memory"));

  private final Path dir;

  /** Throws if this user cannot create one. */
  public Cgroup(String controller) throws IOException {
    try {
      dir = own(V1 ? controller : "").resolve("minikafka-test-" + UUID.randomUUID());
      Files.createDirectory(dir);
    } catch (IOException e) {
      throw new IOException("cannot create a " + controller + " cgroup: " + e, e);
    }
  }

  private static Path own(String controller) throws IOException {
    for (String line : Files.readAllLines(Path.of("/proc/self/cgroup"))) {
      String[] fields = line.split(":", 3);
      if (List.of(fields[1].split(",", -1)).contains(controller)) {
        Path own = ROOT.resolve(controller).resolve(fields[2].substring(1));
        // A container may see its own cgroup as the root.
        return Files.isDirectory(own) ? own : ROOT.resolve(controller);
      }
    }
    throw new IOException("this process has none");
  }

  /**
   * A prefix that runs a command in this cgroup, with the launcher's own JVM options. Words of the
   * form {@code NAME=VALUE} after it set variables.
   */
  public List<String> prefix() {
    String join = "echo $$ >\"$0\" && exec env -u JAVA_OPTS \"$@\"";
    return List.of("sh", "-c", join, file("cgroup.procs").toString());
  }

  Path file(String name) {
    return dir.resolve(name);
  }

  @Override
  public void close() throws IOException {
    Files.deleteIfExists(dir);
  }
}
