package io.minikafka.broker.deadletter;

import io.minikafka.PartitionId;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.records.RawRecord;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.GroupResult;
import io.minikafka.group.share.OffsetRange;
import io.minikafka.group.share.ShareRequest;
import io.minikafka.partition.AppendResult;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Carries out the {@link RedrivePlan} for one partition of a dead-letter topic. */
record Redrive(
    Coordinator coordinator, Executor executor, String group, Target letters, long nowMs) {
  /** The originals return atomically. A crash between a copy and its mark can repeat that copy. */
  CompletableFuture<Result<GroupResult>> run(RedrivePlan plan, LetterRange scanned) {
    var steps = mark(plan.done(letters.partition().snapshot().start(), scanned), plan.originals);
    for (RedrivePlan.Copy copy : plan.copies) {
      steps = steps.thenCompose(result -> result.compose(_ -> append(copy)));
    }
    return steps;
  }

  private CompletableFuture<Result<GroupResult>> append(RedrivePlan.Copy copy) {
    long offset = copy.letter().offset();
    List<Refusal> refusals = new ArrayList<>();
    return Appends.durably(
            copy.to().partition(), executor, out -> add(offset, out).ifPresent(refusals::add))
        .thenCompose(
            results -> {
              if (refusals.isEmpty()
                  && results.getFirst() instanceof AppendResult.Refused(Refusal why)) {
                refusals.add(why);
              }
              return refusals.isEmpty()
                  ? mark(List.of(new OffsetRange(offset, offset + 1)), Map.of())
                  : Result.refusedFuture(
                      refusals.getFirst().error(),
                      "cannot append dead letter %d:%d to %s: %s"
                          .formatted(
                              letters.number(),
                              offset,
                              copy.to().text(),
                              refusals.getFirst().message()));
            });
  }

  private Optional<Refusal> add(long offset, Appends out) {
    return switch (RawRecord.read(
        letters, offset, letter -> out.add(Origin.stripped(nowMs, letter)))) {
      case Result.Done<Optional<Refusal>>(var refusal) -> refusal;
      case Result.Refused<Optional<Refusal>>(Refusal why) -> Optional.of(why);
    };
  }

  private CompletableFuture<Result<GroupResult>> mark(
      List<OffsetRange> done, Map<PartitionId, List<Long>> records) {
    var request = new ShareRequest.Redrive(letters.partition().id(), done, records);
    return coordinator.ask(ticket -> new GroupEvent.Kafka(ticket, group, request));
  }
}
