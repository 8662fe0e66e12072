package io.minikafka.console.view;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.admin.v1.Group;
import io.minikafka.admin.v1.GroupServiceDescribeResponse;
import io.minikafka.admin.v1.PartitionLag;
import io.minikafka.cli.output.Formats;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Alert;
import io.minikafka.console.ui.Url;
import io.minikafka.security.Access;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
  void thePageDoesNotRuleOutExpiryInPartitionsWithoutACommit() {
    PartitionLag committed = partition(0, 5, 5);
    PartitionLag uncommitted = PartitionLag.newBuilder().setHighWatermark(700).build();

    assertEquals("nothing unread is due to expire", deletionNote(List.of(committed)));
    assertEquals(
        "excludes 1 partition with no commit", deletionNote(List.of(committed, uncommitted)));
  }

  @Test
  void anUndoIsNotPreviewedIfTheGroupHasCommitsThatTheVisitorCannotSee() {
    var described =
        GroupServiceDescribeResponse.newBuilder()
            .setGroup(Group.newBuilder().setName("g").setCommittedPartitionCount(2))
            .addPartitions(partition(0, 5, 5))
            .build();
    // Without a channel, a preview would throw.
    var request = new Request(Url.of(""), "", Map.of(), null, Access.UNRESTRICTED, false);

    assertTrue(ResetActions.offersUndo(request, described));
  }

  private static String deletionNote(List<PartitionLag> rows) {
    Group group = Group.getDefaultInstance();
    return GroupViews.tiles(group, Lag.of(group, rows), rows).facts().stream()
        .filter(fact -> fact.label().equals("Unread deleted in"))
        .findFirst()
        .orElseThrow()
        .note();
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
    var group = GroupServiceDescribeResponse.newBuilder().addAllPartitions(List.of(partitions));
    group.getGroupBuilder().setName("g");
    var request = new Request(Url.of(""), "", Map.of(), null, Access.UNRESTRICTED, false);
    return GroupViews.stalled(request, group.build());
  }
}
