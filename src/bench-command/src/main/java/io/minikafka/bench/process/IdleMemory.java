package io.minikafka.bench.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalDouble;
import java.util.concurrent.TimeUnit;

/**
 * Measures the resident memory of an idle Java process. It requests a full garbage collection with
 * {@code jcmd}, and then waits up to three seconds for a stable value. If this JDK has no {@code
 * jcmd}, it only waits. Stateless.
 */
public final class IdleMemory {
  private static final int COLLECTION_LIMIT_S = 30;
  private static final int MAX_POLLS = 30;
  private static final long POLL_MS = 100;
  private static final double STABLE_BYTES = 256 << 10;

  private IdleMemory() {}

  public static OptionalDouble residentBytes(LinuxProcess process)
      throws IOException, InterruptedException {
    collect(process);
    OptionalDouble last = process.residentBytes();
    for (int i = 0; i < MAX_POLLS && last.isPresent(); i++) {
      TimeUnit.MILLISECONDS.sleep(POLL_MS);
      OptionalDouble now = process.residentBytes();
      boolean isStable =
          now.isPresent() && Math.abs(now.getAsDouble() - last.getAsDouble()) < STABLE_BYTES;
      last = now;
      if (isStable) {
        break;
      }
    }
    return last;
  }

  /** Whether {@code jcmd} is available to request a collection. */
  public static boolean canCollect() {
    return Files.isExecutable(jcmd());
  }

  private static Path jcmd() {
    return Path.of(System.getProperty("java.home"), "bin", "jcmd");
  }

  private static void collect(LinuxProcess process) throws IOException, InterruptedException {
    if (!canCollect()) {
      return;
    }
    Process command =
        new ProcessBuilder(jcmd().toString(), Long.toString(process.pid()), "GC.run")
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    if (!command.waitFor(COLLECTION_LIMIT_S, TimeUnit.SECONDS)) {
      command.destroyForcibly();
    }
  }
}
