package io.minikafka.audit;

import io.minikafka.caller.Caller;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Writes the events of one category in order. Those that arrive during an fsync share the next.
 *
 * <p>After a failed write it keeps the oldest events, counts the others, and retries. The first
 * write that succeeds is followed by an event that describes the gap. Any thread.
 */
final class EventQueue {
  private static final System.Logger LOG = System.getLogger(EventQueue.class.getName());

  /** Above this, new changes are refused and other events are dropped. */
  static final int MAX_BYTES = 512 << 10;

  static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Category category;
  private final EventLog log;
  private final AuditTrail.Dependencies dependencies;

  // Guarded by this.
  private final Deque<Pending> queue = new ArrayDeque<>();
  private long bytes;
  private boolean writing;
  private boolean retryScheduled;
  private @Nullable Gap gap;
  private long lost;

  private record Pending(EventLog.Entry entry, CompletableFuture<Optional<Refusal>> written) {}

  private record Gap(Instant from, BrokerError reason) {}

  EventQueue(Category category, EventLog log, AuditTrail.Dependencies dependencies) {
    this.category = category;
    this.log = log;
    this.dependencies = dependencies;
  }

  /** Why a change should not begin now. */
  Optional<Refusal> checkWritable() {
    return log.whyOffline(category)
        .map(reason ->
            Refusal.of(
                BrokerError.STORAGE_FAILED,
                "nothing was changed, because the audit trail is offline: %s; see docs/operate/audit.md"
                    .formatted(reason)))
        .or(() -> isFull() ? Optional.of(backlog()) : Optional.empty());
  }

  private synchronized boolean isFull() {
    return bytes > MAX_BYTES;
  }

  private static Refusal backlog() {
    return Refusal.of(BrokerError.THROTTLED, "too many audit events wait for the disk; retry");
  }

  /** Like {@link #add}, but drops the event if the queue is full. */
  CompletableFuture<Optional<Refusal>> offer(EventLog.Entry event) {
    synchronized (this) {
      if (isFull()) {
        openGap(Instant.ofEpochMilli(event.timeMs()), backlog());
        lost++;
        return CompletableFuture.completedFuture(Optional.of(backlog()));
      }
    }
    return add(event);
  }

  /** Completes after the first attempt to write the event, with its error. */
  CompletableFuture<Optional<Refusal>> add(EventLog.Entry event) {
    Pending pending = enqueue(event);
    startWriting();
    return pending.written;
  }

  private Pending enqueue(EventLog.Entry entry) {
    var pending = new Pending(entry, new CompletableFuture<>());
    synchronized (this) {
      queue.add(pending);
      bytes += entry.json().length;
    }
    return pending;
  }

  /** Completes after an attempt to write the events so far. */
  synchronized CompletableFuture<?> attempted() {
    return queue.isEmpty() ? CompletableFuture.completedFuture(null) : queue.getLast().written;
  }

  /** Present while events may be missing without a record of that. */
  synchronized Optional<BrokerError> gapReason() {
    return Optional.ofNullable(gap).map(Gap::reason);
  }

  private void startWriting() {
    synchronized (this) {
      if (writing || queue.isEmpty()) {
        return;
      }
      writing = true;
    }
    try {
      dependencies.writer().execute(this::write);
    } catch (RejectedExecutionException _) {
      onFailed(Refusal.of(BrokerError.SHUTTING_DOWN, "the broker is stopping"));
    }
  }

  private void write() {
    List<Pending> batch = nextBatch();
    Optional<Refusal> error;
    try {
      error = log.append(category, batch.stream().map(Pending::entry).toList());
    } catch (RuntimeException e) {
      LOG.log(Level.ERROR, "Failed to write audit events", e);
      error = Optional.of(Refusal.of(BrokerError.INTERNAL_ERROR, "see the broker's log"));
    }
    error.ifPresentOrElse(this::onFailed, () -> onWritten(batch));
  }

  private synchronized List<Pending> nextBatch() {
    List<Pending> batch = new ArrayList<>();
    long batchBytes = 0;
    for (Pending pending : queue) {
      batch.add(pending);
      batchBytes += pending.entry.json().length;
      if (batchBytes > MAX_BYTES / 4) {
        break;
      }
    }
    return batch;
  }

  private void onWritten(List<Pending> batch) {
    synchronized (this) {
      batch.forEach(_ -> bytes -= queue.removeFirst().entry.json().length);
      if (gap != null) {
        LOG.log(Level.INFO, "Audit events are written again; {0} were lost", lost);
        AuditEvent event =
            new EventDraft(Caller.BROKER, AuditAction.AUDIT_GAP, "")
                .detail("reason", EventDraft.text(gap.reason))
                .detail("from", gap.from)
                .detail("lost", lost)
                .build(dependencies.now(), BrokerError.NONE, 1);
        var _ = enqueue(EventLog.Entry.of(event));
        gap = null;
        lost = 0;
      }
      writing = false;
    }
    startWriting();
    batch.forEach(pending -> pending.written.complete(Optional.empty()));
  }

  private void onFailed(Refusal error) {
    List<Pending> failed;
    synchronized (this) {
      failed = List.copyOf(queue);
      openGap(Instant.ofEpochMilli(queue.getFirst().entry.timeMs()), error);
      // Half, so that the kept events never keep a deletion from starting.
      while (bytes > MAX_BYTES / 2) {
        bytes -= queue.removeLast().entry.json().length;
        lost++;
      }
      writing = false;
      if (!retryScheduled && error.error() != BrokerError.SHUTTING_DOWN) {
        retryScheduled = true;
        dependencies.timers().after(RETRY_NANOS, this::retry);
      }
    }
    failed.forEach(pending -> pending.written.complete(Optional.of(error)));
  }

  private void retry() {
    synchronized (this) {
      retryScheduled = false;
    }
    startWriting();
  }

  private void openGap(Instant from, Refusal error) {
    if (gap == null) {
      gap = new Gap(from, error.error());
      LOG.log(Level.WARNING, "Cannot write audit events: {0}", error.message());
    }
  }
}
