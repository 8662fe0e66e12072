package io.minikafka.undo;

import static io.minikafka.undo.RefusedException.orThrow;

import io.minikafka.broker.schedule.MarkLog;
import io.minikafka.broker.schedule.Marks;
import io.minikafka.coordinator.GroupTopics;
import io.minikafka.coordinator.SavedTopicState;
import io.minikafka.group.RestoreOffsets;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.log.LogDirectory;
import io.minikafka.log.recoverypoint.restore.TopicDownload;
import io.minikafka.log.write.TopicFiles;
import io.minikafka.partition.OpenTransaction;
import io.minikafka.partition.Partition;
import io.minikafka.topic.SavedCatalog;
import io.minikafka.topic.StagedTopics;
import io.minikafka.topic.TopicEntry;
import io.minikafka.topic.TopicSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * Downloads topics, and opens them without showing them to clients. Closing it deletes those that
 * were not published. One thread; blocks.
 */
final class Staging implements AutoCloseable {
  private final StagedTopics staged;
  private final MarkLog markLog;
  private final LogDirectory logs;
  private final RestoreFeed feed;
  private final List<UUID> reserved = new ArrayList<>();

  /** A topic that is ready to be published. */
  record Ready(
      TopicEntry entry,
      List<Partition> partitions,
      List<RestoreOffsets.Saved> groups,
      Optional<GroupRecord.UsedTopic> used,
      List<String> aborted,
      List<String> losses) {}

  Staging(StagedTopics staged, MarkLog markLog, LogDirectory logs, RestoreFeed feed) {
    this.staged = staged;
    this.markLog = markLog;
    this.logs = logs;
    this.feed = feed;
  }

  /**
   * @param usedIds the IDs that the history knows
   */
  Ready stage(TopicDownload download, String name, Set<UUID> usedIds) throws IOException {
    SavedCatalog catalog = SavedCatalog.decode(download.catalog(), download.schedulePauses());
    TopicEntry saved = catalog.topic(download.topicId());
    Set<String> losses = new LinkedHashSet<>();
    feed.expect(download.bytes());
    var state = new SavedTopicState(saved.id());
    TopicEntry offsetsLog = catalog.topics().get(GroupTopics.OFFSETS_LOG.topic());
    if (offsetsLog != null
        && !readGroups(download.of(offsetsLog.id(), offsetsLog.name()), offsetsLog, state)) {
      losses.add("the offsets log was corrupt, so groups may have older offsets or none");
    }
    TopicSettings own = saved.ownAs(name);
    TopicEntry entry = reserve(new TopicEntry(name, saved.id(), saved.partitions(), own), usedIds);
    if (own.isSchedule()) {
      // Also without marks, because an earlier restore may have left some under this ID.
      orThrow(markLog.store(entry.id(), readMarks(download, catalog, losses)).join());
    }
    List<Partition> partitions = open(download, entry);
    for (Partition partition : partitions) {
      if (partition.snapshot().isOffline() || !partition.maintenance().damage().isEmpty()) {
        losses.add(
            "partition %d of '%s' is corrupt or offline, and needs a repair"
                .formatted(partition.id().partition(), name));
      }
    }
    return new Ready(
        entry,
        partitions,
        state.offsetsFor(entry.id()),
        state.usedAs(entry.id()),
        endTransactions(partitions, state),
        List.copyOf(losses));
  }

  /** Opens the point's offsets log as a temporary topic. Returns false if it is incomplete. */
  private boolean readGroups(TopicDownload download, TopicEntry saved, SavedTopicState state)
      throws IOException {
    feed.expect(download.bytes());
    TopicEntry copy = reserve(saved, Set.of());
    Partition log = open(download, copy).getFirst();
    boolean complete =
        log.snapshot().readable()
            && state.read(log)
            && !log.snapshot().isOffline()
            && download.findLosses().isEmpty();
    staged.discard(copy.id()).join();
    reserved.remove(copy.id());
    return complete;
  }

  /** Which jobs of a schedule were finished at the point. */
  private Marks readMarks(TopicDownload schedule, SavedCatalog catalog, Set<String> losses)
      throws IOException {
    TopicEntry saved = catalog.topics().get(MarkLog.TOPIC);
    if (saved == null) {
      return Marks.NONE;
    }
    TopicDownload download = schedule.of(saved.id(), saved.name());
    feed.expect(download.bytes());
    TopicEntry copy = reserve(saved, Set.of());
    Partition log = open(download, copy).getFirst();
    boolean readable = !log.snapshot().isOffline();
    Marks marks = readable ? MarkLog.read(log, schedule.topicId()) : Marks.NONE;
    if (!readable || !log.maintenance().damage().isEmpty() || !download.findLosses().isEmpty()) {
      losses.add("%s was corrupt, so delivered jobs may run again".formatted(MarkLog.TOPIC));
    }
    staged.discard(copy.id()).join();
    reserved.remove(copy.id());
    return marks;
  }

  private TopicEntry reserve(TopicEntry saved, Set<UUID> usedIds) throws IOException {
    TopicEntry entry = orThrow(staged.reserve(saved, usedIds).join());
    reserved.add(entry.id());
    return entry;
  }

  private List<Partition> open(TopicDownload download, TopicEntry entry) throws IOException {
    try (TopicFiles files = logs.restoreTopic(entry.id())) {
      download.writeTo(files, feed::advance);
    }
    return orThrow(staged.open(entry).join());
  }

  /** Returns the transactional IDs of those that it aborted. */
  private List<String> endTransactions(List<Partition> partitions, SavedTopicState state)
      throws IOException {
    Set<String> aborted = new TreeSet<>();
    List<CompletableFuture<Boolean>> markers = new ArrayList<>();
    for (Partition partition :
        partitions.stream().filter(one -> !one.snapshot().isOffline()).toList()) {
      for (OpenTransaction open : partition.transactions().open()) {
        boolean commit = state.isCommitted(open.producerId());
        if (!commit) {
          aborted.add(state.transactionalId(open.producerId()));
        }
        staged.markUsed(partition.id().topicId());
        markers.add(partition.transactions().complete(open.producerId(), open.epoch(), commit));
      }
    }
    if (!markers.stream().allMatch(CompletableFuture::join)) {
      throw new IOException("cannot end the topic's open transactions; see the broker's log");
    }
    return List.copyOf(aborted);
  }

  @Override
  public void close() {
    reserved.forEach(id -> staged.discard(id).join());
  }
}
