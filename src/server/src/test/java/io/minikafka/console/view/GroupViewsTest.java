package io.minikafka.console.view;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.admin.v1.Group;
import io.minikafka.admin.v1.GroupServiceDescribeResponse;
import io.minikafka.admin.v1.PartitionLag;
import io.minikafka.cli.output.Formats;
import io.minikafka.console.http.Offers;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Alert;
import io.minikafka.console.ui.Tone;
import io.minikafka.console.ui.Url;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GroupViewsTest {
  @Test
  void thePartitionThatHasWaitedLongestLinksToItsRecord() {
    Alert alert = stalled(partition(0, 5, 5), partition(1, 30, 60)).orElseThrow();

    assertTrue(alert.text().contains("offset 7 of orders partition 1 for 30m."), alert.text());
    assertEquals("/ui/topics/orders/records/next?partition=1&from=7&group=g", alert.link().href());
  }

  @Test
  void aStoppedGroupIsNotSaidToFailOnItsNextRecord() {
    String text = stalled(partition(0, 5, 5)).orElseThrow().text();

    assertTrue(text.endsWith(" for 5m. No consumer is running."), text);
  }

  @Test
  void aGroupThatCommitsOrHasJustGotARecordIsNotStalled() {
    assertEquals(Optional.empty(), stalled(partition(0, 60, 0), partition(1, 0, 60)));
  }

  @Test
  void aGroupWithoutACommitIsStalledAtTheLogStart() {
    PartitionLag uncommitted =
        partition(0, 5, 0).toBuilder()
            .clearCommittedOffset()
            .clearCommittedAt()
            .setLogStartOffset(4)
            .build();

    Alert alert = stalled(uncommitted).orElseThrow();

    assertTrue(alert.text().contains("offset 4 of orders partition 0 for 5m."), alert.text());
    assertEquals("/ui/topics/orders/records/next?partition=0&from=4&group=g", alert.link().href());
    Lag total = Lag.of(Group.getDefaultInstance(), List.of(partition(1, 5, 5), uncommitted));
    assertEquals("≤ 6", total.records().label());
  }

  @Test
  void aConsumerThatMayHaveStartedAtTheEndIsNotSaidToFail() {
    PartitionLag uncommitted =
        partition(0, 90, 0).toBuilder().clearCommittedOffset().clearCommittedAt().build();

    Alert idle = stalled(1, uncommitted).orElseThrow();
    Alert stuck = stalled(1, uncommitted, partition(1, 5, 5)).orElseThrow();

    assertEquals(Tone.NEUTRAL, idle.tone());
    assertTrue(idle.text().contains("normal if its consumer started at the latest"), idle.text());
    assertTrue(stuck.text().contains("partition 1 for 5m. Its consumer may be"), stuck.text());
  }

  @Test
  void groupsThatAreAboutEquallyFarBehindAreSortedByName() {
    Stream<Lag> groups =
        Stream.of(behind("c", 9_001), behind("a", 2_000), behind("b", 8_999), behind("d", 60_000));

    assertEquals(
        List.of("d", "b", "c", "a"),
        Lag.furthestBehindFirst(groups).stream().map(Lag::name).toList());
  }

  @Test
  void aGroupWithAnOfflinePartitionHasNotCaughtUp() {
    var offline = PartitionLag.newBuilder().setOfflineReason("corrupt").build();
    Lag unknown = Lag.of(Group.getDefaultInstance(), List.of(offline));

    assertEquals(
        "The lag in offline partitions is unknown.",
        OverviewView.whyNoneIsBehind(List.of(unknown)));
    assertEquals(
        "Every group has caught up.", OverviewView.whyNoneIsBehind(List.of(behind("a", 0))));
  }

  private static Lag behind(String group, long ms) {
    var partition = PartitionLag.newBuilder().setLagTime(Formats.toProto(Duration.ofMillis(ms)));
    return Lag.of(Group.newBuilder().setName(group).build(), List.of(partition.build()));
  }

  private static PartitionLag partition(int number, int behindMinutes, int commitAgeMinutes) {
    return PartitionLag.newBuilder()
        .setTopic("orders")
        .setPartition(number)
        .setCommittedOffset(7)
        .setLagRecords(3)
        .setLagTime(Formats.toProto(Duration.ofMinutes(behindMinutes)))
        .setCommittedAt(Formats.toProto(Instant.now().minus(Duration.ofMinutes(commitAgeMinutes))))
        .build();
  }

  private static Optional<Alert> stalled(PartitionLag... partitions) {
    return stalled(0, partitions);
  }

  private static Optional<Alert> stalled(int members, PartitionLag... partitions) {
    var group = GroupServiceDescribeResponse.newBuilder().addAllPartitions(List.of(partitions));
    group.getGroupBuilder().setName("g").setMemberCount(members);
    var request = new Request(Url.of(""), "", Map.of(), null, Offers.ALL, false);
    return GroupViews.stalled(request, group.build());
  }
}
