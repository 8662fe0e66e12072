package io.minikafka.undo;

import io.minikafka.broker.api.Feed;
import io.minikafka.broker.topics.TopicHistory.Outcome;
import io.minikafka.broker.topics.TopicHistory.Progress;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The progress of one restore. A slow reader gets only the latest, and never slows the restore. */
final class RestoreFeed implements Feed<Progress> {
  private static final long REPORT_BYTES = 4 << 20;

  private volatile boolean closed;

  // Guarded by this.
  private long doneBytes;
  private long totalBytes;
  private boolean changed = true;
  private @Nullable Result<Optional<Progress>> last;
  private @Nullable CompletableFuture<Result<Optional<Progress>>> waiting;

  void expect(long bytes) {
    update(() -> {
      totalBytes += bytes;
      changed = true;
    });
  }

  void advance(long bytes) throws RefusedException {
    requireOpen();
    update(() -> {
      changed |= (doneBytes + bytes) / REPORT_BYTES > doneBytes / REPORT_BYTES;
      doneBytes += bytes;
    });
  }

  void requireOpen() throws RefusedException {
    if (closed) {
      throw new RefusedException(
          BrokerError.CANCELLED, "the restore was cancelled, and nothing was changed");
    }
  }

  void finish(Result<Outcome> result) {
    update(() ->
        last =
            result.map(
                outcome -> Optional.of(new Progress(doneBytes, totalBytes, Optional.of(outcome)))));
  }

  @Override
  public CompletableFuture<Result<Optional<Progress>>> next() {
    var next = new CompletableFuture<Result<Optional<Progress>>>();
    update(() -> waiting = next);
    return next;
  }

  private void update(Runnable change) {
    CompletableFuture<Result<Optional<Progress>>> reader;
    Result<Optional<Progress>> part;
    synchronized (this) {
      change.run();
      if (waiting == null || (last == null && !changed)) {
        return;
      }
      reader = waiting;
      waiting = null;
      changed = false;
      if (last == null) {
        part = Result.done(Optional.of(new Progress(doneBytes, totalBytes, Optional.empty())));
      } else {
        part = last;
        last = Result.done(Optional.empty());
      }
    }
    reader.complete(part);
  }

  @Override
  public void close() {
    closed = true;
  }
}
