package io.minikafka.broker.health;

import static io.minikafka.security.acl.Operation.DESCRIBE;
import static io.minikafka.security.acl.ResourceType.GROUP;
import static io.minikafka.security.acl.ResourceType.TRANSACTIONAL_ID;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.minikafka.Counted;
import io.minikafka.broker.ControlPlane;
import io.minikafka.broker.groups.GroupLag;
import io.minikafka.broker.groups.PartitionLag;
import io.minikafka.result.Echo;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.minikafka.text.Amounts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The checks of {@code doctor} that concern applications: lagging groups, queues, open
 * transactions, connections and dead letters. Long lists are read one page at a time, and no method
 * blocks.
 */
final class ClientChecks {
  /** An older transaction counts as broken. The alert in deploy/k8s has the same threshold. */
  private static final long STUCK_TRANSACTION_S = 300;

  private static final int PAGE_SIZE = 1000;

  private final ControlPlane controls;
  private final Access access;

  ClientChecks(ControlPlane controls, Access access) {
    this.controls = controls;
    this.access = access;
  }

  /** Returns the findings about lag and about queues together, so the groups are read only once. */
  CompletableFuture<Result<List<Finding>>> groups(long nowMs) {
    List<Finding> found = new ArrayList<>();
    return controls
        .groups()
        .forEach(group -> {
          lag(group.summary().group(), one -> hasConsumer(group, one), group.partitions(), access)
              .forEach(found::add);
          QueueChecks.check(group, nowMs, access).forEach(found::add);
        })
        .thenApply(
            refusal -> refusal.isPresent() ? Result.refused(refusal.get()) : Result.done(found));
  }

  /**
   * Shortens one check's findings. Each kind of finding is shortened separately, so that many of
   * one kind cannot hide another. Findings are of one kind if they link to the same manual page.
   */
  static List<Finding> summarize(Check check, List<Finding> found) {
    return found.stream()
        .filter(finding -> finding.check() == check)
        .distinct()
        .collect(groupingBy(Finding::page, LinkedHashMap::new, toList()))
        .values()
        .stream()
        .flatMap(kind -> Finding.summarize(kind.stream()).stream())
        .toList();
  }

  /**
   * Whether a consumer should be reducing the partition's lag. In a queue, that needs workers and
   * waiting jobs, and no pause. Jobs that merely run for long do not mean that the queue is behind.
   */
  private static boolean hasConsumer(GroupLag group, PartitionLag partition) {
    return group
        .queue()
        .map(queue ->
            queue.pausedAtMs().isEmpty()
                && queue.topics().stream()
                    .anyMatch(topic ->
                        topic.name().equals(partition.partition().topic())
                            && topic.hasWorkers()
                            && topic.counts().waiting() > 0))
        .orElse(!partition.owner().isEmpty());
  }

  /**
   * Returns at most one finding about the group's lag. The partitions that the user may describe
   * are checked first. A problem in the other partitions is reported without its details.
   */
  static Stream<Finding> lag(
      String group, Predicate<PartitionLag> hasConsumer, List<PartitionLag> all, Access access) {
    List<PartitionLag> partitions = all.stream().filter(PartitionLag::isFromCommit).toList();
    // Lag without a consumer is normal, because a group may run only now and then, or may have left
    // the topic. It is reported only if retention deletes the unread records.
    Function<List<PartitionLag>, Optional<Finding>> check =
        some ->
            unread(group, some).or(() -> behind(group, some.stream().filter(hasConsumer).toList()));
    List<PartitionLag> visible =
        partitions.stream()
            .filter(one ->
                access.allows(DESCRIBE, GROUP, group) && access.seesTopic(one.partition().topic()))
            .toList();
    return check
        .apply(visible)
        .map(Stream::of)
        .orElseGet(() ->
            check.apply(partitions).stream().flatMap(hidden -> hidden.shownTo(access, false)));
  }

  private static Optional<Finding> behind(String group, List<PartitionLag> partitions) {
    long lagMs = partitions.stream().mapToLong(one -> one.lagMs().orElse(0)).max().orElse(0);
    if (lagMs <= Thresholds.BEHIND_MS) {
      return Optional.empty();
    }
    long records = partitions.stream().mapToLong(one -> one.lagRecords().orElse(0)).sum();
    return Optional.of(
        Check.LAG
            .risky(
                "Group %s is running but %s behind, with up to %s."
                    .formatted(
                        Echo.of(group),
                        Amounts.duration(Duration.ofMillis(lagMs)),
                        Counted.grouped(records, "unread record")),
                "Find the partitions with 'minikafka lag'. Check that the consumers make progress and commit.")
            .about(group)
            .see("recover/alerts.md#minikafkaconsumerlag"));
  }

  private static Optional<Finding> unread(String group, List<PartitionLag> partitions) {
    long missed = partitions.stream().mapToLong(PartitionLag::deletedUnread).sum();
    Optional<String> problem =
        missed > 0
            ? Optional.of(
                "missed up to %s, deleted before it read them"
                    .formatted(Counted.grouped(missed, "record")))
            : partitions.stream()
                .filter(one ->
                    Thresholds.isCloseToDeletion(
                        one.lagMs().orElse(0), one.deletionInMs().orElse(Long.MAX_VALUE)))
                .map(one -> Duration.ofMillis(one.deletionInMs().orElseThrow()))
                .min(Comparator.naturalOrder())
                .map(left ->
                    "has unread records that retention may delete in " + Amounts.duration(left));
    return problem.map(text ->
        Check.LAG
            .risky(
                "Group %s %s.".formatted(Echo.of(group), text),
                "Find the topics with 'minikafka lag'. Start the consumers or lengthen the retention.")
            .about(group));
  }

  CompletableFuture<Result<List<Finding>>> transactions() {
    return transactions("", new ArrayList<>());
  }

  private CompletableFuture<Result<List<Finding>>> transactions(String after, List<Finding> found) {
    return controls
        .transactions()
        .list(Access.UNRESTRICTED, true, PAGE_SIZE, after)
        .thenCompose(result ->
            result.compose(page -> {
              for (var open : page.transactions()) {
                transaction(open.id(), Duration.ofMillis(page.nowMs() - open.startedMs()), access)
                    .forEach(found::add);
              }
              return page.next().isEmpty()
                  ? completedFuture(summary(found))
                  : transactions(page.next(), found);
            }));
  }

  static Stream<Finding> transaction(String id, Duration age, Access access) {
    if (age.toSeconds() < Thresholds.BLOCKING_TRANSACTION_S) {
      return Stream.empty();
    }
    return Check.TRANSACTIONS
        .brokenIf(
            age.toSeconds() > STUCK_TRANSACTION_S,
            "Transaction %s has been open for %s and blocks read_committed consumers."
                .formatted(Echo.of(id), Amounts.duration(age)),
            "Restart its producer, or run 'minikafka transaction abort ID'.")
        .about(id)
        .shownTo(access, access.allows(DESCRIBE, TRANSACTIONAL_ID, id));
  }

  CompletableFuture<Result<List<Finding>>> connections() {
    return connections(0, new ArrayList<>());
  }

  private CompletableFuture<Result<List<Finding>>> connections(long after, List<Finding> found) {
    return controls
        .broker()
        .connections(PAGE_SIZE, after)
        .thenCompose(result ->
            result.compose(page -> {
              page.connections().stream()
                  .filter(one -> !one.warning().isEmpty())
                  .map(one ->
                      "Client '%s' at %s %s."
                          .formatted(one.clientName(), one.peer(), one.warning()))
                  .forEach(text -> found.add(Check.CLIENTS.risky(text, "")));
              return page.next().isEmpty()
                  ? completedFuture(summary(found))
                  : connections(page.next().getAsLong(), found);
            }));
  }

  List<Finding> deadLetters() {
    return Finding.summarize(
        controls.deadLetters().blockedByGroup().entrySet().stream()
            .flatMap(group ->
                Check.DEAD_LETTERS
                    .broken(
                        "%s of group %s cannot be written."
                            .formatted(
                                Counted.grouped(group.getValue(), "dead letter"),
                                Echo.of(group.getKey())),
                        "Run 'minikafka group dead-letters GROUP' for the reason.")
                    .about(group.getKey())
                    .shownTo(access, access.allows(DESCRIBE, GROUP, group.getKey())))
            .distinct());
  }

  private static Result<List<Finding>> summary(List<Finding> found) {
    return Result.done(Finding.summarize(found.stream().distinct()));
  }
}
