package io.minikafka.broker.deadletter;

import static java.util.stream.Collectors.groupingBy;

import io.minikafka.Counted;
import io.minikafka.audit.Audit;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.deadletter.FailedPortion.Part;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.caller.Caller;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.group.record.FailedRange;
import io.minikafka.group.share.ShareRequest;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Echo;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.minikafka.security.acl.Operation;
import io.minikafka.text.Printable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Sends back one portion of the records that failed in a group without a dead-letter topic.
 *
 * @param records how many offsets of each part still have a record
 */
record FailedRedrive(FailedPortion portion, Map<Part, Long> records) {
  private static final System.Logger LOG = System.getLogger(FailedRedrive.class.getName());

  /** The group checks its limits for each step, so a large redrive gets as far as they allow. */
  private static final int RANGES_PER_STEP = 100;

  /** Blocks. */
  static Result<FailedRedrive> plan(Access access, FailedPortion portion) {
    Map<Part, Long> records = new HashMap<>();
    for (Part part : portion.parts()) {
      switch (countRecords(access, part.target(), part.range())) {
        case Result.Done<Long>(Long count) -> records.put(part, count);
        case Result.Refused<Long>(Refusal why) -> {
          return Result.refused(why);
        }
      }
    }
    return Result.done(new FailedRedrive(portion, records));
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
    RawRecord.scanAll(target, range.first(), range.end(), (_, _) -> records.incrementAndGet());
    return Result.done(records.get());
  }

  /** The counts of a validation. */
  Redriven preview() {
    return countsOf(
        portion.parts(),
        Stream.concat(portion.covered().stream(), portion.remaining().stream()).toList());
  }

  /** The missing records are those that compaction has removed. The other parts remain. */
  private Redriven countsOf(List<Part> sent, List<LetterRange> scope) {
    Map<LetterRange, LetterRange> unsent = new LinkedHashMap<>();
    for (Part part : portion.parts().subList(sent.size(), portion.parts().size())) {
      LetterRange all = part.within();
      unsent.putIfAbsent(
          all, new LetterRange(all.topic(), all.partition(), part.range().first(), all.to()));
    }
    long offsets = sent.stream().mapToLong(part -> part.range().length()).sum();
    return new Redriven(
        Math.clamp(recordsOf(sent), 0, Integer.MAX_VALUE),
        0,
        Math.clamp(offsets - recordsOf(sent), 0, Integer.MAX_VALUE),
        Stream.concat(unsent.values().stream(), portion.remaining().stream()).toList(),
        scope);
  }

  private long recordsOf(List<Part> parts) {
    return parts.stream().mapToLong(part -> records.getOrDefault(part, 0L)).sum();
  }

  /**
   * Once records were sent, a refused step only ends the page, so that the caller learns their
   * number. The request for the rest then gets the refusal.
   *
   * @param hasSent whether this request has sent dead letters already
   */
  CompletableFuture<Result<Redriven>> run(
      Coordinator coordinator, Caller caller, String group, boolean hasSent, Audit.Change change) {
    List<Part> sent = new ArrayList<>();
    return portion
        .remove(
            coordinator,
            group,
            portion.parts(),
            RANGES_PER_STEP,
            ShareRequest.RedriveFailed::new,
            sent)
        .whenComplete((_, _) ->
            sent.stream()
                .collect(groupingBy(Part::id))
                .forEach((_, own) -> report(caller, group, own, change)))
        .thenApply(result ->
            hasSent || !sent.isEmpty()
                ? Result.done(countsOf(sent, List.of()))
                : result.map(_ -> countsOf(sent, List.of())));
  }

  /** Logs and audits what was sent back in one partition. */
  private void report(Caller caller, String group, List<Part> sent, Audit.Change change) {
    Target target = sent.getFirst().target();
    long records = recordsOf(sent);
    LongSummaryStatistics offsets =
        sent.stream()
            .flatMapToLong(part -> LongStream.of(part.range().first(), part.range().end() - 1))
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
