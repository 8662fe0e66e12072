package io.minikafka.broker.share;

import io.minikafka.PartitionId;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.share.ShareRequest;
import io.minikafka.partition.Partition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Tells the coordinator about new records in the topics of share sessions. A session watches a
 * topic before it fetches from it, so no wake-up is lost. Any thread.
 */
final class ShareWatches {
  /** Changed under this object's lock, and read without it. */
  private final Map<UUID, List<Watch>> byTopic = new ConcurrentHashMap<>();

  /** Guarded by this object's lock. */
  private final Map<String, Notifier> byGroup = new HashMap<>();

  /**
   * The longest that a group skips a partition while awaiting a download from the bucket. The limit
   * is needed because a full download queue drops the download, and nothing then wakes the group.
   */
  private static final long MAX_DOWNLOAD_WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);

  /**
   * A read that had to wait for the bucket at time {@code nanos}. {@code downloads} is the
   * partition's count of finished downloads before that read.
   */
  private record Miss(int downloads, long nanos) {}

  /** One group's interest in one topic, shared by the group's sessions. */
  static final class Watch {
    private final Notifier notifier;
    private final UUID topic;
    private int sessions;

    /** The record and batch sizes of each partition's last read, used to size the next read. */
    final Map<PartitionId, ShareRead.Sizes> sizes = new ConcurrentHashMap<>();

    private final Map<PartitionId, Miss> misses = new ConcurrentHashMap<>();

    private Watch(Notifier notifier, UUID topic) {
      this.notifier = notifier;
      this.topic = topic;
    }

    void onMiss(PartitionId partition, int downloads, long nowNanos) {
      misses.put(partition, new Miss(downloads, nowNanos));
    }
  }

  /**
   * Combines a group's notifications, so that at most one is in the coordinator's mailbox (its
   * event queue). With one event per partition, a single produce request could fill the mailbox.
   */
  private static final class Notifier {
    private final Coordinator coordinator;
    private final String group;
    private final Set<PartitionId> appended = ConcurrentHashMap.newKeySet();
    private final AtomicInteger signals = new AtomicInteger();
    private int watches;

    private Notifier(Coordinator coordinator, String group) {
      this.coordinator = coordinator;
      this.group = group;
    }

    private void signal(PartitionId partition) {
      appended.add(partition);
      if (signals.getAndIncrement() == 0) {
        send();
      }
    }

    private void send() {
      int covered = signals.get();
      List<PartitionId> partitions = List.copyOf(appended);
      // Remove the partitions before posting the event. In the opposite order, a partition that got
      // records just after the event could be removed, and those records would go unreported.
      partitions.forEach(appended::remove);
      coordinator.ask(
          0,
          ticket -> new GroupEvent.Request(ticket, group, new ShareRequest.Appended(partitions)),
          _ -> {
            if (signals.addAndGet(-covered) > 0) {
              send();
            }
          });
    }
  }

  /**
   * Whether the group's next records are still in the bucket. The finished download wakes the
   * group.
   */
  boolean awaitsBucket(String group, Partition partition, long nowNanos) {
    for (Watch watch : byTopic.getOrDefault(partition.id().topicId(), List.of())) {
      Miss miss = watch.misses.get(partition.id());
      if (miss != null && watch.notifier.group.equals(group)) {
        return miss.downloads == partition.downloads()
            && nowNanos - miss.nanos < MAX_DOWNLOAD_WAIT_NANOS;
      }
    }
    return false;
  }

  void wake(PartitionId partition) {
    for (Watch watch : byTopic.getOrDefault(partition.topicId(), List.of())) {
      watch.notifier.signal(partition);
    }
  }

  synchronized Watch add(Coordinator coordinator, String group, UUID topic) {
    Notifier notifier = byGroup.computeIfAbsent(group, _ -> new Notifier(coordinator, group));
    List<Watch> watches = byTopic.computeIfAbsent(topic, _ -> new CopyOnWriteArrayList<>());
    Watch watch = watches.stream().filter(one -> one.notifier == notifier).findAny().orElse(null);
    if (watch == null) {
      watch = new Watch(notifier, topic);
      watches.add(watch);
      notifier.watches++;
    }
    watch.sessions++;
    return watch;
  }

  synchronized void remove(Watch watch) {
    watch.sessions--;
    if (watch.sessions > 0) {
      return;
    }
    byTopic.computeIfPresent(
        watch.topic,
        (_, watches) -> {
          watches.remove(watch);
          return watches.isEmpty() ? null : watches;
        });
    watch.notifier.watches--;
    if (watch.notifier.watches == 0) {
      byGroup.remove(watch.notifier.group);
    }
  }
}
