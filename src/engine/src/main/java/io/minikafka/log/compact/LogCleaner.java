package io.minikafka.log.compact;

import io.minikafka.EngineObserver;
import io.minikafka.Timers;
import io.minikafka.disk.DiskFullException;
import io.minikafka.disk.OpenFileLimitException;
import io.minikafka.log.file.DirectorySettings;
import io.minikafka.log.segment.SegmentRetiredException;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Compacts the logs of a data directory one at a time. This needs memory for only one {@link
 * OffsetMap}, and leaves disk bandwidth to producers.
 *
 * <p>Call {@link #request} whenever a log may need compaction, and {@link #end} once at shutdown. A
 * failure ends a log's compaction until the next request.
 *
 * <p>Thread-safe. A compaction proceeds in steps, which run on the worker, or on the upload threads
 * for logs that use the bucket. Pauses between steps enforce any limit on bytes per second.
 */
public final class LogCleaner {
  private final Executor worker;
  private final Timers timers;
  private final EngineObserver observer;
  private final DirectorySettings settings;

  // Guarded by this.
  private final Set<LogCompactor> waiting = new LinkedHashSet<>();
  private @Nullable LogCompactor current;
  private boolean ended;

  /** Used only by the current compaction, on whichever thread runs its step. */
  private final CompactionBuffers buffers = new CompactionBuffers();

  public LogCleaner(
      Executor worker, Timers timers, EngineObserver observer, DirectorySettings settings) {
    this.worker = worker;
    this.timers = timers;
    this.observer = observer;
    this.settings = settings;
  }

  /** Queues a log that may need compaction. Never blocks. */
  public void request(LogCompactor log) {
    synchronized (this) {
      if (ended || !waiting.add(log) || current != null) {
        return;
      }
      next();
    }
    worker.execute(this::begin);
  }

  /** Selects the next log, if any. The caller holds this object's monitor. */
  private boolean next() {
    if (ended || waiting.isEmpty()) {
      current = null;
      buffers.releaseReadBuffer();
      return false;
    }
    current = waiting.iterator().next();
    waiting.remove(current);
    return true;
  }

  /** Starts no further steps. A running step is not interrupted. */
  public synchronized void end() {
    ended = true;
    waiting.clear();
  }

  private synchronized @Nullable LogCompactor current() {
    return ended ? null : current;
  }

  /**
   * Chooses the next step's executor. A step that may wait for the bucket uses the upload threads,
   * because appends need the worker.
   */
  private Executor executor() {
    LogCompactor log = current();
    return log != null
            && log.log().context().bucket().isPresent()
            && (log.log().settings().remoteStorage()
                || log.log().state().content().remoteCount() > 0)
        ? log.log().context().bucket().get().uploads()
        : worker;
  }

  private void begin() {
    LogCompactor log = current();
    boolean begun = false;
    try {
      begun = log != null && log.begin(buffers);
    } catch (IOException | RuntimeException | Error e) {
      failed(log, e);
    }
    if (begun) {
      executor().execute(this::step);
    } else {
      another();
    }
  }

  private void step() {
    LogCompactor log = current();
    long bytes = Compaction.DONE;
    try {
      bytes = log == null ? Compaction.DONE : log.step();
    } catch (IOException | RuntimeException | Error e) {
      failed(log, e);
    }
    if (log != null && bytes == Compaction.PASS_DONE) {
      // Back of the queue: a log with many keys must not starve the others, such as the offsets
      // log.
      request(log);
    }
    if (bytes == Compaction.DONE || bytes == Compaction.PASS_DONE) {
      another();
      return;
    }
    long bytesPerSecond = settings.compactionBytesPerSecond();
    if (bytesPerSecond <= 0 || bytes == 0) {
      executor().execute(this::step);
    } else {
      long pauseNanos = (long) (bytes * 1e9 / bytesPerSecond);
      timers.after(pauseNanos, () -> executor().execute(this::step));
    }
  }

  private void another() {
    synchronized (this) {
      if (!next()) {
        return;
      }
    }
    worker.execute(this::begin);
  }

  private void failed(@Nullable LogCompactor log, Throwable e) {
    if (log == null || log.log().isClosed()) {
      return;
    }
    if (e instanceof SegmentRetiredException) {
      // Retention or an offload has removed a segment, so start again without it.
      request(log);
      return;
    }
    boolean wants = e instanceof DiskFullException || e instanceof OpenFileLimitException;
    String reason = String.valueOf(e.getMessage());
    observer.onCompactionFailed(log.log().id(), wants, reason);
    if (!(e instanceof IOException)) {
      System.getLogger(LogCleaner.class.getName())
          .log(System.Logger.Level.WARNING, "compacting " + log.log().id() + " failed", e);
    }
  }
}
