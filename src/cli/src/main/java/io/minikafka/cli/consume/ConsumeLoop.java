package io.minikafka.cli.consume;

import io.minikafka.TopicPartition;
import io.minikafka.client.CommitRefusedException;
import io.minikafka.client.CommittedOffset;
import io.minikafka.client.ConnectionException;
import io.minikafka.client.Consumer;
import io.minikafka.client.ConsumerRecord;
import io.minikafka.client.RebalanceListener;
import io.minikafka.client.WakeupException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The poll loop of {@code consume}. In a group it commits each partition's start position and then
 * whatever has been flushed to the output and has left its pipe. If the reader closes the pipe, the
 * run ends, and commits the start of the {@link OutputTail} instead, in the partitions that it
 * still owns.
 *
 * <p>A bounded run ends when every partition has reached its end offset. In a group that is judged
 * by committed offsets, including other members', so the run takes over from a member that dies.
 *
 * <p>One thread; {@link Consumer#wakeup} stops it from another.
 */
final class ConsumeLoop implements RebalanceListener {
  private static final Duration POLL = Duration.ofMillis(250);
  private static final Duration POLL_FOR_READER = Duration.ofMillis(20);
  private static final long LOOKUP_INTERVAL_NANOS = 500_000_000;

  private final Consumer consumer;
  private final boolean inGroup;
  private final DamagePass damage;
  private final RecordPrinter printer;
  private final OutputPipe pipe;

  /** The next offset to print. Kept for lost partitions, so that a rejoin prints nothing twice. */
  private final Map<TopicPartition, Long> positions;

  /** The group's offsets, as last read or written while owning the partition. */
  private final Map<TopicPartition, Long> committed = new HashMap<>();

  private final Set<TopicPartition> owned = new LinkedHashSet<>();
  private @Nullable Map<TopicPartition, Long> ends;
  private boolean joined;
  private boolean repeats;
  private long nextLookupNanos = System.nanoTime();

  /**
   * @param starts where to start without a committed offset; other partitions start at the
   *     beginning
   * @param ends where to stop; other partitions are not read. Null to follow
   */
  ConsumeLoop(
      Consumer consumer,
      boolean inGroup,
      Map<TopicPartition, Long> starts,
      @Nullable Map<TopicPartition, Long> ends,
      DamagePass damage,
      RecordPrinter printer,
      OutputPipe pipe) {
    this.consumer = consumer;
    this.inGroup = inGroup;
    this.positions = new HashMap<>(starts);
    this.ends = ends;
    this.damage = damage;
    this.printer = printer;
    this.pipe = pipe;
  }

  /** Without a group: reads these partitions in addition. */
  void assign(Collection<TopicPartition> partitions) {
    Set<TopicPartition> added = new LinkedHashSet<>(partitions);
    added.removeAll(owned);
    if (owned.addAll(added)) {
      consumer.assign(owned);
      start(added);
    }
  }

  /**
   * @param discover called periodically when following, to {@link #assign} added partitions
   */
  void run(Runnable discover) throws IOException {
    try {
      // It also polls while it waits for the reader, to keep the partitions.
      while (!isDone() && !(inGroup && isReaderGone())) {
        if (ends == null && isLookupDue()) {
          discover.run();
        }
        print(damage.poll(consumer, unreadCount() > 0 ? POLL_FOR_READER : POLL));
        commitUnlessLost();
      }
    } catch (WakeupException e) {
      // A signal ends the run after the commit below.
    } catch (IOException e) {
      if (!pipe.explains(e)) {
        commitUnlessLost();
        throw e;
      }
    }
    if (inGroup && printer.writtenBytes() > 0) {
      pipe.awaitEmpty();
      pipe.awaitExit();
    }
    try {
      commit();
    } catch (WakeupException e) {
      // The signal arrived during the commit; repeat it to learn the outcome.
      commit();
    }
  }

  /** A run that follows has no end that its reader could wait for. */
  private boolean isReaderGone() {
    return pipe.isClosed() || (pipe.isIgnored(printer.writtenBytes()) && ends != null);
  }

  /** The number of printed records that were still in the pipe at the last commit. */
  long unreadCount() {
    return printer.tail().unreadCount(owned);
  }

  /** Whether the reader has closed the pipe, so that the next run repeats records. */
  boolean repeats() {
    return repeats;
  }

  private void print(List<ConsumerRecord> records) throws IOException {
    if (printer.isFull()) {
      return;
    }
    Set<TopicPartition> rewound = new HashSet<>();
    try {
      for (ConsumerRecord record : records) {
        if (!printer.isFull() && !isAtEnd(record.source(), record.offset())) {
          printer.print(record);
        } else if (rewound.add(record.source())) {
          consumer.seek(record.source(), record.offset());
        }
      }
      printer.flush();
    } finally {
      // If the output failed, only what was written counts.
      positions.putAll(printer.takeOut());
    }
    // The consumer's position also covers offsets without records: compacted, lost or skipped.
    owned.forEach(partition -> positions.put(partition, consumer.position(partition)));
    if (printer.isFull()) {
      ends = new HashMap<>(positions);
      retainUncommitted(ends);
    }
    pauseFinished();
  }

  private boolean isAtEnd(TopicPartition partition, long offset) {
    return ends != null && offset >= ends.getOrDefault(partition, 0L);
  }

  private void pauseFinished() {
    consumer.pause(
        owned.stream()
            .filter(partition -> isAtEnd(partition, consumer.position(partition)))
            .toList());
  }

  private boolean isDone() {
    if (ends == null) {
      return false;
    }
    List<TopicPartition> others = new ArrayList<>();
    for (TopicPartition partition : ends.keySet()) {
      if (!owned.contains(partition)) {
        others.add(partition);
      } else if (!isAtEnd(
          partition, (inGroup ? committed : positions).getOrDefault(partition, -1L))) {
        return false;
      }
    }
    return others.isEmpty() || (isLookupDue() && areFinishedByOthers(others));
  }

  private boolean areFinishedByOthers(List<TopicPartition> others) {
    Map<TopicPartition, Long> offsets = groupOffsets(others);
    if (joined) {
      // Another client may never commit an empty partition.
      offsets.putAll(
          consumer.beginningOffsets(
              others.stream().filter(other -> !offsets.containsKey(other)).toList()));
    }
    return others.stream().allMatch(other -> isAtEnd(other, offsets.getOrDefault(other, -1L)));
  }

  private boolean isLookupDue() {
    long nowNanos = System.nanoTime();
    if (nowNanos - nextLookupNanos < 0) {
      return false;
    }
    nextLookupNanos = nowNanos + LOOKUP_INTERVAL_NANOS;
    return true;
  }

  private Map<TopicPartition, Long> groupOffsets(Collection<TopicPartition> partitions) {
    Map<TopicPartition, Long> offsets = new HashMap<>();
    consumer.committed(partitions).forEach((partition, at) -> offsets.put(partition, at.offset()));
    return offsets;
  }

  private void retainUncommitted(Map<TopicPartition, Long> offsets) {
    offsets.keySet().retainAll(owned);
    offsets.entrySet().removeAll(committed.entrySet());
  }

  private void commit() {
    // In this order, because a reader may take more just before it exits.
    boolean isClosed = inGroup && pipe.isClosed();
    printer.tail().markRead(printer.writtenBytes() - (inGroup ? pipe.unreadBytes() : 0));
    if (inGroup) {
      // A reader drops only what follows the records that it wants, so never the only one.
      if (isClosed && (!printer.wantsOneRecord() || unreadCount() > 0)) {
        rewind();
      }
      Map<TopicPartition, Long> offsets = new HashMap<>(positions);
      if (!isClosed) {
        offsets.putAll(printer.tail().firstUnread());
      }
      retainUncommitted(offsets);
      Map<TopicPartition, CommittedOffset> request = new HashMap<>();
      offsets.forEach((partition, offset) -> request.put(partition, CommittedOffset.of(offset)));
      consumer.commitSync(request);
      committed.putAll(offsets);
    }
  }

  /** Another member's partitions are left alone, because it may have printed further. */
  private void rewind() {
    Map<TopicPartition, Long> tail = printer.tail().firstOffsets();
    tail.keySet().retainAll(owned);
    // The next run would reject an offset that retention has deleted meanwhile.
    consumer
        .beginningOffsets(tail.keySet())
        .forEach((partition, start) -> tail.merge(partition, start, Math::max));
    positions.putAll(tail);
    repeats |= !tail.isEmpty();
  }

  private void commitUnlessLost() {
    try {
      commit();
    } catch (ConnectionException e) {
      // The session ended. The next poll rejoins, or fails if the broker stays unreachable.
    } catch (CommitRefusedException e) {
      switch (e.error()) {
        // The next poll reports which partitions were lost.
        case UNKNOWN_TOPIC, UNKNOWN_MEMBER, NOT_OWNER, ILLEGAL_GENERATION -> {}
        default -> throw e;
      }
    }
  }

  private void start(Set<TopicPartition> added) {
    positions.putAll(
        consumer.beginningOffsets(
            added.stream().filter(partition -> !positions.containsKey(partition)).toList()));
    added.forEach(partition -> consumer.seek(partition, positions.getOrDefault(partition, 0L)));
    owned.addAll(added);
    pauseFinished();
  }

  @Override
  public void onAssigned(Set<TopicPartition> assigned) {
    joined = true;
    Map<TopicPartition, Long> offsets = groupOffsets(assigned);
    for (TopicPartition partition : assigned) {
      // An offset that changed elsewhere, or is gone with its topic, overrides the local position.
      if (!Objects.equals(offsets.get(partition), committed.remove(partition))) {
        positions.remove(partition);
        printer.tail().forget(partition);
      }
    }
    committed.putAll(offsets);
    offsets.forEach(positions::putIfAbsent);
    start(assigned);
    if (printer.isFull() && ends != null) {
      // Nothing more will be printed, even if the offset was reset in the meantime.
      ends.replaceAll((partition, end) -> Math.min(end, positions.getOrDefault(partition, end)));
    }
    commitUnlessLost();
  }

  @Override
  public void onRevoked(Set<TopicPartition> revoked) {
    // The next owner repeats what is still in the pipe.
    pipe.awaitEmpty();
    commitUnlessLost();
    owned.removeAll(revoked);
  }

  @Override
  public void onLost(Set<TopicPartition> lost) {
    owned.removeAll(lost);
  }
}
