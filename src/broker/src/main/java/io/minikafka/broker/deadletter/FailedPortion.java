package io.minikafka.broker.deadletter;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import io.minikafka.PartitionId;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.group.FailedArchive.Summary;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.GroupRequest;
import io.minikafka.group.record.FailedRange;
import io.minikafka.group.record.GroupRecord.FailedPage;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.share.OffsetRange;
import io.minikafka.group.share.PartitionFailures.Archived;
import io.minikafka.result.Result;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * The lowest failed offsets of some ranges: all that are in memory, and a few archived pages. One
 * thread at a time.
 *
 * @param parts ascending within each range that was asked for
 * @param covered the ranges that it has completely
 * @param pages as they are after the steps that {@link #remove} has completed
 */
record FailedPortion(
    List<Part> parts,
    List<LetterRange> covered,
    List<LetterRange> remaining,
    List<FailedPage> pages) {
  /**
   * @param within the element of {@code covered} that it belongs to
   */
  record Part(Target target, FailedRange range, LetterRange within) {
    PartitionId id() {
      return target.partition().id();
    }

    OffsetRange offsets() {
      return new OffsetRange(range.first(), range.end());
    }
  }

  /** Makes the request of one step from its offsets and their archived pages. */
  interface Removal
      extends BiFunction<Map<PartitionId, List<OffsetRange>>, List<FailedPage>, GroupRequest> {}

  /**
   * Blocks.
   *
   * @param wanted empty for all
   */
  static Result<FailedPortion> read(
      FailedArchiveReader archive, List<FailedPartition> failed, List<LetterRange> wanted) {
    record Slice(FailedPartition of, LetterRange range) {}
    List<Slice> slices = new ArrayList<>();
    List<LetterRange> remaining = new ArrayList<>();
    Set<Archived> chosen = new HashSet<>();
    for (FailedPartition partition : failed) {
      for (LetterRange range : partition.select(wanted)) {
        long end = choosePages(partition, range, chosen);
        if (end > range.from()) {
          slices.add(new Slice(partition, partition.range(range.from(), end)));
        }
        if (end < range.to()) {
          remaining.add(partition.range(end, range.to()));
        }
      }
    }
    return archive
        .read(chosen)
        .map(pages ->
            new FailedPortion(
                slices.stream().flatMap(slice -> partsOf(slice.of, slice.range, pages)).toList(),
                slices.stream().map(Slice::range).toList(),
                remaining,
                new ArrayList<>(pages.values())));
  }

  /**
   * Returns the offset up to which the chosen pages cover the range. The first always gets some.
   */
  private static long choosePages(FailedPartition of, LetterRange range, Set<Archived> chosen) {
    boolean isFirst = chosen.isEmpty();
    for (Archived page :
        of.failures().archived().stream()
            .filter(page -> page.summary().overlaps(range.from(), range.to()))
            .sorted(Comparator.comparingLong(page -> page.summary().first()))
            .toList()) {
      int ranges = chosen.stream().mapToInt(one -> one.summary().ranges()).sum();
      long first = Math.max(range.from(), page.summary().first());
      if (ranges >= FailedArchiveReader.MAX_RANGES && !(isFirst && first == range.from())) {
        return first;
      }
      chosen.add(page);
    }
    return range.to();
  }

  private static Stream<Part> partsOf(
      FailedPartition of, LetterRange within, Map<Archived, FailedPage> pages) {
    List<FailedRange> ranges = new ArrayList<>(of.failures().ranges());
    pages.forEach((archived, page) -> {
      if (page.key().partition().equals(of.failures().partition())) {
        ranges.addAll(archived.rangesOf(page));
      }
    });
    return FailedRange.within(ranges, within.from(), within.to()).stream()
        .sorted(Comparator.comparingLong(FailedRange::first))
        .map(range -> new Part(of.target(), range, within));
  }

  /**
   * Removes parts from the group's failed records in atomic steps, and stops at the first step that
   * is refused.
   *
   * @param done receives the parts of each successful step
   */
  CompletableFuture<Result<GroupResult>> remove(
      Coordinator coordinator,
      String group,
      List<Part> which,
      int perStep,
      Removal removal,
      List<Part> done) {
    var steps = CompletableFuture.completedFuture(Result.<GroupResult>done(new GroupResult.Done()));
    for (List<Part> step : which.stream().gather(Gatherers.windowFixed(perStep)).toList()) {
      Map<PartitionId, List<OffsetRange>> offsets =
          step.stream()
              .sorted(Comparator.comparingLong(part -> part.range.first()))
              .collect(groupingBy(Part::id, mapping(Part::offsets, toList())));
      steps =
          steps.thenCompose(before ->
              before.compose(_ -> {
                GroupRequest request = removal.apply(offsets, takePages(offsets));
                return coordinator
                    .ask(ticket -> new GroupEvent.Request(ticket, group, request))
                    .thenApply(result ->
                        result.map(answer -> {
                          done.addAll(step);
                          return answer;
                        }));
              }));
    }
    return steps;
  }

  /** Returns the pages that overlap the offsets, and keeps what their removal will leave. */
  private List<FailedPage> takePages(Map<PartitionId, List<OffsetRange>> offsets) {
    List<FailedPage> taken = new ArrayList<>();
    for (FailedPage page : List.copyOf(pages)) {
      Summary summary = Summary.of(page);
      List<OffsetRange> own = offsets.getOrDefault(page.key().partition(), List.of());
      if (own.stream().anyMatch(one -> summary.overlaps(one.first(), one.end()))) {
        taken.add(page);
        pages.remove(page);
        List<FailedRange> kept = OffsetRange.subtract(page.ranges(), own, _ -> {});
        if (!kept.isEmpty()) {
          pages.add(new FailedPage(page.key(), kept, 0));
        }
      }
    }
    return taken;
  }
}
