package io.minikafka.app.process;

import io.minikafka.text.output.ProcessOutput;
import io.quarkus.runtime.Quarkus;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Exits the process after a fatal error. The reason is static, because it is printed after Quarkus
 * has stopped. Any thread.
 */
public final class FatalExit {
  private static final int FAILED = 1;

  private static final AtomicReference<@Nullable String> REASON = new AtomicReference<>();

  private FatalExit() {}

  /** Starts a clean shutdown with exit code 1. The first reason is kept. */
  public static void because(String reason) {
    REASON.compareAndSet(null, reason);
    Quarkus.asyncExit(FAILED);
  }

  /** Halts the process when a clean shutdown cannot finish. */
  public static void now() {
    ProcessOutput.drain();
    Runtime.getRuntime().halt(FAILED);
  }

  /**
   * The JVM exits when the heap is full, but not when direct memory is. Requests would then fail at
   * random.
   */
  public static void outOfMemory(String reason) {
    because(
        ("out of memory: %s. Raise the limit (JAVA_OPTS=-XX:MaxDirectMemorySize=…) or lower "
                + "minikafka.net.total-in-flight-bytes, then restart; acknowledged records are safe")
            .formatted(reason));
  }

  /** For a thread's uncaught exception; see {@link #outOfMemory}. */
  static void ifOutOfMemory(Throwable failure) {
    if (failure instanceof OutOfMemoryError) {
      outOfMemory(String.valueOf(failure.getMessage()));
    }
  }

  /** One line for the operator; empty without a fatal error. */
  public static Optional<String> reason() {
    return Optional.ofNullable(REASON.get());
  }
}
