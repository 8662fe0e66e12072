package io.minikafka.broker.deadletter;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.minikafka.broker.data.Locator.Target;
import io.minikafka.group.FailedArchive;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.record.GroupRecord.FailedPage;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.share.FailureRequest;
import io.minikafka.group.share.PartitionFailures.Archived;
import io.minikafka.group.share.ShareProtocol;
import io.minikafka.result.Result;
import io.minikafka.topic.Topic;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Keeps the groups' failed counts exact, and their archives small. Its steps run between the
 * writer's passes, and the next poll repeats one that was refused.
 */
record FailureUpkeep(
    GroupState.Source states, DeadLetterWriter writer, LetterIndexer indexer, LetterSearch search) {
  /** One call at a time. */
  CompletableFuture<?> poll() {
    return states
        .coordinator()
        .query(ShareProtocol::upkeep)
        .thenCompose(groups -> {
          Set<String> names =
              groups.stream().map(ShareProtocol.Upkeep::group).collect(Collectors.toSet());
          indexer.retain(names);
          search.retain(names);
          states.archive().retain(names);
          CompletableFuture<?> steps = completedFuture(null);
          for (ShareProtocol.Upkeep one : groups) {
            if (states.locator().topic(one.deadLetterTopic())
                instanceof Result.Done<Topic>(Topic topic)) {
              for (var partition : topic.partitions()) {
                var letters = new Target(topic, partition);
                if (indexer.isBehind(one.group(), letters)) {
                  steps = steps.thenCompose(_ -> addLetters(one.group(), letters));
                }
              }
            }
            if (one.hasArchive()) {
              steps =
                  steps.thenCompose(_ ->
                      writer.exclusively(
                          () -> states.with(one.group(), state -> merge(one.group(), state))));
            }
          }
          return steps;
        });
  }

  private CompletableFuture<?> addLetters(String group, Target letters) {
    return writer
        .exclusively(() ->
            states.with(
                group,
                state -> {
                  LetterIndexer.Found found =
                      indexer.search(group, state, letters, Optional.empty());
                  return send(
                          group,
                          found.request().letters().isEmpty()
                              ? List.of()
                              : List.of(found.request()))
                      .thenApply(result -> result.map(_ -> indexer.advance(group, letters, found)));
                }))
        .thenCompose(advanced ->
            advanced.equals(Result.done(true)) && indexer.isBehind(group, letters)
                ? addLetters(group, letters)
                : completedFuture(null));
  }

  /** Makes at most one request for each partition. */
  private CompletableFuture<Result<GroupResult>> merge(String group, GroupState state) {
    List<List<Archived>> merges = new ArrayList<>();
    int ranges = 0;
    for (FailedPartition partition : state.failed()) {
      List<Archived> pages = toMerge(partition.failures().archived());
      if (!pages.isEmpty() && ranges < FailedArchiveReader.MAX_RANGES) {
        merges.add(pages);
        ranges += pages.stream().mapToInt(page -> page.summary().ranges()).sum();
      }
    }
    return states
        .archive()
        .read(merges.stream().flatMap(List::stream).toList())
        .compose(read -> send(group, merges.stream().map(pages -> request(pages, read)).toList()));
  }

  /**
   * The pages that retention or a reset has outdated, and small ones, as far as they fit in one.
   */
  private static List<Archived> toMerge(List<Archived> all) {
    List<Archived> chosen = new ArrayList<>();
    int ranges = 0;
    for (Archived page :
        all.stream()
            .filter(page -> page.isOutdated() || isSmall(page))
            .sorted(Comparator.comparing(page -> !page.isOutdated()))
            .toList()) {
      ranges += page.summary().ranges();
      if (chosen.isEmpty() || ranges <= FailedArchive.PAGE_RANGES) {
        chosen.add(page);
      }
    }
    return chosen.size() == 1 && !chosen.getFirst().isOutdated() ? List.of() : chosen;
  }

  /** A page that is queued again stays apart, or the next merge would split it off again. */
  private static boolean isSmall(Archived page) {
    return page.summary().ranges() <= FailedArchive.PAGE_RANGES / 2 && !page.isQueuedAgain();
  }

  private static FailureRequest request(List<Archived> pages, Map<Archived, FailedPage> read) {
    return new FailureRequest.Merge(
        pages.getFirst().summary().key().partition(),
        pages.stream().map(page -> Objects.requireNonNull(read.get(page))).toList(),
        pages.getFirst().from());
  }

  /** The requests share an fsync. The result is that of the last. */
  private CompletableFuture<Result<GroupResult>> send(String group, List<FailureRequest> requests) {
    var last = completedFuture(Result.<GroupResult>done(new GroupResult.Done()));
    for (FailureRequest request : requests) {
      last = states.coordinator().ask(ticket -> new GroupEvent.Request(ticket, group, request));
    }
    return last;
  }
}
