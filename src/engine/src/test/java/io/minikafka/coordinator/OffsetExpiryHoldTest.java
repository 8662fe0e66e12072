package io.minikafka.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.PartitionId;
import io.minikafka.group.TestLimits;
import io.minikafka.partition.PartitionStore;
import org.junit.jupiter.api.Test;

class OffsetExpiryHoldTest {
  @Test
  void aJumpExpiresOffsetsOnlyWhenItsHoldEnds() {
    Rig rig = Rig.serving();
    rig.commit("g", 0, 1000);
    rig.topics.log(
        new PartitionId(Rig.ORDERS, 0),
        new PartitionStore.Snapshot(1, 1000, 1000, 1000, 0, "", true));
    rig.wallTime = rig.wallTime.plusMillis(2 * TestLimits.GROUPS.offsetsRetentionMs());
    rig.advanceMs(601_000);
    var held = rig.coordinator.heldOffsets();
    assertEquals(1000, rig.committed("g", 0));
    assertEquals(1, held.join());

    rig.expiryTime = rig.wallTime;
    rig.advanceMs(601_000);
    assertEquals(-1, rig.committed("g", 0));
  }
}
