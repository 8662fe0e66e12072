package io.minikafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.minikafka.directory.LeaderEpochs;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class TopicIdsTest {
  private static final UUID ID = UUID.fromString("6f1c2a30-0b51-4b2e-9d3c-5d7a1f20b4aa");

  @Test
  void everyRestoredIdLeadsBackToTheOriginal() {
    List<UUID> restored = TopicIds.forRestoreOf(ID).distinct().toList();
    assertEquals(32, restored.size());
    assertEquals("6f1c2a30-0b51-8b2e-1d3c-5d7a1f20b4aa", restored.getFirst().toString());
    assertEquals("6f1c2a30-0b51-fb2e-dd3c-5d7a1f20b4aa", restored.getLast().toString());
    restored.forEach(id -> assertEquals(ID, TopicIds.original(id)));
    assertFalse(TopicIds.isRestored(ID));
    assertEquals(0, TopicIds.forRestoreOf(new UUID(1, 2)).count());
  }

  @Test
  void aRestoredTopicHasNotDivergedAtAnEarlierRestoreOfTheBroker() {
    // One restore, with epoch 1000 and no partitions.
    ByteBuffer stored =
        ByteBuffer.allocate(12)
            .order(ByteOrder.LITTLE_ENDIAN)
            .putInt(1)
            .putInt(1000)
            .putInt(0)
            .flip();
    LeaderEpochs epochs = LeaderEpochs.decode(stored);
    UUID restored = TopicIds.forRestoreOf(ID).findFirst().orElseThrow();
    assertEquals(0, epochs.endOf(new PartitionId(ID, 0), 1).orElseThrow().offset());
    assertEquals(Optional.empty(), epochs.endOf(new PartitionId(restored, 0), 1));
  }
}
