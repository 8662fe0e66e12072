package io.minikafka.log.flush;

import io.minikafka.disk.DiskFullException;
import io.minikafka.disk.OpenFileLimitException;
import io.minikafka.log.flush.LogFlusher.Staged;
import io.minikafka.log.journal.Journal;
import io.minikafka.log.journal.JournalFrame;
import io.minikafka.log.state.LogContext;
import io.minikafka.partition.Wakeups;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Makes many logs durable with one fsync: a round copies their pending bytes into the journal.
 *
 * <p>To the {@link GroupCommitter} this is one more log, so rounds run on its threads, one at a
 * time. A log that the journal cannot take is passed on to fsync its own segment. The journal is
 * created when two logs first wait together.
 */
public final class JournalCommitter extends FlushTarget implements FlushScheduler {
  /** Up to this, writing the bytes twice costs less than the fsync that it saves. */
  private static final int SMALL_ENTRY_BYTES = 32 << 10;

  /**
   * Added to that size for each log that waits for its own fsync. A short queue means that the disk
   * has requests to spare, and then its bandwidth is the limit.
   */
  private static final int BYTES_PER_WAITING_FSYNC = 2 << 10;

  /** Above this, a log fsyncs its own segment however many others wait. */
  private static final int MAX_ENTRY_BYTES = 128 << 10;

  /** A log that makes this many requests in a row stops waiting for a journal to be created. */
  private static final int LONE_REQUESTS = 16;

  /**
   * The delay of a checkpoint, in its usual intervals. A frame proves its logs' durable offsets, so
   * the checkpoint matters only if the journal is lost too.
   */
  private static final int CHECKPOINT_INTERVALS = 10;

  private static final int VOLUME_FRACTION = 16;
  private static final long CREATE_RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final LogContext context;
  private final long maxBytes;
  private final int maxEntryBytes;
  private final GroupCommitter committer;
  private final SegmentWriteBack writeBack;
  private final Object commitLock = new Object();

  // Guarded by queue.
  private final ArrayDeque<LogFlusher> queue = new ArrayDeque<>();
  private @Nullable LogFlusher lastRequester;
  private int requestsInARow;

  // Used by the running round.
  private final List<Staged> staged = new ArrayList<>();
  private final List<LogFlusher> bypassing = new ArrayList<>();
  private int flushedLogs;
  private long appendNanos;
  private volatile boolean checkpointScheduled;

  // Written under commitLock.
  private @Nullable Journal journal;
  private volatile @Nullable JournalTrimmer trimmer;
  private long createAtNanos;
  private boolean closed;

  /**
   * @param limitBytes of the journal; 0 disables it
   */
  public JournalCommitter(LogContext context, GroupCommitter committer, long limitBytes)
      throws IOException {
    this.context = context;
    this.committer = committer;
    this.writeBack = new SegmentWriteBack(context);
    long bytes = Math.min(limitBytes, context.disk().totalBytes(context.data()) / VOLUME_FRACTION);
    this.maxBytes = bytes < 4096 ? 0 : bytes;
    this.maxEntryBytes = (int) Math.min(MAX_ENTRY_BYTES, maxBytes / 4);
    this.createAtNanos = context.timers().nanoTime();
  }

  /** Goes through the journal if that is cheaper. */
  @Override
  public void request(LogFlusher log, int appends, int pendingBytes) {
    boolean shared = maxBytes > 0 && pendingBytes <= maxEntryBytes && enqueue(log);
    if (shared && trimmer != null) {
      // A journal fsync is cheap, so delaying it to batch more appends only lowers the rate.
      committer.requestNow(this);
    } else {
      committer.request(shared ? this : log, appends);
    }
  }

  private boolean enqueue(LogFlusher log) {
    synchronized (queue) {
      requestsInARow = log.equals(lastRequester) ? Math.min(requestsInARow + 1, LONE_REQUESTS) : 1;
      lastRequester = log;
      if ((trimmer != null || requestsInARow < LONE_REQUESTS) && !log.queued) {
        log.queued = true;
        queue.add(log);
      }
      return log.queued;
    }
  }

  private LogFlusher dequeue() {
    synchronized (queue) {
      LogFlusher log = queue.remove();
      log.queued = false;
      return log;
    }
  }

  @Override
  int flush() throws IOException {
    int waiting;
    synchronized (queue) {
      waiting = queue.size();
    }
    flushedLogs = 0;
    try {
      synchronized (commitLock) {
        if (waiting > 1 && trimmer == null && !closed) {
          create();
        }
        Journal target = journal;
        JournalTrimmer started = trimmer;
        if (target != null && started != null && !closed) {
          commit(target, started, waiting);
        } else {
          for (int i = 0; i < waiting; i++) {
            bypassing.add(dequeue());
          }
        }
      }
      bypassing.forEach(committer::requestNow);
      if (flushedLogs > 0) {
        Wakeups.batch(this::acknowledge);
        scheduleCheckpoint();
        writeBack.afterCommit(appendNanos);
      }
      return flushedLogs;
    } finally {
      staged.clear();
      bypassing.clear();
    }
  }

  private void scheduleCheckpoint() {
    if (!checkpointScheduled) {
      checkpointScheduled = true;
      // The checkpointer waits for the last interval.
      context.schedule(
          (CHECKPOINT_INTERVALS - 1) * context.settings().checkpointIntervalMs(),
          () -> {
            checkpointScheduled = false;
            context.checkpoints().soon();
          });
    }
  }

  private void acknowledge() {
    for (Staged part : staged) {
      if (part.hasEntry()) {
        part.acknowledge();
      }
    }
  }

  private void create() throws IOException {
    long now = context.timers().nanoTime();
    if (now - createAtNanos < 0) {
      return;
    }
    Journal target = journal;
    if (target == null) {
      long salt = (now * 0x9E3779B97F4A7C15L + context.wallClock().millis()) | 1;
      target =
          new Journal(
              context.disk(),
              context.data(),
              context.reserve(),
              context.freeSpace(),
              maxBytes,
              salt);
      journal = target;
    }
    try {
      target.create();
      trimmer = new JournalTrimmer(context, target, commitLock, maxBytes / 2);
    } catch (DiskFullException | OpenFileLimitException e) {
      createAtNanos = now + CREATE_RETRY_NANOS;
    }
  }

  private void commit(Journal target, JournalTrimmer started, int waiting) throws IOException {
    boolean committed = false;
    try {
      fill(target.frame(), waiting);
      committed = target.frame().isEmpty() || append(target, started);
    } finally {
      for (Staged part : staged) {
        part.release(committed);
        if (!committed) {
          bypassing.add(part.flusher());
        }
      }
    }
  }

  /** Takes only the logs that waited when the round began, so none is taken twice. */
  private void fill(JournalFrame frame, int waiting) {
    frame.clear();
    int backlog = committer.backlog();
    for (int i = 0; i < waiting; i++) {
      if (!frame.hasSpaceFor(maxEntryBytes)) {
        committer.requestNow(this);
        return;
      }
      LogFlusher log = dequeue();
      Staged part = log.stage(frame, entryLimit(backlog + bypassing.size()));
      if (part == null) {
        bypassing.add(log);
      } else {
        staged.add(part);
      }
    }
  }

  private int entryLimit(long waitingFsyncs) {
    return (int)
        Math.min(maxEntryBytes, SMALL_ENTRY_BYTES + BYTES_PER_WAITING_FSYNC * waitingFsyncs);
  }

  private boolean append(Journal target, JournalTrimmer started) throws IOException {
    if (!target.allocate() && !(started.rotate() && target.allocate())) {
      context.observer().onJournalFull();
      return false;
    }
    long before = target.position();
    long beganNanos = context.timers().nanoTime();
    long sequence = target.append();
    appendNanos = context.timers().nanoTime() - beganNanos;
    for (Staged part : staged) {
      if (part.hasEntry()) {
        started.committed(part.sync(), sequence, part.segment());
        writeBack.journaled(
            part.sync(), part.segment(), part.position(), part.state().content().endPosition());
        flushedLogs++;
      }
    }
    context.observer().onJournalCommit(target.position() - before);
    return true;
  }

  /** Removes all frames so far from the journal's files, while commits continue. */
  public CompletableFuture<Void> erase() {
    synchronized (commitLock) {
      return trimmer == null ? CompletableFuture.completedFuture(null) : trimmer.erase();
    }
  }

  /** Bytes that a restart after a crash would replay. */
  public long usedBytes() {
    JournalTrimmer started = trimmer;
    return started == null ? 0 : started.usedBytes();
  }

  /** Closes the journal's files without deleting them. */
  public void close() throws IOException {
    synchronized (commitLock) {
      closed = true;
      if (trimmer != null) {
        trimmer.stop();
      }
      if (journal != null) {
        journal.close();
      }
    }
  }

  @Override
  public String toString() {
    return "the journal";
  }
}
