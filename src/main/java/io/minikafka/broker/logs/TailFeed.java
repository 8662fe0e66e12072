package io.minikafka.broker.logs;

import io.minikafka.HeldOffsets;
import io.minikafka.Timers;
import io.minikafka.broker.api.Feed;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.kafkabatch.BatchExpansion;
import io.minikafka.kafkabatch.OutputBuffer;
import io.minikafka.partition.CommittedRead;
import io.minikafka.partition.Partition;
import io.minikafka.partition.PartitionStore;
import io.minikafka.partition.ReadResult;
import io.minikafka.partition.admin.DamagedRange;
import io.minikafka.record.BatchMarker;
import io.minikafka.record.CorruptEntryException;
import io.minikafka.record.Entry;
import io.minikafka.record.RecordCursor;
import io.minikafka.record.RecordView;
import io.minikafka.result.BrokerError;
import io.minikafka.result.ReadErrors;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * The records of one partition, one after the other, for somebody who looks at them: read on the
 * worker in small pieces, checked, and given at a bounded rate. Ends at the end of what is visible,
 * or waits there; ends before damage, and names it.
 */
final class TailFeed implements Feed<TailItem> {
  /** Small, because decoded tiny records take several times their size on the heap. */
  private static final int READ_BYTES = 16 << 10;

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
  private long next = -1;
  private OptionalLong appendTime = OptionalLong.empty();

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
    worker.execute(
        () -> {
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
    } else if (next < target.partition().lastStableOffset()) {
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
      if (next < 0) {
        next = begin();
      }
      CommittedRead read =
          target.partition().readCommitted(next, READ_BYTES, true, true).orElseThrow();
      switch (read.result()) {
        case ReadResult.Entries entries -> decode(entries, read.aborted());
        case ReadResult.Damaged damaged -> trouble = damage(damaged);
        case ReadResult.OutOfRange range ->
            trouble =
                refuse(
                    BrokerError.OFFSET_OUT_OF_RANGE,
                    "offset %d is outside of %s, which has %s"
                        .formatted(
                            next, target.text(), HeldOffsets.inWords(range.start(), range.end())));
        case ReadResult.Offline offline ->
            trouble =
                refuse(
                    BrokerError.STORAGE_FAILED,
                    "%s cannot be read: %s".formatted(target.text(), offline.reason()));
      }
    } catch (CorruptEntryException e) {
      trouble = refuse(BrokerError.DAMAGED_RANGE, target.text() + ": " + e.getMessage());
    } catch (IOException e) {
      trouble =
          refuse(
              ReadErrors.of(e), "reading %s failed: %s".formatted(target.text(), e.getMessage()));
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

  /** A batch can be larger than the free heap, so it is decoded off the heap. */
  private void decode(ReadResult.Entries entries, Predicate<BatchMarker> aborted)
      throws IOException {
    int length = entries.blob().length();
    try (OutputBuffer stored = new OutputBuffer(length)) {
      entries.blob().copyTo(stored.buffer());
      ByteBuffer in = stored.buffer().flip();
      if (!target.partition().hasKafkaBatches()) {
        walk(in, entries.nextOffset());
        return;
      }
      try (OutputBuffer out = new OutputBuffer(READ_BYTES)) {
        long end = BatchExpansion.expand(in, next, READ_BYTES, true, aborted, out);
        walk(out.buffer().limit(out.size()), end);
      }
    } finally {
      entries.blob().release();
    }
  }

  private void walk(ByteBuffer in, long behind) {
    RecordCursor cursor = new RecordCursor(in, 0, in.limit());
    while (cursor.next() && Entry.checksumHolds(in, cursor.position())) {
      switch (cursor.type()) {
        case BATCH_HEADER ->
            appendTime = OptionalLong.of(BatchMarker.read(in, cursor.position()).appendTime());
        case GAP -> {
          // Every transaction leaves a gap, which would be reported as compaction.
          if (cursor.isLostGap() || !target.partition().transactionIndex().inUse()) {
            items.add(
                new TailItem.Gap(
                    Math.max(next, cursor.offset()), cursor.nextOffset(), cursor.isLostGap()));
          }
        }
        case KAFKA_BATCH -> throw new CorruptEntryException(next, "corrupt Kafka batch");
        case RECORD -> {
          if (cursor.offset() >= next) {
            items.add(TailRecords.copy(new RecordView(in, cursor.position()), appendTime));
          }
        }
      }
      next = Math.max(next, cursor.nextOffset());
    }
    if (cursor.position() < in.limit()) {
      throw new CorruptEntryException(next, "invalid length or checksum");
    }
    next = behind;
  }

  private Optional<Refusal> damage(ReadResult.Damaged damaged) {
    String cause =
        target.partition().maintenance().damage().stream()
            .filter(range -> range.from() == damaged.from())
            .map(DamagedRange::what)
            .findFirst()
            .orElse("damaged");
    return refuse(
        BrokerError.DAMAGED_RANGE,
        "offsets %d to %d of %s are corrupt (%s); the next readable offset is %d"
            .formatted(damaged.from(), damaged.to() - 1, target.text(), cause, damaged.to()));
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
