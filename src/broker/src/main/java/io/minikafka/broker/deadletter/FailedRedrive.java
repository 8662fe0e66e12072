package io.minikafka.broker.deadletter;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import io.minikafka.Counted;
import io.minikafka.PartitionId;
import io.minikafka.audit.Audit;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.caller.Caller;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.group.FailedRecords;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.record.FailedRange;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.share.OffsetRange;
import io.minikafka.group.share.ShareRequest;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Echo;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.minikafka.security.acl.Operation;
import io.minikafka.text.Printable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Gatherers;
import java.util.stream.LongStream;

/**
 * Sends back the records that failed in a group without a dead-letter topic. There are at most
 * {@link FailedRecords#MAX_RANGES} ranges of them, so one request covers all.
 */
record FailedRedrive(List<Part> parts) {
  private static final System.Logger LOG = System.getLogger(FailedRedrive.class.getName());

  /** The group checks its limits for each step, so a large redrive gets as far as they allow. */
  private static final int RANGES_PER_STEP = 100;

  /**
   * @param records how many of the offsets still have a record
   */
  record Part(Target target, OffsetRange offsets, long records) {
    PartitionId id() {
      return target.partition().id();
    }
  }

  /**
   * Blocks.
   *
   * @param wanted empty for all
   */
  static Result<FailedRedrive> plan(
      Access access, List<FailedPartition> failed, List<LetterRange> wanted) {
    List<Part> parts = new ArrayList<>();
    for (FailedPartition partition : failed) {
      Target target = partition.target();
      for (FailedRange range : partition.select(wanted)) {
        switch (countRecords(access, target, range)) {
          case Result.Done<Long>(Long records) ->
              parts.add(new Part(target, new OffsetRange(range.first(), range.end()), records));
          case Result.Refused<Long>(Refusal why) -> {
            return Result.refused(why);
          }
        }
      }
    }
    return Result.done(new FailedRedrive(parts));
  }

  private static Result<Long> countRecords(Access access, Target target, FailedRange range) {
    Optional<Refusal> denied = access.checkResolvedTopic(Operation.READ, target.topic().name());
    if (denied.isPresent()) {
      return Result.refused(denied.get());
    }
    if (!target.partition().snapshot().readable()) {
      return Result.refused(BrokerError.PARTITION_OFFLINE, target.text() + " is offline");
    }
    if (!target.topic().settings().store().cleanup().compacts()) {
      return Result.done(range.length());
    }
    var records = new AtomicLong();
    RawRecord.Visitor count = (_, _) -> records.incrementAndGet() > 0;
    for (long next = range.first(); next < range.end(); ) {
      long from = next;
      next = RawRecord.scan(target, from, range.end(), count, _ -> {});
      if (next <= from) {
        break;
      }
    }
    return Result.done(records.get());
  }

  long records() {
    return parts.stream().mapToLong(Part::records).sum();
  }

  /** One range per partition, from its first failed record to its last. */
  List<LetterRange> spans() {
    Map<PartitionId, LetterRange> spans = new LinkedHashMap<>();
    for (Part part : parts) {
      spans.merge(
          part.id(),
          new LetterRange(
              part.target.topic().name(),
              part.target.number(),
              part.offsets.first(),
              part.offsets.end()),
          (a, b) ->
              new LetterRange(
                  a.topic(),
                  a.partition(),
                  Math.min(a.from(), b.from()),
                  Math.max(a.to(), b.to())));
    }
    return List.copyOf(spans.values());
  }

  /** The records that compaction has removed. */
  long missing() {
    return parts.stream().mapToLong(part -> part.offsets.end() - part.offsets.first()).sum()
        - records();
  }

  /** Stops at the first step that is refused. Each step is atomic. */
  CompletableFuture<Result<GroupResult>> run(
      Coordinator coordinator, Caller caller, String group, Audit.Change change) {
    List<Part> sent = new ArrayList<>();
    var steps = CompletableFuture.completedFuture(Result.<GroupResult>done(new GroupResult.Done()));
    for (List<Part> step : parts.stream().gather(Gatherers.windowFixed(RANGES_PER_STEP)).toList()) {
      steps =
          steps.thenCompose(result -> result.compose(_ -> send(coordinator, group, step, sent)));
    }
    return steps.whenComplete((_, _) ->
        sent.stream()
            .collect(groupingBy(Part::id))
            .forEach((_, own) -> report(caller, group, own, change)));
  }

  private static CompletableFuture<Result<GroupResult>> send(
      Coordinator coordinator, String group, List<Part> step, List<Part> sent) {
    var request =
        new ShareRequest.RedriveFailed(
            step.stream().collect(groupingBy(Part::id, mapping(Part::offsets, toList()))));
    return coordinator
        .ask(ticket -> new GroupEvent.Kafka(ticket, group, request))
        .thenApply(result -> {
          if (result instanceof Result.Done<?>) {
            sent.addAll(step);
          }
          return result;
        });
  }

  /** Logs and audits what was sent back in one partition. */
  private static void report(Caller caller, String group, List<Part> sent, Audit.Change change) {
    Target target = sent.getFirst().target;
    long records = new FailedRedrive(sent).records();
    LongSummaryStatistics offsets =
        sent.stream()
            .flatMapToLong(part -> LongStream.of(part.offsets.first(), part.offsets.end() - 1))
            .summaryStatistics();
    LOG.log(
        System.Logger.Level.INFO,
        Printable.of(
            "sent %s in offsets %d to %d of %s back to group '%s', by %s at %s"
                .formatted(
                    Counted.of(records, "failed record"),
                    offsets.getMin(),
                    offsets.getMax(),
                    target.text(),
                    Echo.of(group),
                    caller.principal(),
                    caller.host())));
    change.applied(event ->
        event
            .topic(target.topic().name())
            .detail("partition", target.number())
            .detail("firstOffset", offsets.getMin())
            .detail("lastOffset", offsets.getMax())
            .detail("originals", records)
            .detail("copies", 0));
  }
}
