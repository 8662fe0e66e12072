package io.minikafka.undo;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.broker.topics.TopicHistory.SuspendedSetting;
import io.minikafka.partition.Cleanup;
import io.minikafka.partition.CleanupPolicy;
import io.minikafka.partition.FlushPolicy;
import io.minikafka.partition.StoreSettings;
import io.minikafka.topic.TopicSettings;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class RetentionRulesTest {
  @Test
  void aRestoredTopicKeepsItsLongerCompactionDelays() throws IOException {
    assertEquals(
        List.of(
            new SuspendedSetting("delete.retention.ms", "900", ""),
            new SuspendedSetting("min.compaction.lag.ms", "900", "")),
        suspend(900, 1));
    assertEquals(List.of(), suspend(1, 900));
  }

  private static List<SuspendedSetting> suspend(long thenMs, long nowMs) throws IOException {
    return RetentionRules.suspend(
        TopicSettings.NONE, withDelays(thenMs), withDelays(nowMs), List.of(), 0);
  }

  private static StoreSettings withDelays(long ms) {
    return new StoreSettings(1 << 20, Long.MAX_VALUE, 4096, -1, -1, FlushPolicy.COMMIT, 1000)
        .withCleanup(new Cleanup(CleanupPolicy.COMPACT, ms, 0.5, ms));
  }
}
