package io.minikafka.frontend.kafka.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.cluster.Node;
import io.minikafka.it.fixture.BrokerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;

/** The scenarios against a cluster's leader, while a standby replays all that they write. */
abstract class ClusterScenarioSuite extends ScenarioSuite {
  private static final String[] FLAGS = {
    "-Dminikafka.kafka.default-partitions=" + Target.DEFAULT_PARTITIONS,
    "-Dminikafka.storage.retention-check-interval-ms=100"
  };

  private BrokerProcess leader;
  private BrokerProcess standby;

  /**
   * @param prefix see {@link BrokerProcess#startBy}
   */
  void startBrokers(List<String> prefix, Path leaderDir, Path standbyDir) throws Exception {
    leader = BrokerProcess.startBy(prefix, leaderDir, FLAGS);
    standby = BrokerProcess.launchBy(prefix, standbyDir, FLAGS);
    target = Target.connect(leader.port(), false);
  }

  @AfterAll
  void theStandbyHasTheSamePartitions() throws Exception {
    try (var _ = leader;
        var _ = standby) {
      Map<TopicPartition, Long> before = endOffsets(target.admin());
      assertEquals(143, leader.terminate());
      Node.await("the takeover", () -> standby.output().contains(" serves: "));
      assertTrue(standby.output().contains("no damage;"), standby.output());
      try (Admin admin = Target.connect(standby.port(), false).admin()) {
        Map<TopicPartition, Long> after = endOffsets(admin);
        assertEquals(before.keySet(), after.keySet());
        // A transaction that a scenario left open can time out meanwhile, which adds a marker.
        before.forEach((key, end) -> assertTrue(after.get(key) >= end, key::toString));
      }
    } finally {
      target.admin().close(Duration.ZERO);
      System.out.println(leader.output() + standby.output());
    }
  }

  private static Map<TopicPartition, Long> endOffsets(Admin admin) throws Exception {
    Map<TopicPartition, OffsetSpec> query = new HashMap<>();
    for (TopicDescription topic :
        admin.describeTopics(admin.listTopics().names().get()).allTopicNames().get().values()) {
      for (var partition : topic.partitions()) {
        query.put(new TopicPartition(topic.name(), partition.partition()), OffsetSpec.latest());
      }
    }
    Map<TopicPartition, Long> ends = new HashMap<>();
    admin.listOffsets(query).all().get().forEach((key, end) -> ends.put(key, end.offset()));
    return ends;
  }
}
