package io.minikafka.broker.records.scan;

import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.records.scan.Skipped.Reason;
import io.minikafka.result.Refusal;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Reads one partition in short steps, for a caller that must not miss a record. It passes aborted
 * and deleted records, and is refused at those that cannot be read. Blocks; one thread at a time.
 */
public final class RecordScan {
  private static final int STEP_BYTES = 1 << 20;

  /** A step near its end reads only this much for each remaining offset. */
  private static final int OFFSET_BYTES = 1 << 10;

  private static final int PICK_BYTES = 16 << 10;

  /** A wanted offset this far from the next gets a read of only its own entry. */
  private static final int SPARSE_OFFSETS = 32;

  private final Target target;
  private final LogScanner scanner;
  private final Current current = new Current();
  private long position;

  /** The record that is being visited. The object is reused for the next one. */
  public static final class Current {
    private RecordFields fields = new RecordFields();

    public RecordFields fields() {
      return fields;
    }

    public long offset() {
      return fields.offset;
    }

    public long timestamp() {
      return fields.timestamp;
    }

    public long appendTimeMs() {
      return fields.appendTime;
    }

    public boolean isTombstone() {
      return fields.valueLength < 0;
    }

    /** Whether it is in a transaction that is open, or that follows an open one. */
    public boolean isPending() {
      return fields.transaction == TransactionOutcome.PENDING;
    }

    public RawRecord raw() {
      return RawRecord.of(fields, fields.timestamp);
    }
  }

  /**
   * @param nanoTime ends a step whose records are slow to visit
   */
  public RecordScan(Target target, LongSupplier nanoTime) {
    this.target = target;
    this.scanner = new LogScanner(new Visibility(false, true), new StepTimer(nanoTime, false));
  }

  /** Where the next step starts. If a visitor has thrown, this is the offset of its record. */
  public long position() {
    return position;
  }

  public void seek(long offset) {
    position = offset;
  }

  /**
   * Visits the next records.
   *
   * @param to above the position, and at most the high watermark
   */
  public Optional<Refusal> step(long to, Consumer<Current> visitor) {
    return read(to, Math.clamp((to - position) * OFFSET_BYTES, OFFSET_BYTES, STEP_BYTES), visitor);
  }

  /**
   * Visits the records at some offsets, and removes the offsets that it has passed. An offset
   * without a record is not visited. It moves the position.
   */
  public Optional<Refusal> pick(NavigableSet<Long> offsets, Consumer<Current> visitor) {
    Optional<Refusal> error = Optional.empty();
    while (!offsets.isEmpty() && error.isEmpty()) {
      seek(offsets.first());
      try {
        error =
            read(
                offsets.last() + 1,
                pickBytes(offsets),
                record -> {
                  if (offsets.contains(record.offset())) {
                    visitor.accept(record);
                  }
                });
      } finally {
        offsets.headSet(position).clear();
      }
    }
    return error;
  }

  /** The size of the read for the first of the wanted offsets, which can be far apart. */
  public static int pickBytes(NavigableSet<Long> offsets) {
    Long second = offsets.higher(offsets.first());
    boolean dense = second != null && second - offsets.first() < SPARSE_OFFSETS;
    return dense ? PICK_BYTES : LogScanner.ONE_ENTRY_BYTES;
  }

  private Optional<Refusal> read(long to, int maxBytes, Consumer<Current> visitor) {
    var adapter =
        new LogScanner.Visitor() {
          Optional<Refusal> error = Optional.empty();

          @Override
          public boolean visit(RecordFields record) {
            current.fields = record;
            visitor.accept(current);
            return true;
          }

          @Override
          public void skipped(Skipped range) {
            if (range.reason() != Reason.DELETED && range.reason() != Reason.LOST) {
              error = Optional.of(scanner.refusal(range));
            }
          }
        };
    try {
      scanner.scan(target, position, to, maxBytes, adapter);
    } finally {
      position = scanner.position();
    }
    return adapter.error.map(why -> target.partition().closeReason().orElse(why));
  }
}
