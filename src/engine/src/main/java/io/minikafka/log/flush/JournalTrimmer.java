package io.minikafka.log.flush;

import io.minikafka.disk.DiskFullException;
import io.minikafka.disk.OpenFileLimitException;
import io.minikafka.log.file.Reserve;
import io.minikafka.log.journal.Journal;
import io.minikafka.log.segment.SegmentFile;
import io.minikafka.log.state.LogContext;
import io.minikafka.log.state.SegmentSync;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Rotates the journal, fsyncs the segments that depend on the older file, and then frees that file.
 *
 * <p>The fsyncs run on the worker. They are paced to finish when the current file is half full or
 * half as old as it may get, so that commits do not queue behind a burst of them. They run in
 * concurrent groups, which share a commit of the file system's own journal.
 */
final class JournalTrimmer {
  private static final long STEP_MS = 10;
  private static final long RETRY_MS = 1000;

  /**
   * A file's greatest age, in dirty-force intervals. Each trim fsyncs every written segment, while
   * an older file takes more space and longer to replay.
   */
  private static final int MAX_AGE_INTERVALS = 10;

  /** Lets other tasks use the worker in between. */
  private static final int MAX_FSYNCS_PER_STEP = 128;

  /** Concurrent fsyncs keep the disk's queue filled and share its cache flushes. */
  private static final int MAX_TASKS = 8;

  private final LogContext context;
  private final Journal journal;
  private final Object commitLock;
  private final long fileBytes;
  private final long maxAgeMs;

  // Guarded by commitLock: the logs with entries in the current file, and its first frame.
  private List<SegmentSync> logs = new ArrayList<>();
  private long firstSequence = 1;

  /** Bytes used in the older file; 0 when it is free. */
  private volatile long olderBytes;

  private volatile boolean stopped;

  /** The erasure that waits for the passes, which are then not paced. Set under commitLock. */
  private volatile CompletableFuture<Void> erased = CompletableFuture.completedFuture(null);

  JournalTrimmer(LogContext context, Journal journal, Object commitLock, long fileBytes) {
    this.context = context;
    this.journal = journal;
    this.commitLock = commitLock;
    this.fileBytes = fileBytes;
    this.maxAgeMs = MAX_AGE_INTERVALS * context.settings().dirtyForceIntervalMs();
  }

  /** Records a committed entry; under the commit lock. */
  void committed(SegmentSync log, long sequence, SegmentFile segment) {
    if (log.journaled(journal, sequence, segment) < firstSequence) {
      if (logs.isEmpty()) {
        rotateAfter(maxAgeMs, firstSequence);
      }
      logs.add(log);
    }
  }

  private void fail(IOException cause) {
    if (!stopped) {
      context.failure().report("journaled segments", cause);
    }
  }

  private void rotateAfter(long delayMs, long fileSequence) {
    context.schedule(
        delayMs,
        () -> {
          synchronized (commitLock) {
            if (isRunning() && firstSequence == fileSequence && !rotate()) {
              rotateAfter(RETRY_MS, fileSequence);
            }
          }
        });
  }

  /** Returns false if the other file is not free or this one is empty; under the commit lock. */
  boolean rotate() {
    if (olderBytes > 0 || logs.isEmpty()) {
      return false;
    }
    olderBytes = journal.position();
    firstSequence = journal.rotate();
    context.schedule(STEP_MS, new Pass(logs, firstSequence));
    logs = new ArrayList<>();
    return true;
  }

  /** See {@link JournalCommitter#erase}; under the commit lock. */
  CompletableFuture<Void> erase() {
    journal.markForErasure();
    if (erased.isDone()) {
      erased = new CompletableFuture<>();
      continueErasure();
    }
    return erased;
  }

  private void continueErasure() {
    synchronized (commitLock) {
      try {
        if (!isRunning()) {
          erased.completeExceptionally(new IOException("the broker is stopping"));
        } else if (olderBytes == 0 && journal.eraseUnused()) {
          erased.complete(null);
        } else {
          rotate();
          context.schedule(STEP_MS, this::continueErasure);
        }
      } catch (IOException e) {
        erased.completeExceptionally(e);
        fail(e);
      }
    }
  }

  long usedBytes() {
    return olderBytes + journal.position();
  }

  void stop() {
    stopped = true;
    erased.completeExceptionally(new IOException("the broker is stopping"));
  }

  private boolean isRunning() {
    return !stopped && !context.failure().hasOccurred();
  }

  /** Frees one file, in steps. */
  private final class Pass implements Runnable {
    private final List<SegmentSync> dependents;
    private final long endSequence;
    private final long startNanos = context.timers().nanoTime();
    private final AtomicInteger next = new AtomicInteger();
    private final AtomicInteger running = new AtomicInteger();
    private volatile boolean retry;
    private int done;

    Pass(List<SegmentSync> dependents, long endSequence) {
      this.dependents = dependents;
      this.endSequence = endSequence;
    }

    /** Starts a step. Its last task to finish schedules the next. */
    @Override
    public void run() {
      double age = (context.timers().nanoTime() - startNanos) / 1e6 / maxAgeMs;
      double progress = Math.min(1, 2 * Math.max(age, (double) journal.position() / fileBytes));
      int groups = (int) Math.ceil(progress * dependents.size() / MAX_TASKS);
      int due =
          erased.isDone() ? Math.min(groups * MAX_TASKS, dependents.size()) : dependents.size();
      int to = Math.max(done, Math.min(due, done + MAX_FSYNCS_PER_STEP));
      int tasks = Math.clamp(to - done, 1, MAX_TASKS);
      next.set(done);
      running.set(tasks);
      retry = false;
      Runnable task =
          () -> {
            attempt(() -> fsyncUpTo(to));
            if (running.decrementAndGet() == 0) {
              endStep(to, to < due ? 0 : STEP_MS);
            }
          };
      for (int i = 1; i < tasks; i++) {
        context.worker().execute(task);
      }
      task.run();
    }

    private void fsyncUpTo(int to) throws IOException {
      for (int i = next.getAndIncrement(); i < to && isRunning(); i = next.getAndIncrement()) {
        dependents.get(i).forceJournaled();
      }
    }

    private void endStep(int to, long delayMs) {
      if (!retry && isRunning()) {
        done = to;
        if (done < dependents.size()) {
          context.schedule(delayMs, this);
          return;
        }
        attempt(() -> {
          // The frames may be the only evidence of their logs' durable offsets.
          context.checkpoints().writeDurably();
          journal.trim(endSequence);
          olderBytes = 0;
        });
      }
      if (retry && isRunning()) {
        context.schedule(RETRY_MS, this);
      }
    }

    private void attempt(Reserve.Task work) {
      try {
        work.run();
      } catch (DiskFullException | OpenFileLimitException e) {
        // If it was a segment's fsync that failed, the retry reports that as fatal.
        retry = true;
      } catch (IOException e) {
        fail(e);
      }
    }
  }
}
