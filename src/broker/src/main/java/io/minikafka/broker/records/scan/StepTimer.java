package io.minikafka.broker.records.scan;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Ends a step whose records are slow to match. One compressed batch can hold seconds of such work,
 * and until the step ends, the search sends no progress and keeps its scratch memory from
 * producers. One thread at a time.
 */
public final class StepTimer {
  public static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /** Reading the clock costs as much as matching a small record, so it is read at this interval. */
  private static final int CHECK_BYTES = 16 << 10;

  private static final int RECORD_BYTES = 64;

  private final LongSupplier nanoTime;
  private final int recordBytes;
  private long startNanos;
  private long endNanos;
  private boolean visiting;
  private long uncheckedBytes;

  /**
   * @param checkEachRecord whether even a small record can be slow
   */
  public StepTimer(LongSupplier nanoTime, boolean checkEachRecord) {
    this.nanoTime = nanoTime;
    this.recordBytes = checkEachRecord ? CHECK_BYTES : RECORD_BYTES;
  }

  static StepTimer unlimited() {
    return new StepTimer(() -> 0, false);
  }

  public void start() {
    startNanos = nanoTime.getAsLong();
    visiting = false;
  }

  /**
   * The next step decompresses its batch from the start again. So a step matches for at least as
   * long as it took to reach its first record, which keeps the total time linear.
   */
  public void beforeRecord() {
    if (!visiting) {
      visiting = true;
      long now = nanoTime.getAsLong();
      endNanos = now + Math.max(STEP_NANOS, now - startNanos);
    }
  }

  public boolean isOverAfter(RecordFields record) {
    uncheckedBytes +=
        (long) recordBytes + Math.max(record.keyLength, 0) + Math.max(record.valueLength, 0);
    if (uncheckedBytes < CHECK_BYTES) {
      return false;
    }
    uncheckedBytes = 0;
    return nanoTime.getAsLong() - endNanos > 0;
  }
}
