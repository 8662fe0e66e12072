package io.minikafka.broker.logs;

import io.minikafka.Timers;
import io.minikafka.broker.api.Feed;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.records.scan.TailItem;
import io.minikafka.broker.records.scan.TailScan;
import io.minikafka.partition.Partition;
import io.minikafka.partition.PartitionStore;
import io.minikafka.result.BrokerError;
import io.minikafka.result.ReadErrors;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The records of one partition, one after the other, for somebody who looks at them: read on the
 * worker in small pieces, checked, and given at a bounded rate. Ends at the end of what is visible,
 * or waits there; ends before damage, and names it.
 */
final class TailFeed implements Feed<TailItem> {

  /** Between two looks for what came. */
  private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final Target target;
  private final Tail tail;
  private final Executor worker;
  private final Timers timers;
  private final Pace pace;
  private final BooleanSupplier isThere;
  private final Runnable onClose;

  // Of the one who is working on an answer.
  private final Deque<TailItem> items = new ArrayDeque<>();
  private Optional<Refusal> trouble = Optional.empty();
  private long left;
  private @Nullable TailScan scan;

  private volatile boolean closed;

  /**
   * @param isThere whether the topic is
   * @param onClose runs once
   */
  TailFeed(
      Target target,
      Tail tail,
      Executor worker,
      Timers timers,
      BooleanSupplier isThere,
      Runnable onClose) {
    this.target = target;
    this.tail = tail;
    this.left = tail.maxRecords();
    this.worker = worker;
    this.timers = timers;
    this.pace = new Pace(timers::nanoTime, tail.recordsPerSecond());
    this.isThere = isThere;
    this.onClose = onClose;
  }

  @Override
  public CompletableFuture<Result<Optional<TailItem>>> next() {
    CompletableFuture<Result<Optional<TailItem>>> answer = new CompletableFuture<>();
    if (items.isEmpty() || left <= 0) {
      goOn(answer);
    } else {
      give(answer);
    }
    return answer;
  }

  private void give(CompletableFuture<Result<Optional<TailItem>>> answer) {
    TailItem item = items.remove();
    left -= item instanceof TailItem.Record ? 1 : 0;
    long waitNanos = pace.after(1);
    if (waitNanos <= 0) {
      answer.complete(Result.done(Optional.of(item)));
    } else {
      timers.after(waitNanos, () -> answer.complete(Result.done(Optional.of(item))));
    }
  }

  private void goOn(CompletableFuture<Result<Optional<TailItem>>> answer) {
    worker.execute(() -> {
      try {
        look(answer);
      } catch (RuntimeException | Error e) {
        answer.completeExceptionally(e);
      }
    });
  }

  private void look(CompletableFuture<Result<Optional<TailItem>>> answer) {
    if (closed || left <= 0) {
      answer.complete(Result.done(Optional.empty()));
      return;
    }
    if (trouble.isEmpty()) {
      read();
    }
    if (!items.isEmpty()) {
      give(answer);
    } else if (trouble.isPresent()) {
      answer.complete(Result.refused(trouble.get()));
    } else if (scan != null && !scan.isAtEnd()) {
      goOn(answer);
    } else if (tail.follow()) {
      timers.after(LOOK_NANOS, () -> goOn(answer));
    } else {
      answer.complete(Result.done(Optional.empty()));
    }
  }

  private void read() {
    if (!isThere.getAsBoolean()) {
      trouble = refuse(BrokerError.UNKNOWN_TOPIC, "Topic '%s' was deleted".formatted(name()));
      return;
    }
    try {
      if (scan == null) {
        scan = new TailScan(target, begin(), items::add);
      }
      trouble = scan.read();
    } catch (IOException e) {
      trouble =
          target
              .partition()
              .closeReason()
              .or(() ->
                  refuse(
                      ReadErrors.of(e),
                      "reading %s failed: %s".formatted(target.text(), e.getMessage())));
    }
  }

  private long begin() throws IOException {
    Partition partition = target.partition();
    PartitionStore.Snapshot now = partition.snapshot();
    long end = Math.max(now.start(), partition.lastStableOffset());
    return switch (tail.start()) {
      case TailStart.At at -> at.offset();
      case TailStart.Newest newest ->
          Math.max(
              now.start(),
              Math.min(end, partition.transactionIndex().committedRecordsEnd()) - newest.offsets());
      case TailStart.Since since -> {
        long found = partition.offsetForTime(since.timestamp()).offset();
        yield found < 0 ? end : found;
      }
    };
  }

  private static Optional<Refusal> refuse(BrokerError code, String message) {
    return Optional.of(Refusal.of(code, message));
  }

  private String name() {
    return target.topic().name();
  }

  @Override
  public void close() {
    boolean first;
    synchronized (this) {
      first = !closed;
      closed = true;
    }
    if (first) {
      onClose.run();
    }
  }
}
