package io.minikafka.audit;

import io.minikafka.acl.AclSyntax;
import io.minikafka.partition.Partition;
import io.minikafka.partition.admin.LogStats;
import io.minikafka.topic.Topics;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/**
 * Reads the trail, also while the audit is off. Any thread; never blocks.
 *
 * @param executor runs the scans, which block
 */
public record AuditReader(Topics topics, Audit audit, Executor executor) {
  /** The last event of a page may exceed it. */
  private static final int PAGE_BYTES = 128 << 10;

  private static final int MAX_PROBLEMS = 10;

  /** An empty text, or a time of 0, matches every event. */
  public record Filter(long sinceMs, String user, String topic, String action) {
    boolean matches(AuditEvent event) {
      return event.time().toEpochMilli() >= sinceMs
          && matchesUser(event.user())
          && (topic.isEmpty() || event.topics().contains(topic))
          && matchesAction(event.action());
    }

    /** The filter may name the user as ACLs do. */
    private boolean matchesUser(String other) {
      return user.isEmpty() || user.equals(other) || user.equals(AclSyntax.USER + other);
    }

    private boolean matchesAction(String other) {
      return action.isEmpty() || (other + ".").startsWith(action + ".");
    }

    /** Whether the partition is the usual one for any matching action. */
    private boolean covers(Category category) {
      return Stream.of(AuditAction.values())
          .anyMatch(one -> one.category == category && matchesAction(one.text()));
    }
  }

  /**
   * @param events newest first
   * @param next where the next page begins; empty after the last
   * @param problems why events may be missing
   */
  public record Page(List<AuditEvent> events, List<Long> next, List<String> problems) {}

  /**
   * @param from {@link Page#next}, or empty for the newest events
   */
  public CompletableFuture<Page> list(Filter filter, int size, List<Long> from) {
    return audit.flush().thenApplyAsync(_ -> read(filter, size, from), executor);
  }

  private Page read(Filter filter, int size, List<Long> from) {
    Set<String> problems = new LinkedHashSet<>();
    List<ReverseScan> scans = new ArrayList<>();
    for (Category category : Category.values()) {
      long end = category.partition < from.size() ? from.get(category.partition) : Long.MAX_VALUE;
      AuditTopic.partition(topics, category)
          .map(partition ->
              new ReverseScan(
                  partition,
                  end,
                  filter.sinceMs,
                  problem -> {
                    if (problems.size() < MAX_PROBLEMS) {
                      problems.add(problem);
                    }
                  }))
          .ifPresent(scans::add);
    }
    List<AuditEvent> events = new ArrayList<>();
    long bytes = 0;
    for (var scan = newest(scans); scan.isPresent(); scan = newest(scans)) {
      boolean matches = filter.matches(scan.get().peek().orElseThrow());
      if (matches && (events.size() == size || bytes > PAGE_BYTES)) {
        return new Page(
            events, scans.stream().map(ReverseScan::position).toList(), List.copyOf(problems));
      }
      AuditEvent event = scan.get().take();
      if (event.is(AuditAction.AUDIT_OVERFLOW)) {
        deletedForSize(Category.ROUTINE, event.time().toEpochMilli()).ifPresent(problems::add);
      }
      if (matches) {
        events.add(event);
        bytes += EventJson.write(event).length;
      }
    }
    for (Category category : Category.values()) {
      // The summaries of ordinary consumers fill that partition, which is not a problem.
      if (category != Category.ROUTINE && filter.covers(category)) {
        deletedForSize(category, filter.sinceMs).ifPresent(problems::add);
      }
    }
    return new Page(events, List.of(), List.copyOf(problems));
  }

  /** The problem, if the size limit may have deleted events from this time on. */
  private Optional<String> deletedForSize(Category category, long sinceMs) {
    return AuditTopic.partition(topics, category)
        .filter(AuditReader::hasReachedSizeLimit)
        .flatMap(full -> new ReverseScan(full, full.snapshot().start() + 1, 0, _ -> {}).peek())
        .map(AuditEvent::time)
        .filter(oldest -> oldest.toEpochMilli() >= sinceMs)
        .map(oldest ->
            "partition %d of the audit trail has reached its size limit (minikafka.audit.retention-bytes), and has no events before %s"
                .formatted(category.partition, oldest));
  }

  /** Retention by size deletes a segment only if the rest still fills the limit. */
  private static boolean hasReachedSizeLimit(Partition partition) {
    return partition.snapshot().start() > 0
        && partition.maintenance().stats().map(LogStats::bytes).orElse(0L)
            >= partition.settings().store().retentionBytes();
  }

  private static Optional<ReverseScan> newest(List<ReverseScan> scans) {
    return scans.stream()
        .filter(scan -> scan.peek().isPresent())
        .max(Comparator.comparing(scan -> scan.peek().orElseThrow().time()));
  }

  /** The users who deleted these topics, as far as the trail has their events. */
  public CompletableFuture<Map<UUID, String>> deleters(Set<UUID> topicIds) {
    return CompletableFuture.supplyAsync(
        () -> {
          Map<UUID, String> users = new HashMap<>();
          if (findDeleters(Category.CHANGES, topicIds, users)) {
            var _ = findDeleters(Category.ROUTINE, topicIds, users);
          }
          return users;
        },
        executor);
  }

  /** Returns whether it has passed an {@code audit.overflow}. */
  private boolean findDeleters(Category category, Set<UUID> topicIds, Map<UUID, String> users) {
    var scan =
        AuditTopic.partition(topics, category)
            .map(partition -> new ReverseScan(partition, Long.MAX_VALUE, 0, _ -> {}));
    boolean overflowed = false;
    while (users.size() < topicIds.size() && scan.flatMap(ReverseScan::peek).isPresent()) {
      AuditEvent event = scan.get().take();
      overflowed |= event.is(AuditAction.AUDIT_OVERFLOW);
      Optional.ofNullable(event.details().get("id"))
          .filter(_ -> event.is(AuditAction.TOPIC_DELETE))
          .map(UUID::fromString)
          .filter(topicIds::contains)
          .ifPresent(id -> users.putIfAbsent(id, event.user()));
    }
    return overflowed;
  }
}
