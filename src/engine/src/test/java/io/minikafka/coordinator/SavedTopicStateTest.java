package io.minikafka.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.minikafka.PartitionId;
import io.minikafka.group.RestoreOffsets;
import io.minikafka.group.record.CommittedOffset;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.record.FailedRange;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.transaction.ProducerEpoch;
import io.minikafka.transaction.Transaction;
import io.minikafka.transaction.TransactionState;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class SavedTopicStateTest {
  private static final PartitionId PARTITION = new PartitionId(new UUID(1, 2), 0);

  @Test
  void onlyTheLatestDecisionCommitsATransactionThatLacksItsMarker() {
    var saved = new SavedTopicState(PARTITION.topicId());
    for (TransactionState state : TransactionState.values()) {
      saved.apply(
          new GroupRecord.Transactional(
              new Transaction(
                  "pay",
                  new ProducerEpoch(7, (short) 1),
                  ProducerEpoch.NONE,
                  state,
                  1000,
                  0,
                  0,
                  state.isOpen() ? List.of(PARTITION) : List.of(),
                  List.of())));
      assertEquals(state == TransactionState.PREPARE_COMMIT, saved.isCommitted(7), state.title());
      assertEquals(state.isOpen() ? "pay" : "producer 7", saved.transactionalId(7));
      assertFalse(saved.isCommitted(8));
    }
  }

  @Test
  void pagesAreJoinedWithTheirCommit() {
    var saved = new SavedTopicState(PARTITION.topicId());
    var key = new GroupRecord.CommitKey("jobs", PARTITION);
    var ranges =
        List.of(
            new DeliveredRange(5, 6, 1),
            new DeliveredRange(6, 8, 255),
            new DeliveredRange(8, 9, 2));
    var commit = new CommittedOffset(5, 0, 0, "");
    var deleted = new GroupRecord.DeliveryPageKey(key, 3);
    saved.apply(new GroupRecord.DeliveryPage(deleted, List.of(new DeliveredRange(20, 30, 255))));
    saved.apply(
        new GroupRecord.DeliveryPage(
            new GroupRecord.DeliveryPageKey(key, 1), ranges.subList(2, 3)));
    saved.apply(new GroupRecord.Commit(key, commit.withDeliveries(ranges.subList(0, 1))));
    saved.apply(
        new GroupRecord.DeliveryPage(
            new GroupRecord.DeliveryPageKey(key, 2), ranges.subList(1, 2)));
    saved.apply(new GroupRecord.Tombstone(deleted));
    var restored = new PartitionId(new UUID(3, 4), 0);
    assertEquals(
        Map.of(restored, commit.withDeliveries(ranges)),
        saved.offsetsFor(restored.topicId()).getFirst().offsets());
  }

  @Test
  void aDeadLetterTopicKeepsItsRedriveOffsets() {
    var saved = new SavedTopicState(PARTITION.topicId());
    var marks = new CommittedOffset(5, 0, 0, "");
    saved.apply(
        new GroupRecord.Group(new GroupRecord.GroupKey("jobs"), GroupRecord.Group.SHARE, 1, "", 0));
    saved.apply(new GroupRecord.Redriven(new GroupRecord.RedrivenKey("jobs", PARTITION), marks));
    var failed = List.of(new FailedRange(1, 3, DeliveredRange.Failure.REJECTED, 7, 2));
    saved.apply(
        new GroupRecord.FailedPage(new GroupRecord.FailedKey("jobs", PARTITION, 1), failed, 0));
    var restored = new PartitionId(new UUID(3, 4), 0);
    assertEquals(
        List.of(
            new RestoreOffsets.Saved(
                "jobs",
                GroupRecord.Group.SHARE,
                Map.of(),
                Map.of(restored, marks),
                List.of(
                    new GroupRecord.FailedPage(
                        new GroupRecord.FailedKey("jobs", restored, 1), failed, 0)))),
        saved.offsetsFor(restored.topicId()));
  }
}
