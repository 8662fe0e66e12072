package io.minikafka.client;

import io.minikafka.TopicPartition;
import io.minikafka.protocol.ErrorCode;
import io.minikafka.protocol.ListOffsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Looks up offsets at the broker, and resolves each {@link StartPoint}, such as "the log start" or
 * "the committed offset", to an offset. Any thread may send lookups, but only the polling thread
 * calls {@link #resolve}.
 */
final class OffsetLookup {
  private final Link link;
  private final Topics topics;
  private final ResetPolicy reset;

  OffsetLookup(Link link, ResetPolicy reset) {
    this.link = link;
    this.topics = new Topics(link);
    this.reset = reset;
  }

  Topics topics() {
    return topics;
  }

  /**
   * The result of a lookup.
   *
   * @param generations each partition's generation when the lookup began. A generation increases
   *     whenever a seek or refetch discards the partition's prefetched records
   * @param committed the offsets found for partitions that start at the group's committed offset
   * @param offsets the start offsets of the other partitions that had no position
   */
  record Findings(
      Map<String, TopicInfo> topics,
      List<Integer> generations,
      Map<TopicPartition, CommittedOffset> committed,
      Map<TopicPartition, Long> offsets) {}

  /** Looks up the missing topic metadata and start offsets of these partitions. */
  CompletableFuture<Findings> ask(List<AssignedPartition> partitions) {
    List<Integer> generations = new ArrayList<>();
    Map<TopicPartition, Long> queries = new LinkedHashMap<>();
    List<AssignedPartition> resuming = new ArrayList<>();
    Map<String, TopicInfo> given = new HashMap<>();
    Set<String> names = new LinkedHashSet<>();
    for (AssignedPartition state : partitions) {
      generations.add(state.generation());
      if (state.isGroupAssigned()) {
        state.topic().ifPresent(topic -> given.put(topic.name(), topic));
      } else {
        names.add(state.partition().topic());
      }
      if (state.isMetadataStale()) {
        topics.forget(state.partition().topic());
      }
      if (!state.isResolved() && state.start() instanceof StartPoint.Committed) {
        resuming.add(state);
      } else if (!state.isResolved()) {
        queries.put(state.partition(), query(state));
      }
    }
    return committed(resuming)
        .thenCompose(committed -> {
          addResets(resuming, committed, queries);
          return infos(given, names)
              .thenCompose(infos ->
                  offsets(infos, queries)
                      .thenCompose(found -> endsInstead(infos, found))
                      .thenApply(found -> new Findings(infos, generations, committed, found)));
        })
        .whenComplete((found, thrown) -> {
          if (thrown != null) {
            forgetIfUnknown(names, thrown);
          }
        });
  }

  private static CompletableFuture<Map<TopicPartition, CommittedOffset>> committed(
      List<AssignedPartition> resuming) {
    return !resuming.isEmpty()
            && resuming.getFirst().start() instanceof StartPoint.Committed committed
        ? committed.source().committed(resuming)
        : CompletableFuture.completedFuture(Map.of());
  }

  /** Applies the reset policy to partitions without a committed offset. */
  private void addResets(
      List<AssignedPartition> resuming,
      Map<TopicPartition, CommittedOffset> committed,
      Map<TopicPartition, Long> queries) {
    for (AssignedPartition state : resuming) {
      if (!committed.containsKey(state.partition()) && reset != ResetPolicy.FAIL) {
        long query = reset == ResetPolicy.EARLIEST ? ListOffsets.START : ListOffsets.HIGH_WATERMARK;
        queries.put(
            state.partition(),
            state.latestStart().map(start -> start.query(state.id())).orElse(query));
      }
    }
  }

  /**
   * Applies a lookup's result, skipping partitions that had a seek or refetch since the lookup
   * began.
   */
  void resolve(List<AssignedPartition> partitions, Findings findings) {
    for (int i = 0; i < partitions.size(); i++) {
      AssignedPartition state = partitions.get(i);
      TopicInfo info = findings.topics().get(state.partition().topic());
      if (info == null || state.generation() != findings.generations().get(i)) {
        continue;
      }
      Optional<TopicInfo> known = state.topic();
      boolean replaced = known.filter(before -> !isSame(before, info)).isPresent();
      boolean denied =
          state.isMetadataStale() && known.filter(before -> isSame(before, info)).isPresent();
      state.learn(info);
      if (denied) {
        throw new ServerException(
            ErrorCode.UNKNOWN_TOPIC,
            "%s: the topic exists, but the server does not serve the partition"
                .formatted(state.partition()));
      }
      if (replaced && state.isResolved()) {
        restart(state, info);
      } else if (!state.isResolved()) {
        resolve(state, findings);
      }
    }
  }

  private static void resolve(AssignedPartition state, Findings findings) {
    CommittedOffset committed = findings.committed().get(state.partition());
    Long offset = findings.offsets().get(state.partition());
    if (committed != null) {
      state.resolveCommitted(committed);
    } else if (offset != null) {
      state.resolve(
          state.latestStart().map(start -> start.firstPosition(state.id(), offset)).orElse(offset));
    } else if (state.start() instanceof StartPoint.Committed start) {
      throw new IllegalStateException(
          "group %s has no committed offset for %s: seek, or choose a reset policy"
              .formatted(start.source().group(), state.partition()));
    }
  }

  private static boolean isSame(TopicInfo before, TopicInfo now) {
    return before.id().equals(now.id());
  }

  /** Applies the reset policy, because the position belongs to a deleted topic. */
  private void restart(AssignedPartition state, TopicInfo now) {
    long position = state.position();
    // A topic id with UUID version 8 or higher marks a restored topic. LATEST would skip its
    // records, so read it from the start.
    boolean restored = now.id().version() >= 8 && reset == ResetPolicy.LATEST;
    state.seek(restored ? new StartPoint.Lookup(ListOffsets.START) : new StartPoint.Unspecified());
    if (reset == ResetPolicy.FAIL) {
      throw new ServerException(
          ErrorCode.UNKNOWN_TOPIC,
          "%s: the topic was deleted and recreated; position %d is no longer valid"
              .formatted(state.partition(), position));
    }
  }

  /** Runs one ListOffsets query for each of these partitions. */
  CompletableFuture<Map<TopicPartition, Long>> offsets(
      List<TopicPartition> partitions, long query) {
    Map<TopicPartition, Long> queries = new LinkedHashMap<>();
    Set<String> names = new LinkedHashSet<>();
    for (TopicPartition partition : partitions) {
      queries.put(partition, query);
      names.add(partition.topic());
    }
    // Cached metadata may be stale, so retry once with fresh metadata.
    return infos(Map.of(), names)
        .thenCompose(infos -> offsets(infos, queries))
        .exceptionallyCompose(thrown -> {
          if (!forgetIfUnknown(names, thrown)) {
            return CompletableFuture.failedFuture(thrown);
          }
          return infos(Map.of(), names).thenCompose(infos -> offsets(infos, queries));
        });
  }

  private boolean forgetIfUnknown(Set<String> names, Throwable thrown) {
    boolean unknown =
        Failures.of(thrown) instanceof ServerException refusal
            && (refusal.error() == ErrorCode.UNKNOWN_TOPIC
                || refusal.error() == ErrorCode.NOT_LEADER);
    if (unknown) {
      names.forEach(topics::forget);
    }
    return unknown;
  }

  private long query(AssignedPartition state) {
    return switch (state.start()) {
      case StartPoint.At at ->
          throw new AssertionError("offset is already resolved: " + at.offset());
      case StartPoint.Lookup lookup -> lookup.query();
      case StartPoint.Committed ignored -> throw new AssertionError("expected a group lookup");
      case StartPoint.Unspecified ignored ->
          switch (reset) {
            case EARLIEST -> ListOffsets.START;
            case LATEST -> ListOffsets.HIGH_WATERMARK;
            case FAIL ->
                throw new IllegalStateException(
                    state.partition() + " has no position: seek, or choose a reset policy");
          };
    };
  }

  private CompletableFuture<Map<String, TopicInfo>> infos(
      Map<String, TopicInfo> given, Set<String> names) {
    CompletableFuture<Map<String, TopicInfo>> all =
        CompletableFuture.completedFuture(new HashMap<>(given));
    for (String name : names) {
      all =
          all.thenCombine(
              topics.info(name),
              (infos, info) -> {
                infos.put(name, info);
                return infos;
              });
    }
    return all;
  }

  private CompletableFuture<Map<TopicPartition, Long>> offsets(
      Map<String, TopicInfo> infos, Map<TopicPartition, Long> queries) {
    if (queries.isEmpty()) {
      return CompletableFuture.completedFuture(Map.of());
    }
    List<OffsetRequest> requests = new ArrayList<>();
    for (Map.Entry<TopicPartition, Long> query : queries.entrySet()) {
      TopicPartition partition = query.getKey();
      TopicInfo info = infos.get(partition.topic());
      if (info == null || partition.partition() < 0 || partition.partition() >= info.partitions()) {
        return CompletableFuture.failedFuture(
            info == null
                ? TopicInfo.unknown(partition.topic())
                : info.noPartition(partition.partition()));
      }
      requests.add(new OffsetRequest(partition, info.id(), query.getValue()));
    }
    return link.retrying(api -> api.offsets(requests))
        .thenApply(offsets -> {
          Map<TopicPartition, Long> found = new LinkedHashMap<>();
          for (int i = 0; i < requests.size(); i++) {
            found.put(requests.get(i).partition(), offsets.get(i));
          }
          return found;
        });
  }

  /** Substitutes the high watermark where a timestamp lookup found no record. */
  private CompletableFuture<Map<TopicPartition, Long>> endsInstead(
      Map<String, TopicInfo> infos, Map<TopicPartition, Long> found) {
    Map<TopicPartition, Long> ends = new LinkedHashMap<>();
    found.forEach((partition, offset) -> {
      if (offset < 0) {
        ends.put(partition, ListOffsets.HIGH_WATERMARK);
      }
    });
    return ends.isEmpty()
        ? CompletableFuture.completedFuture(found)
        : offsets(infos, ends)
            .thenApply(more -> {
              Map<TopicPartition, Long> both = new LinkedHashMap<>(found);
              both.putAll(more);
              return both;
            });
  }
}
