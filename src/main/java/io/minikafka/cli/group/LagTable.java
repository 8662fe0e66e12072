package io.minikafka.cli.group;

import io.minikafka.Counted;
import io.minikafka.admin.v1.PartitionLag;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.Table;
import java.io.PrintWriter;
import java.math.BigDecimal;
import java.util.LinkedHashSet;
import java.util.Set;

/** The lag of partitions for people, and in the last line all of it together. One thread. */
final class LagTable {
  private final Table table;
  private final Set<String> notes = new LinkedHashSet<>();
  private int partitions;
  private int unknown;
  private long records;
  private BigDecimal seconds = BigDecimal.valueOf(0, 3);

  LagTable(String... headings) {
    table = new Table(headings);
  }

  void row(PartitionLag lag, Object... cells) {
    table.row(cells);
    partitions++;
    if (!lag.getOfflineReason().isEmpty()) {
      notes.add(
          "%s-%d is offline: %s"
              .formatted(lag.getTopic(), lag.getPartition(), lag.getOfflineReason()));
    }
    if (lag.hasBlockingTransaction()) {
      var open = lag.getBlockingTransaction();
      notes.add(
          "%s-%d is blocked at offset %d by a transaction of producer %d, open since %s"
              .formatted(
                  lag.getTopic(),
                  lag.getPartition(),
                  open.getLastStableOffset(),
                  open.getProducerId(),
                  Formats.instant(open.getStartedAt())));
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

  /** One row is its own total. */
  void print(PrintWriter out) {
    table.print(out);
    if (partitions > 1) {
      out.println(
          "total: %s, lag %s, %s s%s"
              .formatted(
                  Counted.of(partitions, "partition"),
                  Counted.grouped(records, "record"),
                  seconds,
                  unknown == 0 ? "" : "; unknown for " + Counted.of(unknown, "partition")));
    }
    notes.forEach(out::println);
  }
}
