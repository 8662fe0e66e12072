package io.minikafka.cluster.log;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Whether a replica has ended, by a fatal error or by being closed. Both are final. Any thread. */
public final class Lifecycle {
  private final Consumer<String> fatal;
  private final AtomicReference<@Nullable String> ended = new AtomicReference<>();
  private volatile Runnable onEnd = () -> {};

  /**
   * @param fatal told of the first failure, unless the replica was closed before it
   */
  public Lifecycle(Consumer<String> fatal) {
    this.fatal = fatal;
  }

  /** Ends the replica, and returns an exception for the caller to throw. */
  public IOException fail(String reason) {
    if (end(reason)) {
      fatal.accept(reason);
    }
    return new IOException(reason);
  }

  /** Like {@link #fail(String)}, and adds the cause's message. */
  public IOException fail(String what, Throwable cause) {
    IOException failure =
        fail(what + ": " + (cause.getMessage() == null ? cause : cause.getMessage()));
    failure.initCause(cause);
    return failure;
  }

  public void close() {
    end("the broker has left the cluster");
  }

  public boolean hasEnded() {
    return ended.get() != null;
  }

  /** Throws if the replica has ended. */
  public void check() throws IOException {
    String reason = ended.get();
    if (reason != null) {
      throw new IOException(reason);
    }
  }

  void onEnd(Runnable wakeWaiters) {
    onEnd = wakeWaiters;
  }

  private boolean end(String reason) {
    boolean first = ended.compareAndSet(null, reason);
    if (first) {
      onEnd.run();
    }
    return first;
  }
}
