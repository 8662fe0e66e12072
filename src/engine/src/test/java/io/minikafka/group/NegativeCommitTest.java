package io.minikafka.group;

import static io.minikafka.group.ClassicDriver.PARTITION;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.group.admin.AdminEvent;
import io.minikafka.group.codec.NegativeCommits;
import io.minikafka.group.record.CommittedOffset;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.record.ResetOffset;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.result.GroupResult.FetchedOffset;
import io.minikafka.transaction.PartitionOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NegativeCommitTest {
  private static final GroupEvent.LogStarts STARTS = _ -> OptionalLong.of(0);
  private static final GroupEvent.LogEnds ENDS = _ -> OptionalLong.of(100);

  private final ClassicDriver driver = new ClassicDriver();

  @Test
  void onlyKafkaClientsSeeItAlsoAfterARestart() {
    commit(40);
    commit(-2);
    driver.restart();
    driver.tell(new GroupEvent.PartitionOpened(PARTITION, _ -> 10));

    assertEquals(List.of(-2L), stored());
    assertEquals(List.of(), fetch(ticket -> new GroupEvent.FetchOffsets(ticket, "g", List.of())));
    assertEquals(
        List.of(new FetchedOffset(PARTITION, Optional.empty())),
        fetch(ticket -> new GroupEvent.FetchOffsets(ticket, "g", List.of(PARTITION))));
    assertEquals(Map.of(), driver.groups.positions("g").orElseThrow().commits());
    assertEquals(List.of(), driver.groups.describe("g", 0).orElseThrow().commits());
  }

  @Test
  void minusOneDeletesTheCommit() {
    commit(40);
    commit(-1);
    assertEquals(List.of(), stored());
  }

  @Test
  void undoingAResetBringsItBack() {
    commit(-2);
    var changes = List.of(new AdminEvent.OffsetChange(PARTITION, Optional.empty(), 7, 0, ""));
    ask(ticket ->
        new AdminEvent.SetOffsets(
            ticket, "g", changes, false, false, OptionalLong.empty(), STARTS, ENDS));
    assertEquals(List.of(7L), stored());
    driver.restart();

    var undone =
        (GroupResult.Undone)
            ask(ticket -> new AdminEvent.UndoReset(ticket, "g", false, false, ENDS));

    assertEquals(Optional.empty(), undone.offsets().getFirst().now());
    assertEquals(List.of(-2L), stored());
  }

  @Test
  void aNegativeCommitCanBeDeletedAndExpires() {
    commit(-2);
    ask(ticket -> new GroupEvent.DeleteOffsets(ticket, "g", List.of(), false));
    assertEquals(List.of(), stored());

    commit(-2);
    driver.tell(new GroupEvent.Sweep(STARTS, ENDS));
    assertEquals(List.of(-2L), stored());
    driver.advance(ClassicDriver.LIMITS.offsetsRetentionMs());
    driver.tell(new GroupEvent.Sweep(STARTS, ENDS));
    assertEquals(List.of(), stored());
  }

  @ParameterizedTest
  @CsvSource({"-2, '', minikafka-offset:7:-2:", "-1, a:b, minikafka-offset:7:-1:a:b"})
  void theSubstituteOfAnOldFormatIsRead(long offset, String metadata, String storedMetadata) {
    assertEquals(
        commitAndReset(offset, metadata),
        commitAndReset(7, storedMetadata).stream().map(NegativeCommits::fromStored).toList());
  }

  @ParameterizedTest
  @CsvSource({
    "-2, a, a",
    "9, minikafka-offset:7:-2:, minikafka-offset:7:-2:",
    "7, minikafka-offset:7:-2:, minikafka-offset:7:7:minikafka-offset:7:-2:"
  })
  void aCommitReadsBackUnchanged(long offset, String metadata, String storedMetadata) {
    List<GroupRecord> stored = commitAndReset(offset, storedMetadata);
    List<GroupRecord> records = commitAndReset(offset, metadata);
    assertEquals(stored, records.stream().map(NegativeCommits::toStored).toList());
    assertEquals(records, stored.stream().map(NegativeCommits::fromStored).toList());
  }

  private static List<GroupRecord> commitAndReset(long offset, String metadata) {
    var value = new CommittedOffset(offset, 0, 1, metadata);
    return List.of(
        new GroupRecord.Commit(new GroupRecord.CommitKey("g", PARTITION), value),
        new GroupRecord.Reset(
            new GroupRecord.ResetKey("g", PARTITION), new ResetOffset(2, 3, Optional.of(value))));
  }

  private void commit(long offset) {
    var offsets = List.of(new PartitionOffset(PARTITION, offset, -1, ""));
    var commit = new KafkaCommit(new MemberIdentity("", ""), -1, offsets);
    ask(ticket -> new GroupEvent.Request(ticket, "g", commit));
  }

  private List<Long> stored() {
    return fetch(ticket -> new GroupEvent.Request(ticket, "g", new KafkaOffsetFetch(List.of())))
        .stream()
        .map(one -> one.commit().orElseThrow().offset())
        .toList();
  }

  private List<FetchedOffset> fetch(LongFunction<GroupEvent> request) {
    return ((GroupResult.Offsets) ask(request)).offsets();
  }

  private Object ask(LongFunction<GroupEvent> request) {
    return driver.ask(request).resultNow();
  }
}
