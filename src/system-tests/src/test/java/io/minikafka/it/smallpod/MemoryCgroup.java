package io.minikafka.it.smallpod;

import static io.minikafka.it.smallpod.Cgroup.V1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A cgroup with a memory limit and no swap. */
public final class MemoryCgroup implements AutoCloseable {
  private final Cgroup cgroup;

  /** Throws if this user cannot create one. */
  public MemoryCgroup(long limitBytes) throws IOException {
    cgroup = new Cgroup("memory");
    try {
      Files.writeString(cgroup.file(V1 ? "memory.limit_in_bytes" : "memory.max"), "" + limitBytes);
      Path swap = cgroup.file(V1 ? "memory.memsw.limit_in_bytes" : "memory.swap.max");
      if (Files.exists(swap)) {
        Files.writeString(swap, "" + (V1 ? limitBytes : 0));
      }
    } catch (IOException e) {
      close();
      throw new IOException("cannot create a memory cgroup: " + e, e);
    }
  }

  /** See {@link Cgroup#prefix}. */
  public List<String> prefix() {
    return cgroup.prefix();
  }

  public long anonymousBytes() throws IOException {
    return stat(V1 ? "rss " : "anon ");
  }

  /** Includes the kernel's caches of files' metadata, which it would free on demand. */
  long kernelBytes() throws IOException {
    return V1
        ? Long.parseLong(Files.readString(cgroup.file("memory.kmem.usage_in_bytes")).strip())
        : stat("kernel ") + stat("sock ");
  }

  private long stat(String key) throws IOException {
    return Files.readAllLines(cgroup.file("memory.stat")).stream()
        .filter(line -> line.startsWith(key))
        .mapToLong(line -> Long.parseLong(line.substring(key.length())))
        .sum();
  }

  @Override
  public void close() throws IOException {
    cgroup.close();
  }
}
