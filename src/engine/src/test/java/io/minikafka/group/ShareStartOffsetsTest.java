package io.minikafka.group;

import static io.minikafka.group.ShareDriver.PARTITION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.PartitionId;
import io.minikafka.group.admin.AdminEvent;
import io.minikafka.group.config.GroupConfig;
import io.minikafka.group.config.GroupConfigKey;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.share.LogBounds;
import io.minikafka.group.share.SendState;
import io.minikafka.group.share.ShareRequest;
import io.minikafka.group.share.ShareResponse;
import io.minikafka.group.share.ShareResponse.Outcome;
import io.minikafka.group.share.Worker;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Where a share group starts in each partition. Every log holds the offsets 0 to 9. */
class ShareStartOffsetsTest {
  private static final PartitionId SECOND = new PartitionId(PARTITION.topicId(), 1);
  private static final Outcome ALL_OF_SECOND =
      new ShareResponse.Acquired(Map.of(SECOND, List.of(new DeliveredRange(0, 10, 1))));

  private ShareDriver driver = new ShareDriver(1 << 20);

  @Test
  void addedPartitionStartsAtZeroWhileTheGroupIsEmpty() {
    fetch(join("latest"), PARTITION, Map.of());
    driver.heartbeat("a", -1);
    grow(2);
    assertEquals(List.of(10L, 0L), startOffsets());
    driver.restart();
    assertEquals(ALL_OF_SECOND, fetch(driver.join("b"), SECOND, Map.of()));
  }

  /** Release 0.3.0 stored such groups, and so does a crash right after the partition is added. */
  @Test
  void partitionThatTheStoredGroupLacksStartsAtZeroAndIsAssigned() {
    Worker a = join("latest");
    fetch(a, PARTITION, Map.of());
    driver.partitions = 2;
    driver.restart();
    assertEquals(List.of(10L, 0L), startOffsets());
    assertEquals(Optional.of(List.of("t")), assignment());
    assertEquals(Optional.of(List.of("t")), assignment(), "the first response may have been lost");
    assertEquals(ALL_OF_SECOND, fetch(a, SECOND, Map.of()));
  }

  @Test
  void firstFetchStartsEveryPartitionOfItsTopic() {
    grow(2);
    fetch(join("latest"), PARTITION, Map.of());
    assertEquals(List.of(10L, 10L), startOffsets());
  }

  @Test
  void workerWithATokenIgnoresKafkasDefaultButNotAConfig() {
    var key = GroupConfigKey.SHARE_AUTO_OFFSET_RESET;
    GroupConfig kafkaEnv = GroupConfig.DEFAULT.withKafkaDefaults(true);
    Worker http = Worker.withToken("a", new UUID(1, 2));
    assertEquals(10, startOf(new Worker("a", 1), kafkaEnv, Map.of()));
    assertEquals(0, startOf(http, kafkaEnv, Map.of()));
    assertEquals(
        0, startOf(http, kafkaEnv, Map.of(GroupConfigKey.SHARE_DELIVERY_COUNT_LIMIT, "9")));
    assertEquals(10, startOf(http, kafkaEnv, Map.of(key, "latest")));
    assertEquals(
        10, startOf(http, new GroupConfig(Map.of(), Map.of(key, "latest"), true), Map.of()));
  }

  private long startOf(Worker worker, GroupConfig defaults, Map<GroupConfigKey, String> configs) {
    driver = new ShareDriver(1 << 20, defaults);
    configs.forEach(driver::configure);
    driver.join(worker.member());
    fetch(worker, PARTITION, Map.of());
    return startOffsets().getFirst();
  }

  @Test
  void timeIsLookedUpForEveryPartitionOfTheTopic() {
    grow(2);
    Worker a = join("by_duration:PT1H");
    var both = new ShareResponse.TimeLookup(List.of(PARTITION, SECOND), 0);
    assertEquals(both, fetch(a, PARTITION, Map.of()));
    assertEquals(both, fetch(a, PARTITION, Map.of(PARTITION, 3L)));
    fetch(a, PARTITION, Map.of(PARTITION, 3L, SECOND, 7L));
    assertEquals(List.of(3L, 7L), startOffsets());
  }

  @Test
  void topicWhoseOffsetsWereDeletedIsNewAgain() {
    fetch(join("latest"), PARTITION, Map.of());
    driver.heartbeat("a", -1);
    driver.ask(ticket -> new GroupEvent.DeleteOffsets(ticket, "g", List.of(), false)).resultNow();
    grow(2);
    fetch(driver.join("a"), SECOND, Map.of());
    assertEquals(List.of(10L, 10L), startOffsets());
  }

  @Test
  void partitionsThatDoNotFitInMemoryWaitInsteadOfSkippingRecords() {
    driver = new ShareDriver(6_000);
    Worker a = join("latest");
    fetch(a, PARTITION, Map.of());
    grow(1_000);
    assertTrue(driver.groups.memoryBytes() <= 6_000);
    assertInstanceOf(ShareResponse.LimitReached.class, fetch(a, SECOND, Map.of()));
    assertEquals(List.of(10L), startOffsets());
  }

  private Worker join(String reset) {
    var config = Map.of(GroupConfigKey.SHARE_AUTO_OFFSET_RESET, reset);
    driver
        .ask(ticket -> new AdminEvent.AlterConfig(ticket, "g", config, Set.of(), false))
        .resultNow();
    return driver.join("a");
  }

  private void grow(int partitions) {
    driver.partitions = partitions;
    driver.tell(new GroupEvent.TopicsChanged(driver.topics()));
  }

  private Optional<List<String>> assignment() {
    return ((ShareResponse.Accepted) driver.heartbeat("a", 1)).topics();
  }

  private Outcome fetch(Worker worker, PartitionId partition, Map<PartitionId, Long> lookedUp) {
    var demand =
        new ShareRequest.Demand(
            List.of(partition),
            100,
            0,
            lookedUp,
            _ -> Optional.of(new LogBounds(0, 10, 10)),
            SendState.SENT);
    var result = driver.send(new ShareRequest.Fetch(worker, Map.of(), demand, false)).resultNow();
    return ((ShareResponse.Fetched) result).outcome();
  }

  /** In partition order, up to the first partition without one. */
  private List<Long> startOffsets() {
    var commits = driver.groups.positions("g").orElseThrow().commits();
    return IntStream.range(0, driver.partitions)
        .mapToObj(number -> new PartitionId(PARTITION.topicId(), number))
        .takeWhile(commits::containsKey)
        .map(id -> commits.get(id).offset())
        .toList();
  }
}
