package io.minikafka.log.part;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Runs numbered uploads on the calling thread and on up to two others. One request at a time would
 * limit a partition to about 40 MB/s on S3. The caller waits only for uploads that have begun, so a
 * busy executor delays nothing.
 */
public final class ParallelUploads {
  private static final int HELPERS = 2;

  /** Any thread. */
  public interface Upload {
    void run(int number) throws IOException;
  }

  private final int count;
  private final Upload upload;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  // Guarded by this.
  private int next;
  private int running;
  private @Nullable Throwable failure;

  private ParallelUploads(int count, Upload upload) {
    this.count = count;
    this.upload = upload;
  }

  /**
   * Returns or throws only when no upload is running. None begins after a failure.
   *
   * @param count at least 1
   */
  public static void run(Executor helpers, int count, Upload upload) throws IOException {
    ParallelUploads uploads = new ParallelUploads(count, upload);
    try {
      for (int i = 0; i < Math.min(HELPERS, count - 1); i++) {
        helpers.execute(uploads::work);
      }
    } catch (RejectedExecutionException e) {
      // The broker is stopping; the caller does the work alone.
    }
    uploads.work();
    uploads.ended.join();
    switch (uploads.failure()) {
      case null -> {}
      case IOException e -> throw e;
      case Error e -> throw e;
      case Throwable e -> throw (RuntimeException) e;
    }
  }

  private void work() {
    for (int number = begin(); number >= 0; number = begin()) {
      try {
        upload.run(number);
        end(null);
      } catch (IOException | RuntimeException | Error e) {
        end(e);
      }
    }
  }

  private synchronized int begin() {
    if (next == count || failure != null) {
      return -1;
    }
    running++;
    return next++;
  }

  private synchronized void end(@Nullable Throwable thrown) {
    running--;
    failure = failure == null ? thrown : failure;
    if (running == 0 && (next == count || failure != null)) {
      ended.complete(null);
    }
  }

  private synchronized @Nullable Throwable failure() {
    return failure;
  }
}
