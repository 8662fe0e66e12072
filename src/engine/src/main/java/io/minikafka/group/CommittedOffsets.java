package io.minikafka.group;

import io.minikafka.PartitionId;
import io.minikafka.group.record.CommittedOffset;
import io.minikafka.group.record.GroupRecord;
import io.minikafka.group.record.GroupRecord.CommitKey;
import io.minikafka.group.record.GroupRecord.ResetKey;
import io.minikafka.group.record.ResetOffset;
import io.minikafka.group.result.GroupResult.FetchedOffset;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The committed offsets of one group and the undo data of its last reset. It knows no members.
 * Unless a method says otherwise, a negative offset counts as no commit.
 *
 * <p>A share group's commit can continue in pages; see {@link PagedCommit}. The methods that return
 * or store a commit join and split those, except {@link #head}.
 */
public final class CommittedOffsets {
  // Written by apply only.
  final Map<PartitionId, CommittedOffset> commits = new TreeMap<>(CommittedOffsets::compare);
  final Map<PartitionId, ResetOffset> resets = new TreeMap<>(CommittedOffsets::compare);
  private final Map<PartitionId, CommittedOffset> redriven =
      new TreeMap<>(CommittedOffsets::compare);

  /** Only the partitions that have pages. */
  private final Map<PartitionId, PagedCommit> paged = new TreeMap<>(CommittedOffsets::compare);

  private int deferredRanges;

  public final FailedRecords failed;

  /** The estimated heap use, without {@link #failed}. */
  long bytes;

  /** The wall clock time of the newest commit, even if that was deleted since. */
  long lastCommitMs;

  private final String group;

  CommittedOffsets(String group) {
    this.group = group;
    this.failed = new FailedRecords(group);
  }

  static int compare(PartitionId one, PartitionId other) {
    int byTopic = one.topicId().compareTo(other.topicId());
    return byTopic != 0 ? byTopic : Integer.compare(one.partition(), other.partition());
  }

  /** Applies a commit or its tombstone and returns the change in memory use. */
  long apply(CommitKey key, GroupRecord record) {
    int sizeBefore = commits.size();
    CommittedOffset after = record instanceof GroupRecord.Commit commit ? commit.value() : null;
    CommittedOffset before =
        after == null ? commits.remove(key.partition()) : commits.put(key.partition(), after);
    long growth = Footprint.of(after) - Footprint.of(before);
    growth += (commits.size() - sizeBefore) * Footprint.ofOffsetKey(group);
    bytes += growth;
    if (before != null) {
      deferredRanges -= PagedCommit.countDeferred(before.deliveries());
    }
    if (after != null) {
      deferredRanges += PagedCommit.countDeferred(after.deliveries());
      lastCommitMs = Math.max(lastCommitMs, after.committedAtMs());
    }
    if (paged.containsKey(key.partition())) {
      pages(key.partition()).apply(record);
    }
    return growth;
  }

  long apply(GroupRecord.DeliveryPageKey key, GroupRecord record) {
    PartitionId partition = key.commit().partition();
    PagedCommit pages = pages(partition);
    long bytesBefore = pages.pageBytes();
    int deferredBefore = pages.deferredCount();
    pages.apply(record);
    paged.compute(partition, (_, _) -> pages.hasPages() ? pages : null);
    deferredRanges += pages.deferredCount() - deferredBefore;
    long growth = pages.pageBytes() - bytesBefore;
    bytes += growth;
    return growth;
  }

  long apply(ResetKey key, GroupRecord record) {
    long growth =
        record instanceof GroupRecord.Reset reset
            ? Footprint.of(reset.value()) - Footprint.of(resets.put(key.partition(), reset.value()))
            : -Footprint.of(resets.remove(key.partition()));
    bytes += growth;
    return growth;
  }

  long apply(GroupRecord.RedrivenKey key, GroupRecord record) {
    long growth =
        record instanceof GroupRecord.Redriven(var _, var value)
            ? Footprint.of(value) - Footprint.of(redriven.put(key.partition(), value))
            : -Footprint.of(redriven.remove(key.partition()));
    bytes += growth;
    return growth;
  }

  /** See {@link GroupRecord.Redriven}. */
  public Map<PartitionId, CommittedOffset> redriven() {
    return Collections.unmodifiableMap(redriven);
  }

  public void saveRedriven(EventContext context, PartitionId partition, CommittedOffset value) {
    if (!value.equals(redriven.get(partition))) {
      context.write(new GroupRecord.Redriven(new GroupRecord.RedrivenKey(group, partition), value));
    }
  }

  /** The number of partitions with a committed offset, even a negative one. */
  public int size() {
    return commits.size();
  }

  /** The topics with a committed offset. */
  public List<UUID> topicIds() {
    return positioned().map(PartitionId::topicId).distinct().toList();
  }

  /** The undo data of the last reset, in partition order. */
  public Map<PartitionId, ResetOffset> resets() {
    return Collections.unmodifiableMap(resets);
  }

  boolean isEmpty() {
    return commits.isEmpty()
        && paged.isEmpty()
        && resets.isEmpty()
        && redriven.isEmpty()
        && failed.isEmpty();
  }

  /** The change in memory use that a commit with this metadata would cause. */
  public long growth(PartitionId partition, String metadata) {
    CommittedOffset old = commits.get(partition);
    return Footprint.ofCommit(metadata)
        + (old == null ? Footprint.ofOffsetKey(group) : -Footprint.of(old));
  }

  public Optional<CommittedOffset> get(PartitionId partition) {
    return stored(partition).filter(CommittedOffset::isPosition);
  }

  /** Also returns a negative offset. */
  public Optional<CommittedOffset> stored(PartitionId partition) {
    return paged.containsKey(partition)
        ? pages(partition).joined()
        : Optional.ofNullable(commits.get(partition));
  }

  /** The commit without the ranges of its pages. Unlike {@link #get}, it copies nothing. */
  public Optional<CommittedOffset> head(PartitionId partition) {
    return Optional.ofNullable(commits.get(partition)).filter(CommittedOffset::isPosition);
  }

  /** The partition's records as of now. Request them again after a write. */
  public PagedCommit pages(PartitionId partition) {
    PagedCommit pages = paged.get(partition);
    return pages != null
        ? pages
        : new PagedCommit(new CommitKey(group, partition), commits.get(partition));
  }

  /** The number of ranges in all partitions that wait for a retry or a dead letter. */
  public int deferredRanges() {
    return deferredRanges;
  }

  /** The partitions with a committed offset, in order. */
  public List<PartitionId> partitions() {
    return positioned().toList();
  }

  /** Makes the pages consistent again if the offsets log has lost records to corruption. */
  void repairPages(EventContext context) {
    for (PartitionId id : List.copyOf(paged.keySet())) {
      Optional<CommittedOffset> repaired = pages(id).repaired();
      if (repaired.isEmpty()) {
        delete(context, id);
      } else if (!repaired.equals(stored(id))) {
        commit(context, id, repaired.get());
      }
    }
  }

  private Stream<PartitionId> positioned() {
    return commits.entrySet().stream()
        .filter(one -> one.getValue().isPosition())
        .map(Map.Entry::getKey);
  }

  Map<PartitionId, CommittedOffset> positions() {
    Map<PartitionId, CommittedOffset> positions = new LinkedHashMap<>(commits);
    paged.forEach((id, pages) -> pages.joined().ifPresent(whole -> positions.put(id, whole)));
    positions.values().removeIf(commit -> !commit.isPosition());
    return positions;
  }

  /** The given partitions, or all with a stored offset, even a negative one, if none is given. */
  List<PartitionId> select(List<PartitionId> partitions) {
    return partitions.isEmpty() ? List.copyOf(commits.keySet()) : partitions;
  }

  public List<FetchedOffset> fetch(Collection<PartitionId> partitions) {
    return partitions.stream().map(id -> new FetchedOffset(id, get(id))).toList();
  }

  public List<FetchedOffset> fetchAll() {
    return fetch(partitions());
  }

  public void commit(
      EventContext context, PartitionId partition, long offset, int epoch, String metadata) {
    commit(context, partition, new CommittedOffset(offset, epoch, context.wallMs, metadata));
  }

  public void commit(EventContext context, PartitionId partition, CommittedOffset value) {
    if (value.deliveries().isEmpty() && !paged.containsKey(partition)) {
      context.write(new GroupRecord.Commit(new CommitKey(group, partition), value));
    } else {
      pages(partition).split(context, value).forEach(context::write);
    }
  }

  public void saveReset(EventContext context, PartitionId partition, ResetOffset reset) {
    context.write(new GroupRecord.Reset(new ResetKey(group, partition), reset));
  }

  public void delete(EventContext context, PartitionId partition) {
    pages(partition).pageRecords().forEach(page -> context.delete(page.key()));
    context.delete(new CommitKey(group, partition));
  }

  /** Deletes all that is stored about the matching partitions. */
  void deleteIf(EventContext context, Predicate<PartitionId> which) {
    commits.keySet().stream().filter(which).toList().forEach(id -> delete(context, id));
    deleteResetsIf(context, which);
    failed.deleteIf(context, which);
    for (PartitionId id : redriven.keySet().stream().filter(which).toList()) {
      context.delete(new GroupRecord.RedrivenKey(group, id));
    }
  }

  public void deleteResetsIf(EventContext context, Predicate<PartitionId> which) {
    for (PartitionId id : resets.keySet().stream().filter(which).toList()) {
      context.delete(new ResetKey(group, id));
    }
  }

  void snapshot(List<GroupRecord> out) {
    commits.forEach(
        (id, value) -> out.add(new GroupRecord.Commit(new CommitKey(group, id), value)));
    paged.values().forEach(pages -> out.addAll(pages.pageRecords()));
    resets.forEach((id, value) -> out.add(new GroupRecord.Reset(new ResetKey(group, id), value)));
    redriven.forEach((id, value) ->
        out.add(new GroupRecord.Redriven(new GroupRecord.RedrivenKey(group, id), value)));
    out.addAll(failed.pages());
  }
}
