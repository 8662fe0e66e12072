package io.minikafka.cli.group;

import io.minikafka.Counted;
import io.minikafka.admin.v1.PartitionLag;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.Table;
import java.io.PrintWriter;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The lag of partitions for people, and in the last line all of it together. One thread. */
final class LagTable {
  private final String[] headings;
  private final List<Object[]> rows = new ArrayList<>();
  private final Set<String> notes = new LinkedHashSet<>();
  private boolean hasShareGroup;
  private int partitions;
  private int unknown;
  private long records;
  private BigDecimal seconds = BigDecimal.valueOf(0, 3);

  LagTable(String... headings) {
    this.headings = Arrays.copyOf(headings, headings.length + 1);
    this.headings[headings.length] = "IN-FLIGHT";
  }

  void row(PartitionLag lag, Object... cells) {
    rows.add(Arrays.copyOf(cells, headings.length));
    rows.getLast()[cells.length] =
        Formats.orDash(lag.hasInFlightRecords(), lag.getInFlightRecords());
    hasShareGroup |= lag.hasInFlightRecords();
    partitions += 1 + lag.getOmittedPartitionCount();
    if (lag.getOmittedPartitionCount() > 0) {
      notes.add(
          "the lag of %s-%d includes other partitions without a commit; 'minikafka group describe' lists them"
              .formatted(lag.getTopic(), lag.getPartition()));
    }
    if (!lag.getOfflineReason().isEmpty()) {
      notes.add(
          "%s-%d is offline: %s"
              .formatted(lag.getTopic(), lag.getPartition(), lag.getOfflineReason()));
    }
    noteWaiting(lag, lag.getDelayedRecords(), "a retry");
    noteWaiting(lag, lag.getWaitingRecords(), "the dead-letter topic");
    if (lag.hasBlockingTransaction()) {
      var open = lag.getBlockingTransaction();
      notes.add(
          "%s-%d is blocked at offset %d by a transaction of producer %d, open since %s"
              .formatted(
                  lag.getTopic(),
                  lag.getPartition(),
                  open.getLastStableOffset(),
                  open.getProducerId(),
                  Formats.time(open.getStartedAt())));
    }
    if (lag.hasLagRecords()) {
      records += lag.getLagRecords();
    } else {
      unknown++;
    }
    if (lag.hasLagTime()) {
      seconds = seconds.max(Formats.seconds(lag.getLagTime()));
    }
  }

  private void noteWaiting(PartitionLag lag, long count, String what) {
    if (count > 0) {
      notes.add(
          "%s-%d has %s waiting for %s"
              .formatted(
                  lag.getTopic(), lag.getPartition(), Counted.grouped(count, "record"), what));
    }
  }

  /** One row is its own total. */
  void print(PrintWriter out) {
    // The last column is only for share groups.
    int columns = headings.length - (hasShareGroup ? 0 : 1);
    Table table = new Table(Arrays.copyOf(headings, columns));
    rows.forEach(cells -> table.row(Arrays.copyOf(cells, columns)));
    table.print(out);
    if (partitions > 1) {
      out.println(
          "total: %s, lag %s, %s s%s"
              .formatted(
                  Counted.of(partitions, "partition"),
                  Counted.grouped(records, "offset"),
                  seconds,
                  unknown == 0 ? "" : "; unknown for " + Counted.of(unknown, "partition")));
    }
    notes.forEach(out::println);
  }
}
