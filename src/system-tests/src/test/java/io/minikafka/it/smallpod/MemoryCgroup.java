package io.minikafka.it.smallpod;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/** A child of this process's cgroup (v1 or v2) with a memory limit and no swap. */
public final class MemoryCgroup implements AutoCloseable {
  private static final Path ROOT = Path.of("/sys/fs/cgroup");

  private final boolean v1 = Files.isDirectory(ROOT.resolve("memory"));
  private final Path dir;

  /** Throws if this user cannot create one. */
  public MemoryCgroup(long limitBytes) throws IOException {
    if (!Files.isDirectory(ROOT)) {
      throw new IOException("a memory limit needs Linux cgroups");
    }
    dir = ownCgroup().resolve("minikafka-test-" + UUID.randomUUID());
    try {
      Files.createDirectory(dir);
      Files.writeString(dir.resolve(v1 ? "memory.limit_in_bytes" : "memory.max"), "" + limitBytes);
      Path swap = dir.resolve(v1 ? "memory.memsw.limit_in_bytes" : "memory.swap.max");
      if (Files.exists(swap)) {
        Files.writeString(swap, "" + (v1 ? limitBytes : 0));
      }
    } catch (IOException e) {
      close();
      throw new IOException("cannot create a memory cgroup: " + e, e);
    }
  }

  private Path ownCgroup() throws IOException {
    String controller = v1 ? "memory" : "";
    for (String line : Files.readAllLines(Path.of("/proc/self/cgroup"))) {
      String[] fields = line.split(":", 3);
      if (fields[1].equals(controller)) {
        Path own = ROOT.resolve(controller).resolve(fields[2].substring(1));
        // A container may see its own cgroup as the root.
        return Files.isDirectory(own) ? own : ROOT.resolve(controller);
      }
    }
    throw new IOException("this process has no memory cgroup");
  }

  /**
   * A prefix that runs a command in this cgroup, with the launcher's own JVM options. Words of the
   * form {@code NAME=VALUE} after it set variables.
   */
  public List<String> prefix() {
    String join = "echo $$ >\"$0\" && exec env -u JAVA_OPTS \"$@\"";
    return List.of("sh", "-c", join, dir.resolve("cgroup.procs").toString());
  }

  public long anonymousBytes() throws IOException {
    return stat(v1 ? "rss " : "anon ");
  }

  /** Includes the kernel's caches of files' metadata, which it would free on demand. */
  long kernelBytes() throws IOException {
    return v1
        ? Long.parseLong(Files.readString(dir.resolve("memory.kmem.usage_in_bytes")).strip())
        : stat("kernel ") + stat("sock ");
  }

  private long stat(String key) throws IOException {
    return Files.readAllLines(dir.resolve("memory.stat")).stream()
        .filter(line -> line.startsWith(key))
        .mapToLong(line -> Long.parseLong(line.substring(key.length())))
        .sum();
  }

  @Override
  public void close() throws IOException {
    Files.deleteIfExists(dir);
  }
}
