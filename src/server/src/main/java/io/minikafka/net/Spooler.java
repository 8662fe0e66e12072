package io.minikafka.net;

import io.minikafka.Timers;
import io.minikafka.disk.Spool;
import io.minikafka.time.LogRateLimiter;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Runs the I/O of all spooled frames on one thread, so that no event loop blocks. Thread-safe. */
public final class Spooler {
  private static final System.Logger LOG = System.getLogger(Spooler.class.getName());

  final Spool spool;
  private final Executor thread;
  private final Timers timers;
  private final AtomicLong heldBytes = new AtomicLong();
  private final LogRateLimiter warnings = new LogRateLimiter(Duration.ofMinutes(1));

  interface Io {
    void run() throws IOException;
  }

  /**
   * @param thread one thread that no fsync waits for; it must accept every task
   */
  public Spooler(Spool spool, Executor thread, Timers timers) {
    this.spool = spool;
    this.thread = thread;
    this.timers = timers;
  }

  /** The size of the read buffers that wait for a write, or for memory after a failed one. */
  long heldBytes() {
    return heldBytes.get();
  }

  void addHeldBytes(long bytes) {
    heldBytes.addAndGet(bytes);
  }

  /**
   * @param done receives whether {@code io} succeeded, on the spooler's thread
   */
  void submit(Io io, Consumer<Boolean> done) {
    thread.execute(() -> {
      boolean succeeded = false;
      try {
        io.run();
        succeeded = true;
      } catch (IOException e) {
        warn(e);
      } finally {
        done.accept(succeeded);
      }
    });
  }

  private void warn(IOException failure) {
    if (warnings.tryAcquire(timers.nanoTime())) {
      LOG.log(
          Level.WARNING,
          ("The temporary file for slow requests failed: %s. Producers on slow links can now delay"
                  + " others. Check the data directory's volume and its free space, and the open"
                  + " file limit. Logged at most once a minute.")
              .formatted(failure.getMessage()));
    }
  }
}
