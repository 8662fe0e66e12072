package io.minikafka.broker.deadletter;

import io.minikafka.PartitionId;
import io.minikafka.broker.append.AppendedRecord;
import io.minikafka.broker.append.RecordAppender;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.record.GroupRecord.FailedPage;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.share.OffsetRange;
import io.minikafka.group.share.ShareRequest;
import io.minikafka.partition.Durability;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Carries out the {@link RedrivePlan} for one partition of a dead-letter topic. */
record Redrive(
    Coordinator coordinator, Executor executor, String group, Target letters, long nowMs) {
  /** The last copy of a write may exceed it. */
  private static final int MAX_BYTES = 512 << 10;

  /** The originals return atomically. A crash between copies and their mark can repeat them. */
  CompletableFuture<Result<GroupResult>> run(
      RedrivePlan plan, LetterRange scanned, List<FailedPage> archived) {
    Map<PartitionId, Deque<RedrivePlan.Copy>> byPartition = new LinkedHashMap<>();
    plan.copies.forEach(copy ->
        byPartition.computeIfAbsent(copy.to().partition().id(), _ -> new ArrayDeque<>()).add(copy));
    var steps =
        mark(plan.done(letters.partition().snapshot().start(), scanned), plan.originals, archived);
    for (Deque<RedrivePlan.Copy> copies : byPartition.values()) {
      steps = steps.thenCompose(result -> result.compose(_ -> append(copies)));
    }
    return steps;
  }

  /** Empties a queue of copies for one partition, or stops after the first write with an error. */
  private CompletableFuture<Result<GroupResult>> append(Deque<RedrivePlan.Copy> due) {
    List<RedrivePlan.Copy> added = new ArrayList<>();
    List<Refusal> errors = new ArrayList<>();
    Consumer<RecordAppender> fill =
        out -> {
          while (!due.isEmpty() && errors.isEmpty() && out.bytes() < MAX_BYTES) {
            addFromOnePartition(due, out, added, errors);
          }
        };
    return RecordAppender.forBroker(due.getFirst().to())
        .appendOffHeap(Durability.FLUSHED, executor, fill)
        .thenCompose(results -> markAppended(added, results, errors))
        .thenCompose(marked -> {
          if (!errors.isEmpty()) {
            return Result.refusedFuture(errors.getFirst());
          }
          return due.isEmpty()
              ? CompletableFuture.completedFuture(marked)
              : marked.compose(_ -> append(due));
        });
  }

  private CompletableFuture<Result<GroupResult>> markAppended(
      List<RedrivePlan.Copy> copies, List<AppendedRecord> results, List<Refusal> errors) {
    List<OffsetRange> done = new ArrayList<>();
    for (int i = 0; i < results.size(); i++) {
      long offset = copies.get(i).letter().offset();
      if (results.get(i) instanceof AppendedRecord.Failed(int _, Refusal why)) {
        errors.add(error(copies.get(i), why));
      } else {
        done.add(new OffsetRange(offset, offset + 1));
      }
    }
    return mark(done, Map.of(), List.of());
  }

  private Refusal error(RedrivePlan.Copy copy, Refusal why) {
    return Refusal.of(
        why.error(),
        "cannot append dead letter %d:%d: %s"
            .formatted(letters.number(), copy.letter().offset(), why.message()));
  }

  /** Takes the next copies that have the same source, and reads them in one pass. */
  private void addFromOnePartition(
      Deque<RedrivePlan.Copy> due,
      RecordAppender out,
      List<RedrivePlan.Copy> added,
      List<Refusal> errors) {
    Target source = source(due.getFirst());
    List<Long> offsets =
        due.stream()
            .takeWhile(copy -> source(copy).partition().id().equals(source.partition().id()))
            .map(Redrive::sourceOffset)
            .toList();
    RawRecord.readEach(
        source,
        offsets,
        (_, record) -> {
          RedrivePlan.Copy copy = due.removeFirst();
          Optional<Refusal> refusal =
              switch (record) {
                case Result.Done<RawRecord>(var stored) -> out.add(Origin.stripped(nowMs, stored));
                case Result.Refused<RawRecord>(Refusal why) -> Optional.of(why);
              };
          refusal.ifPresentOrElse(why -> errors.add(error(copy, why)), () -> added.add(copy));
          return refusal.isEmpty() && out.bytes() < MAX_BYTES;
        });
  }

  private Target source(RedrivePlan.Copy copy) {
    return copy.renamed().orElse(letters);
  }

  private static long sourceOffset(RedrivePlan.Copy copy) {
    return copy.renamed().isPresent() ? copy.letter().origin().offset() : copy.letter().offset();
  }

  private CompletableFuture<Result<GroupResult>> mark(
      List<OffsetRange> done,
      Map<PartitionId, List<OffsetRange>> records,
      List<FailedPage> archived) {
    var request = new ShareRequest.Redrive(letters.partition().id(), done, records, archived);
    return coordinator.ask(ticket -> new GroupEvent.Request(ticket, group, request));
  }
}
