package io.minikafka.cli.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.Duration;
import io.minikafka.admin.v1.PartitionLag;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

class LagTableTest {
  private final LagTable table = new LagTable("TOPIC", "LAG");
  private final StringWriter out = new StringWriter();

  private void row(long records, int millis) {
    PartitionLag lag =
        PartitionLag.newBuilder()
            .setLagRecords(records)
            .setLagTime(Duration.newBuilder().setNanos(millis * 1_000_000))
            .build();
    table.row(lag, "t", records);
  }

  private String printed() {
    table.print(new PrintWriter(out, true));
    return out.toString();
  }

  @Test
  void totalSumsTheLagAndShowsTheLongestTime() {
    row(1_200, 20);
    row(3, 900);
    row(0, 0);
    assertEquals(
        "TOPIC   LAG\nt      1200\nt         3\nt         0\n"
            + "total: 3 partitions, lag 1,203 offsets, 0.900 s\n",
        printed());
  }

  @Test
  void partitionsWithUnknownLagAreCountedSeparately() {
    row(5, 10);
    table.row(PartitionLag.getDefaultInstance(), "u", "-");
    assertEquals(
        "total: 2 partitions, lag 5 offsets, 0.010 s; unknown for 1 partition",
        printed().lines().toList().getLast());
  }

  @Test
  void zeroLagKeepsItsDecimals() {
    row(0, 0);
    row(0, 0);
    assertEquals(
        "total: 2 partitions, lag 0 offsets, 0.000 s", printed().lines().toList().getLast());
  }

  @Test
  void anOfflinePartitionIsReportedOnce() {
    PartitionLag lag =
        PartitionLag.newBuilder().setTopic("t").setOfflineReason("I/O error").build();
    table.row(lag, "t", "-");
    table.row(lag, "t", "-");
    assertEquals(1, printed().lines().filter("t-0 is offline: I/O error"::equals).count());
  }

  @Test
  void singleRowHasNoTotalLine() {
    row(5, 10);
    assertEquals(2, printed().lines().count());
  }
}
