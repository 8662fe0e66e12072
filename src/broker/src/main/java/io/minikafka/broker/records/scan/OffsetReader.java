package io.minikafka.broker.records.scan;

import io.minikafka.broker.data.Locator.Target;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/**
 * Reads the records at given offsets, whatever their transaction's outcome. A Kafka batch is
 * verified and decompressed from its start, so ascending offsets share one pass over it. Blocks;
 * used once.
 */
public final class OffsetReader implements LogScanner.Visitor {
  private static final int READ_BYTES = 64 << 10;

  /** An offset this far from the next gets a read of only its own entry. */
  private static final int SPARSE_OFFSETS = 256;

  private final LogScanner scanner = new LogScanner(Visibility.ALL);
  private final Target target;
  private final List<Long> offsets;
  private final RecordReceiver<RecordFields> receiver;

  /** The index of the first offset that the receiver has not seen. */
  private int next;

  /** The index at which the offsets stop ascending, or leave the log. */
  private int runEnd;

  private boolean stopped;

  private OffsetReader(Target target, List<Long> offsets, RecordReceiver<RecordFields> receiver) {
    this.target = target;
    this.offsets = offsets;
    this.receiver = receiver;
  }

  /** Passes the outcome of each offset to the receiver, in the order of the list. */
  public static void readEach(
      Target target, List<Long> offsets, RecordReceiver<RecordFields> receiver) {
    new OffsetReader(target, offsets, receiver).read();
  }

  /** Applies a function to the record at one offset. */
  public static <T> Result<T> readOne(
      Target target, long offset, Function<RecordFields, T> reader) {
    var result = new AtomicReference<Result<T>>();
    readEach(
        target,
        List.of(offset),
        (_, record) -> {
          result.set(record.map(reader));
          return false;
        });
    return Objects.requireNonNull(result.get());
  }

  private void read() {
    while (!stopped && next < offsets.size()) {
      if (next == runEnd) {
        findRun();
      }
      if (next == runEnd) {
        pass(missing());
        runEnd = next;
      } else {
        long from = offsets.get(next);
        boolean dense = next + 1 < runEnd && offsets.get(next + 1) - from < SPARSE_OFFSETS;
        int bytes = dense ? READ_BYTES : LogScanner.ONE_ENTRY_BYTES;
        scanner.scan(target, from, offsets.get(runEnd - 1) + 1, bytes, this);
        passMissingBefore(scanner.position());
      }
    }
  }

  private void findRun() {
    long end = target.partition().highWatermark();
    long least = 0;
    while (runEnd < offsets.size() && offsets.get(runEnd) >= least && offsets.get(runEnd) < end) {
      least = offsets.get(runEnd++);
    }
  }

  @Override
  public boolean visit(RecordFields record) {
    passMissingBefore(record.offset);
    while (wantsBefore(record.offset + 1)) {
      pass(Result.done(record));
    }
    return wantsBefore(scanner.readEnd());
  }

  @Override
  public void skipped(Skipped range) {
    passMissingBefore(range.from());
    while (wantsBefore(range.to())) {
      long offset = offsets.get(next);
      var one = new Skipped(target, offset, offset + 1, range.reason(), range.detail());
      pass(
          switch (range.reason()) {
            case CORRUPT -> Result.refused(BrokerError.DAMAGED_RANGE, one.message());
            case UNREADABLE -> Result.refused(scanner.refusal(one));
            default -> missing();
          });
    }
  }

  private boolean wantsBefore(long end) {
    return !stopped && next < runEnd && offsets.get(next) < end;
  }

  private void passMissingBefore(long end) {
    while (wantsBefore(end)) {
      pass(missing());
    }
  }

  private Result<RecordFields> missing() {
    return Result.refused(
        BrokerError.OFFSET_OUT_OF_RANGE,
        "%s has no record at offset %d".formatted(target.text(), offsets.get(next)));
  }

  private void pass(Result<RecordFields> outcome) {
    stopped = !receiver.accept(next, outcome);
    next++;
  }
}
