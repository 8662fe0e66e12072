package io.minikafka.broker.records.scan;

import io.minikafka.HeldOffsets;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.records.scan.TailItem.Field;
import io.minikafka.codec.Bytes;
import io.minikafka.partition.ReadResult;
import io.minikafka.partition.admin.DamagedRange;
import io.minikafka.record.Entry;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the committed records of one partition for a tail, and copies to the heap only as much of
 * each as a tail shows. Blocks; one thread at a time.
 */
public final class TailScan implements LogScanner.Visitor {
  /** Small, because decoded tiny records take several times their size on the heap. */
  private static final int READ_BYTES = 16 << 10;

  private static final int MAX_HEADERS = 100;
  private static final int MAX_HEADERS_BYTES = 1 << 20;

  private final LogScanner scanner = new LogScanner(new Visibility(false, false));
  private final Target target;
  private final Consumer<TailItem> items;
  private long position;
  private int copiedBytes;
  private @Nullable Skipped skipped;

  public TailScan(Target target, long from, Consumer<TailItem> items) {
    this.target = target;
    this.position = from;
    this.items = items;
  }

  public boolean isAtEnd() {
    return position >= target.partition().lastStableOffset();
  }

  /** Passes on the items of one read, and returns why the tail must end after them, if it must. */
  public Optional<Refusal> read() throws IOException {
    long end = target.partition().lastStableOffset();
    if (position >= end) {
      return refusalAt(position);
    }
    copiedBytes = 0;
    skipped = null;
    scanner.scan(target, position, end, READ_BYTES, this);
    position = scanner.position();
    Skipped range = skipped;
    if (range == null) {
      return Optional.empty();
    }
    if (range.reason() == Skipped.Reason.UNREADABLE) {
      return Optional.of(scanner.refusal(range));
    }
    Optional<Refusal> known = refusalAt(range.from());
    if (known.isEmpty() && range.reason() == Skipped.Reason.LOST) {
      items.accept(new TailItem.Gap(range.from(), range.to(), true, false));
      return known;
    }
    return known.or(() -> refuse(BrokerError.DAMAGED_RANGE, range.message()));
  }

  private Optional<Refusal> refusalAt(long offset) throws IOException {
    return switch (target
        .partition()
        .readCommitted(offset, 0, false, true)
        .orElseThrow()
        .result()) {
      case ReadResult.Entries entries -> {
        entries.blob().release();
        yield Optional.empty();
      }
      case ReadResult.Damaged(long from, long to) ->
          refuse(
              BrokerError.DAMAGED_RANGE,
              "offsets %d to %d of %s are corrupt (%s); the next readable offset is %d"
                  .formatted(from, to - 1, target.text(), cause(from), to));
      case ReadResult.OutOfRange(long start, long end) ->
          refuse(
              BrokerError.OFFSET_OUT_OF_RANGE,
              "offset %d is outside of %s, which has %s"
                  .formatted(offset, target.text(), HeldOffsets.inWords(start, end)));
      case ReadResult.Offline(String reason) ->
          refuse(
              BrokerError.STORAGE_FAILED, "%s cannot be read: %s".formatted(target.text(), reason));
    };
  }

  private String cause(long corruptFrom) {
    return target.partition().maintenance().damage().stream()
        .filter(range -> range.from() == corruptFrom)
        .map(DamagedRange::what)
        .findFirst()
        .orElse("damaged");
  }

  private static Optional<Refusal> refuse(BrokerError code, String message) {
    return Optional.of(Refusal.of(code, message));
  }

  @Override
  public void skipped(Skipped range) {
    skipped = range;
  }

  @Override
  public void gap(long from, long to, boolean unused) {
    // Every transaction leaves a gap, which would be reported as compaction.
    if (unused || !target.partition().transactionIndex().inUse()) {
      items.accept(new TailItem.Gap(Math.max(from, scanner.position()), to, false, unused));
    }
  }

  @Override
  public boolean visit(RecordFields record) {
    List<TailItem.Header> headers = new ArrayList<>();
    int limit = copiedBytes + MAX_HEADERS_BYTES;
    record.rewindHeaders();
    while (headers.size() < MAX_HEADERS && copiedBytes < limit && record.nextHeader()) {
      headers.add(
          new TailItem.Header(
              copy(record, record.nameAt, record.nameLength).orElseThrow(),
              copy(record, record.headerValueAt, record.headerValueLength)));
    }
    items.accept(
        new TailItem.Record(
            record.offset,
            record.timestamp,
            record.appendTime == Long.MIN_VALUE
                ? OptionalLong.empty()
                : OptionalLong.of(record.appendTime),
            copy(record, record.keyAt, record.keyLength),
            copy(record, record.valueAt, record.valueLength),
            record.headerCount,
            headers));
    // One compressed batch can hold more than the heap.
    copiedBytes += Entry.BODY + headers.size() * Long.BYTES;
    return copiedBytes < READ_BYTES;
  }

  private Optional<Field> copy(RecordFields record, int at, int length) {
    if (length < 0) {
      return Optional.empty();
    }
    byte[] prefix = new byte[Math.min(length, Field.MAX_BYTES)];
    record.buffer.get(at, prefix);
    copiedBytes += prefix.length;
    return Optional.of(new Field(Bytes.of(prefix), length));
  }
}
