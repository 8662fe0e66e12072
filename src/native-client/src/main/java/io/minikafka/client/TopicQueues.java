package io.minikafka.client;

import io.minikafka.TopicPartition;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Holds a producer's metadata and partition queues for one topic, and chooses each record's
 * partition. Thread-safe, even while partitions are added or the metadata is replaced.
 */
final class TopicQueues {
  private final PartitionQueue.Owner owner;
  private final ProducerSettings.Keyless keyless;
  private final BatchLimit limit = new BatchLimit();
  private final AtomicInteger turn = new AtomicInteger(ThreadLocalRandom.current().nextInt());

  /** Written under this object's monitor. The array never shrinks. */
  private volatile PartitionQueue[] queues = {};

  /** When the next metadata refresh is due, in the timers' nanoseconds. */
  private final AtomicLong dueNanos = new AtomicLong();

  private volatile TopicInfo info;
  private volatile boolean stale;

  TopicQueues(PartitionQueue.Owner owner, TopicInfo info) {
    this.owner = owner;
    this.keyless = owner.settings().keyless();
    this.info = info;
    learn(info);
  }

  TopicInfo info() {
    return info;
  }

  /** Marks metadata that the broker rejected as stale, so that the next send refreshes it. */
  void doubt(TopicInfo doubted) {
    if (info.equals(doubted)) {
      stale = true;
    }
  }

  boolean isStale() {
    return stale;
  }

  /** Whether a metadata refresh is due. Only one concurrent caller gets true. */
  boolean takeDue() {
    long now = owner.timers().nanoTime();
    long due = dueNanos.get();
    return now - due >= 0 && dueNanos.compareAndSet(due, now + maxAgeNanos());
  }

  /** Schedules a retry after a failed refresh. */
  void askAgainSoon() {
    long pauseNanos = TimeUnit.MILLISECONDS.toNanos(owner.settings().client().maxBackoffMs());
    dueNanos.set(owner.timers().nanoTime() + Math.min(pauseNanos, maxAgeNanos()));
  }

  private long maxAgeNanos() {
    return TimeUnit.MILLISECONDS.toNanos(owner.settings().metadataMaxAgeMs());
  }

  synchronized void learn(TopicInfo news) {
    dueNanos.set(owner.timers().nanoTime() + maxAgeNanos());
    PartitionQueue[] grown = queues;
    if (grown.length < news.partitions()) {
      grown = Arrays.copyOf(grown, news.partitions());
      for (int i = queues.length; i < grown.length; i++) {
        grown[i] = new PartitionQueue(owner, new TopicPartition(news.name(), i), limit);
      }
    }
    limit.expire();
    queues = grown;
    info = news;
    stale = false;
  }

  /** Returns all queues, including those of partitions that no longer exist. */
  List<PartitionQueue> all() {
    return Arrays.asList(queues);
  }

  /** Chooses the partition for a record that names none. */
  int choose(ProducerRecord record, int partitions) {
    byte[] key = record.rawKey();
    if (key != null) {
      return owner.settings().partitioner().partition(key, partitions);
    }
    int now =
        switch (keyless) {
          case STICKY -> turn.get();
          case ROUND_ROBIN -> turn.getAndIncrement();
        };
    return Integer.remainderUnsigned(now, partitions);
  }

  PartitionQueue queue(int partition) {
    return queues[partition];
  }

  /**
   * Called when a partition closes a batch. If that is the sticky partition, which receives the
   * keyless records, the next partition becomes sticky.
   */
  void sealed(int partition) {
    if (keyless == ProducerSettings.Keyless.STICKY) {
      int now = turn.get();
      if (Integer.remainderUnsigned(now, info.partitions()) == partition) {
        turn.compareAndSet(now, now + 1);
      }
    }
  }
}
