package io.minikafka.console.view;

import io.minikafka.Counted;
import io.minikafka.admin.v1.Partition;
import io.minikafka.console.ui.Cell;
import io.minikafka.console.ui.Tone;
import java.util.List;

/**
 * The number of records in some partitions. Where the broker has not counted them, the number of
 * offsets is an upper bound.
 */
record RecordCount(long count, boolean exact) {
  static RecordCount of(List<Partition> partitions) {
    return before(Long.MAX_VALUE, partitions);
  }

  /**
   * @param partitions described with this offset as {@code count_before_offset}
   */
  static RecordCount before(long offset, List<Partition> partitions) {
    long count = 0;
    for (Partition one : partitions) {
      count +=
          one.hasExactRecordCount()
              ? one.getExactRecordCount()
              : Math.max(0, Math.min(offset, one.getHighWatermark()) - one.getLogStartOffset());
    }
    return new RecordCount(count, partitions.stream().allMatch(Partition::hasExactRecordCount));
  }

  /** Describes a number of offsets, some of which may not hold a record. */
  static String upTo(long offsets) {
    return new RecordCount(offsets, offsets == 0).toString();
  }

  Cell cell() {
    Cell number = Cell.count(count);
    return exact
        ? number
        : new Cell(Cell.Kind.TEXT, "≤ " + number.label(), count, Tone.NEUTRAL, null, List.of());
  }

  @Override
  public String toString() {
    return (exact ? "" : "up to ") + Counted.grouped(count, "record");
  }
}
