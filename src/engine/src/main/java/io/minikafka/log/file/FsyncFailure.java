package io.minikafka.log.file;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;

/**
 * The first failed fsync of a data directory. Nothing is fsynced after it, because the kernel may
 * have dropped the pages and would report success. Any thread.
 */
public final class FsyncFailure {
  private final AtomicBoolean occurred = new AtomicBoolean();
  private final BiConsumer<String, Throwable> listener;

  public FsyncFailure(BiConsumer<String, Throwable> listener) {
    this.listener = listener;
  }

  /** Only the first call reaches the listener. */
  public void report(String what, Throwable cause) {
    if (!occurred.getAndSet(true)) {
      listener.accept(what, cause);
    }
  }

  public boolean hasOccurred() {
    return occurred.get();
  }
}
