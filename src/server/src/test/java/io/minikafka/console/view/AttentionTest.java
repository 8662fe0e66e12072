package io.minikafka.console.view;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Duration;
import io.minikafka.admin.v1.BrokerServiceDescribeResponse;
import io.minikafka.admin.v1.ClusterServiceDescribeResponse;
import io.minikafka.admin.v1.Group;
import io.minikafka.admin.v1.PartitionLag;
import io.minikafka.admin.v1.Transaction;
import io.minikafka.console.ui.Alert;
import io.minikafka.console.ui.Tone;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class AttentionTest {
  private static Duration seconds(long seconds) {
    return Duration.newBuilder().setSeconds(seconds).build();
  }

  private static List<Tone> withFreePercent(int percent) {
    var disk =
        ClusterServiceDescribeResponse.newBuilder().setCapacityBytes(100).setUsableBytes(percent);
    return new Attention().cluster(disk.build()).alerts().stream().map(Alert::tone).toList();
  }

  @Test
  void aFillingDiskIsAWarningAndThenAProblem() {
    assertEquals(List.of(), withFreePercent(20));
    assertEquals(List.of(Tone.WARNING), withFreePercent(19));
    assertEquals(List.of(Tone.BAD), withFreePercent(4));
  }

  @Test
  void aRetentionHoldIsReportedOnlyIfItDeletesSomething() {
    var broker = BrokerServiceDescribeResponse.newBuilder();
    broker.getCountsBuilder().setGroups(0);
    broker.getRetentionHoldBuilder().addReasons("the clock jumped");
    assertEquals(List.of(), new Attention().broker(broker.build(), Instant.EPOCH).alerts());
    broker.getRetentionHoldBuilder().setWarning("3 records will be deleted");
    String text = new Attention().broker(broker.build(), Instant.EPOCH).alerts().getFirst().text();
    assertTrue(text.contains("3 records will be deleted"), text);
  }

  @Test
  void theProblemsOfAClusterAreListed() {
    var cluster =
        ClusterServiceDescribeResponse.newBuilder().setClustered(true).addProblems("s2 is missing");
    assertEquals(
        "Cluster: s2 is missing",
        new Attention().cluster(cluster.build()).alerts().getFirst().text());
  }

  @Test
  void onlyLongTransactionsAreReportedAndManyAreSummarized() {
    var brief = Transaction.newBuilder().setDuration(seconds(59)).build();
    var stuck = Transaction.newBuilder().setTransactionalId("t").setDuration(seconds(60)).build();
    assertEquals(List.of(), new Attention().transactions(List.of(brief)).alerts());

    List<Alert> alerts = new Attention().transactions(Collections.nCopies(10, stuck)).alerts();
    assertEquals(3, alerts.size());
    assertTrue(alerts.getLast().text().endsWith("There are 7 more like this."), alerts::toString);
  }

  @Test
  void aShortRetentionIsReportedOnlyForAGroupThatIsBehind() {
    assertEquals(List.of(), new Attention().groups(List.of(lag(2, 598))).alerts());
    assertEquals(
        "Group g has unread records that retention may delete in 30s.",
        new Attention().groups(List.of(lag(570, 30))).alerts().getFirst().text());
  }

  private static Lag lag(long behindS, long untilDeletionS) {
    var partition =
        PartitionLag.newBuilder()
            .setLagTime(seconds(behindS))
            .setTimeUntilDeletion(seconds(untilDeletionS));
    return Lag.of(Group.newBuilder().setName("g").build(), List.of(partition.build()));
  }
}
