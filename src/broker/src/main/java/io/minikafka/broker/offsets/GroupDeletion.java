package io.minikafka.broker.offsets;

import io.minikafka.audit.Audit;
import io.minikafka.audit.AuditAction;
import io.minikafka.caller.Caller;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.directory.FormatVersion;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.Groups;
import io.minikafka.group.OffsetsDigest;
import io.minikafka.group.config.GroupConfig;
import io.minikafka.group.config.GroupConfigKey;
import io.minikafka.group.result.GroupResult;
import io.minikafka.group.share.ShareProtocol;
import io.minikafka.result.Echo;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.topic.Topics;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/**
 * Deletes a group, or some of its committed offsets. The group must have no members.
 *
 * <p>Any thread may call it, including event loops, because requests are queued for the
 * coordinator. With {@code validateOnly}, the response is the same but nothing changes.
 */
public final class GroupDeletion {
  private final Topics topics;
  private final Coordinator coordinator;
  private final Audit audit;

  /**
   * @param digest a later call can require it, and is then refused if the offsets have moved
   * @param warnings what the workers of queues do after the deletion
   */
  public record Deleted(List<CommittedPartition> offsets, String digest, List<String> warnings) {}

  public GroupDeletion(Topics topics, Coordinator coordinator, Audit audit) {
    this.audit = audit;
    this.topics = topics;
    this.coordinator = coordinator;
  }

  /**
   * Deletes a group and all its committed offsets.
   *
   * @param expectedDigest that of a preview, here and below; empty accepts any offsets
   * @return the deleted offsets
   */
  public CompletableFuture<Result<Deleted>> group(
      Caller caller, String group, String expectedDigest, boolean validateOnly) {
    return delete(
        caller,
        AuditAction.GROUP_DELETE,
        group,
        "group '%s' was deleted".formatted(Echo.of(group)),
        validateOnly,
        ticket -> new GroupEvent.DeleteGroup(ticket, group, validateOnly, expectedDigest));
  }

  /**
   * Deletes a group's committed offsets in some partitions.
   *
   * @param partitions must not be empty
   * @return the deleted offsets; partitions without a commit are left out
   */
  public CompletableFuture<Result<Deleted>> offsets(
      Caller caller,
      String group,
      List<PartitionSelection> partitions,
      String expectedDigest,
      boolean validateOnly) {
    if (partitions.isEmpty()) {
      return Result.refusedFuture(
          Refusal.invalid("partitions", "At least one partition is required"));
    }
    String what = "offsets of group '%s' were deleted".formatted(Echo.of(group));
    return ChosenPartition.named(topics, partitions)
        .map(chosen -> chosen.stream().map(ChosenPartition::id).toList())
        .compose(ids ->
            delete(
                caller,
                AuditAction.GROUP_DELETE_OFFSETS,
                group,
                what,
                validateOnly,
                ticket ->
                    new GroupEvent.DeleteOffsets(
                        ticket, group, ids, validateOnly, expectedDigest)));
  }

  private CompletableFuture<Result<Deleted>> delete(
      Caller caller,
      AuditAction action,
      String group,
      String what,
      boolean validateOnly,
      LongFunction<GroupEvent> event) {
    return audit.change(
        caller,
        action,
        group,
        validateOnly,
        change ->
            coordinator
                .observe(event, groups -> warnings(groups, group))
                .thenApply(result ->
                    result.map(set -> {
                      var offsets = (GroupResult.OffsetsSet) set.result();
                      var deleted = deleted(caller, what, validateOnly, offsets);
                      if (action == AuditAction.GROUP_DELETE || !deleted.isEmpty()) {
                        change.applied(draft ->
                            deleted.forEach(one ->
                                draft
                                    .topic(one.topic())
                                    .before(one.topic() + "-" + one.partition(), one.offset())));
                      }
                      return new Deleted(
                          deleted,
                          OffsetsDigest.of(offsets.previous()),
                          deleted.isEmpty() ? List.of() : set.before());
                    })));
  }

  private List<String> warnings(Groups groups, String group) {
    boolean isQueue = ShareProtocol.describe(groups, group).isPresent();
    GroupConfig config = groups.config(group);
    if (isQueue && config.withKafkaDefaults(false).shareOffsetReset().isPresent()) {
      String start = config.value(GroupConfigKey.SHARE_AUTO_OFFSET_RESET);
      String effect =
          switch (start) {
            case "earliest" -> "runs every job again";
            case "latest" -> "skips the waiting jobs";
            default -> "can repeat finished jobs and skip waiting ones";
          };
      return List.of(
          "share.auto.offset.reset=%s still applies after the deletion, so the group's next worker %s."
              .formatted(start, effect));
    }
    if (topics.formatVersion() < FormatVersion.QUEUES) {
      return List.of(
          "Until the upgrade is finalized, the broker forgets what a deleted group has finished, so a queue's next worker can run every job again.");
    }
    String kafka =
        config.kafkaDefaults() ? "skip the waiting jobs" : "continue at the deleted offsets";
    return isQueue
        ? List.of(
            "Where the group has finished jobs, its HTTP workers get 409 until you reset its offsets. Kafka clients %s."
                .formatted(kafka))
        : List.of();
  }

  private List<CommittedPartition> deleted(
      Caller caller, String what, boolean validateOnly, GroupResult.OffsetsSet set) {
    List<CommittedPartition> deleted = committed(set);
    if (!validateOnly) {
      var lines = deleted.stream().map(p -> p.topic() + "-" + p.partition() + " at " + p.offset());
      GroupAudit.log(caller, what, lines.toList());
    }
    return deleted;
  }

  private List<CommittedPartition> committed(GroupResult.OffsetsSet set) {
    return set.previous().stream()
        .flatMap(one -> {
          Optional<String> topic = topics.nameOf(one.partition().topicId());
          return one.commit()
              .map(commit ->
                  Stream.of(
                      new CommittedPartition(
                          topic.orElseGet(() -> one.partition().topicId().toString()),
                          one.partition().partition(),
                          commit.offset(),
                          commit.metadata())))
              .orElseGet(Stream::empty);
        })
        .sorted(
            Comparator.comparing(CommittedPartition::topic)
                .thenComparing(CommittedPartition::partition))
        .toList();
  }
}
