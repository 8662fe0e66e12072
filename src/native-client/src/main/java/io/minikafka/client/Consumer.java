package io.minikafka.client;

import io.minikafka.TopicPartition;
import io.minikafka.protocol.ListOffsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.ConcurrentModificationException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads records from partitions that are assigned manually or by a consumer group.
 *
 * <pre>{@code
 * var settings = ConsumerSettings.of(ServerAddress.parse("localhost:9092"));
 * try (Consumer consumer = Consumer.open(settings)) {
 *   consumer.subscribe(List.of("orders"), "billing", RebalanceListener.NONE);
 *   while (true) {
 *     for (ConsumerRecord record : consumer.poll(Duration.ofSeconds(1))) {
 *       System.out.println(record.partition() + ": " + record.offset());
 *     }
 *   }
 * }
 * }</pre>
 *
 * <p>By default, the consumer commits automatically, and a new group starts at the earliest offset.
 * For TLS and logins, see {@link ClientSettings}. One long-polling fetch covers all partitions, and
 * the next fetch is in flight while the application processes records.
 *
 * <p><b>Threads.</b> Except for {@link #wakeup}, concurrent calls throw {@link
 * ConcurrentModificationException}. Using a closed consumer throws {@link IllegalStateException}. A
 * listener or callback also gets {@code IllegalStateException} if it polls, assigns, subscribes,
 * unsubscribes or closes. The consumer owns its threads and one connection, or two in a group,
 * until it is closed.
 *
 * <p><b>Guarantees.</b> A partition's records arrive in offset order. A lost connection causes no
 * duplicates or omissions. The position advances only as {@link #poll} returns records. The
 * consumer verifies each record's checksum and offset. Missing offsets are an error, except in
 * three cases, where the consumer skips them:
 *
 * <ul>
 *   <li>A batch's header shows that compaction removed the offsets.
 *   <li>A log repair discarded the offsets. The consumer reports them to the {@link LossListener}.
 *   <li>The offsets are in a batch that the consumer entered in the middle, after a start or a
 *       seek. Without that batch's header, the consumer cannot distinguish compaction from loss.
 * </ul>
 *
 * <p><b>Groups.</b> A partition belongs to one member at a time. Ownership is a lease, which a
 * background thread renews with heartbeats. Once the lease expires or the partition has been
 * released, the consumer neither returns its records nor commits for it. Delivery is at least once:
 * uncommitted records are read again after a crash. The consumer commits only records that earlier
 * polls returned, or offsets that the application specifies.
 *
 * <p><b>Failures.</b> A method blocks only if its description says so. Calls that wait for the
 * broker throw {@link ServerException} if it rejects a request, and {@link ConnectionException} if
 * it is unreachable for {@link ClientSettings#outageMs}. They throw {@link WakeupException} after
 * {@link #wakeup} or an interrupt.
 */
public final class Consumer implements AutoCloseable {
  // Constant after construction.
  private final ConsumerSettings settings;
  private final ClientRuntime runtime;
  private final Link link;
  private final OffsetLookup lookup;
  private final Fetcher fetcher;
  private final PollSignal pollSignal = new PollSignal();
  private final SingleThreadGuard threadGuard = new SingleThreadGuard();

  // Used only by the polling thread.
  private final Assignment assignment;
  private @Nullable Subscription subscription;

  Consumer(ConsumerSettings settings, ClientRuntime runtime) {
    this.settings = settings;
    this.runtime = runtime;
    this.link = new Link(settings.client(), runtime);
    this.lookup = new OffsetLookup(link, settings.reset());
    this.fetcher = new Fetcher(settings, runtime.timers(), link, lookup, pollSignal);
    this.assignment = new Assignment(fetcher);
  }

  /** Creates a consumer without blocking. The first call that needs the broker connects. */
  public static Consumer open(ConsumerSettings settings) {
    return new Consumer(settings, ClientRuntime.real("minikafka-consumer"));
  }

  /**
   * Replaces the manual assignment, without blocking. Partitions that stay keep their positions.
   * New ones start according to the {@link ResetPolicy}, unless the application seeks.
   *
   * @throws IllegalStateException if the consumer is subscribed; call {@link #unsubscribe} first
   */
  public void assign(Collection<TopicPartition> partitions) {
    threadGuard.runOutside(() -> {
      if (subscription != null) {
        throw new IllegalStateException(
            "group %s assigns the partitions of this consumer; unsubscribe first"
                .formatted(subscription.group()));
      }
      assignment.replace(partitions);
    });
  }

  /**
   * Subscribes to topics as a member of a group, which divides their partitions among its members.
   * This does not block: the next {@code poll} joins the group. The topics need not exist yet.
   * Another call replaces the topics and the listener.
   *
   * @throws IllegalStateException if partitions are assigned manually (assign an empty collection
   *     first), or the consumer is subscribed with different group settings (call {@link
   *     #unsubscribe} first)
   */
  public void subscribe(
      Collection<String> topics, GroupSettings group, RebalanceListener listener) {
    subscribe(SubscribedTopics.Wanted.named(topics), group, listener);
  }

  /**
   * Calls {@link #subscribe(Collection, GroupSettings, RebalanceListener)} with the default group
   * settings.
   *
   * @throws IllegalArgumentException if the group id does not have 1 to 200 characters
   */
  public void subscribe(Collection<String> topics, String group, RebalanceListener listener) {
    subscribe(topics, GroupSettings.of(group), listener);
  }

  /**
   * Like {@link #subscribe(Collection, GroupSettings, RebalanceListener)}, for all non-internal
   * topics that this client may see and whose whole names match. Created and deleted topics are
   * noticed within {@code topicRefreshMs}.
   */
  public void subscribe(Pattern topics, GroupSettings group, RebalanceListener listener) {
    subscribe(new SubscribedTopics.Wanted.Matching(topics), group, listener);
  }

  /**
   * Calls {@link #subscribe(Pattern, GroupSettings, RebalanceListener)} with the default group
   * settings.
   *
   * @throws IllegalArgumentException if the group id does not have 1 to 200 characters
   */
  public void subscribe(Pattern topics, String group, RebalanceListener listener) {
    subscribe(topics, GroupSettings.of(group), listener);
  }

  private void subscribe(
      SubscribedTopics.Wanted topics, GroupSettings group, RebalanceListener listener) {
    threadGuard.runOutside(() -> {
      Subscription now = subscription;
      if (now == null && !assignment.isEmpty()) {
        throw new IllegalStateException(
            "partitions are assigned manually; clear the assignment before subscribing");
      }
      if (now == null) {
        subscription =
            new Subscription(settings, group, topics, listener, runtime, assignment, pollSignal);
      } else if (now.settings().equals(group)) {
        now.resubscribe(topics, listener);
      } else {
        throw new IllegalStateException(
            "already subscribed to group %s with different settings; unsubscribe first"
                .formatted(now.group()));
      }
    });
  }

  /**
   * Leaves the group, even as a static member. It first commits if auto-commit is enabled, and
   * calls the rebalance listener. It blocks and throws as {@link #close} does. A manual assignment
   * is unaffected.
   */
  public void unsubscribe() {
    threadGuard.runToItsEnd(() -> unsubscribe(false));
  }

  private void unsubscribe(boolean keepSeat) {
    Subscription last = subscription;
    if (last != null) {
      try {
        last.end(keepSeat);
      } finally {
        subscription = null;
      }
    }
  }

  /** Returns the state of the group membership, or empty if the consumer is not subscribed. */
  public Optional<GroupMember> groupMember() {
    return threadGuard.use(() -> Optional.ofNullable(subscription).map(Subscription::member));
  }

  /** Returns a snapshot of the assigned partitions. */
  public Set<TopicPartition> assignment() {
    return threadGuard.use(assignment::partitions);
  }

  /**
   * Stops {@code poll} from returning records of these partitions until {@link #resume}. Positions
   * and group membership are unaffected; keep polling. A partition that leaves the assignment is no
   * longer paused if it is assigned again.
   *
   * @throws IllegalArgumentException if a partition is not assigned; nothing is paused
   */
  public void pause(Collection<TopicPartition> partitions) {
    threadGuard.run(() -> assignment.setPaused(partitions, true));
  }

  /**
   * Continues these partitions at their positions. Partitions that are not paused are ignored.
   *
   * @throws IllegalArgumentException if a partition is not assigned; nothing is resumed
   */
  public void resume(Collection<TopicPartition> partitions) {
    threadGuard.run(() -> assignment.setPaused(partitions, false));
  }

  /** Returns the assigned partitions that are paused. */
  public Set<TopicPartition> paused() {
    return threadGuard.use(assignment::paused);
  }

  /**
   * Commits the current positions, which include the records of the last {@code poll}. Blocks until
   * the commit is on stable storage. After a lost connection, it retries until the group session
   * expires.
   *
   * @throws CommitRefusedException if the commit was rejected
   * @throws ServerException if the broker reports another error, such as a storage failure
   * @throws ConnectionException if the session ended before the response; the commit may be stored
   * @throws WakeupException if {@link #wakeup} was called; the commit may still be stored
   * @throws IllegalStateException if the consumer is not subscribed
   */
  public void commitSync() {
    threadGuard.run(() -> subscribed().commits().sync(subscribed().commits().positions()));
  }

  /**
   * Commits the given offsets as {@link #commitSync()} does. Each is the next offset to read.
   *
   * @throws CommitRefusedException if a partition is not assigned to this member, or the commit was
   *     rejected
   */
  public void commitSync(Map<TopicPartition, CommittedOffset> offsets) {
    threadGuard.run(() -> subscribed().commits().sync(Map.copyOf(offsets)));
  }

  /**
   * Commits the current positions in the background. Blocks only while 1,000 commits are pending.
   * Commits are stored in order. The callback runs in a later {@code poll} or {@code commitSync},
   * or at the latest in {@code unsubscribe} or {@code close}. If a callback or the listener throws
   * during {@code close}, the remaining callbacks do not run.
   *
   * @throws IllegalStateException if the consumer is not subscribed
   */
  public void commitAsync(CommitCallback callback) {
    threadGuard.run(
        () -> subscribed().commits().async(subscribed().commits().positions(), callback));
  }

  /**
   * Commits the given offsets as {@link #commitAsync(CommitCallback)} does.
   *
   * @throws CommitRefusedException if a partition is not assigned to this member
   */
  public void commitAsync(Map<TopicPartition, CommittedOffset> offsets, CommitCallback callback) {
    threadGuard.run(() -> subscribed().commits().async(Map.copyOf(offsets), callback));
  }

  /**
   * Returns the group's committed offset for each given partition, assigned or not. Partitions
   * without a commit are omitted. Blocks until the broker responds.
   *
   * @throws ServerException with UNKNOWN_TOPIC if a topic does not exist
   * @throws IllegalStateException if the consumer is not subscribed
   */
  public Map<TopicPartition, CommittedOffset> committed(Collection<TopicPartition> partitions) {
    return threadGuard.use(() -> {
      Subscription now = subscribed();
      Map<String, UUID> topics = new HashMap<>();
      Map<TopicPartition, UUID> ids = new LinkedHashMap<>();
      for (TopicPartition partition : partitions) {
        ids.put(partition, topics.computeIfAbsent(partition.topic(), this::topicId));
      }
      return pollSignal.await(now.committed(ids));
    });
  }

  private UUID topicId(String topic) {
    return pollSignal.await(lookup.topics().refresh(topic)).id();
  }

  private Subscription subscribed() {
    if (subscription == null) {
      throw new IllegalStateException("the consumer is not subscribed to a group");
    }
    return subscription;
  }

  /**
   * Moves the position to the first record at or after {@code offset}, without blocking. The
   * partition's prefetched records are discarded.
   *
   * @throws IllegalArgumentException if the partition is not assigned or the offset is negative
   */
  public void seek(TopicPartition partition, long offset) {
    seek(List.of(partition), new StartPoint.At(Bounds.notNegative("offset", offset)));
  }

  /**
   * Seeks to the log start, which the next {@code poll} or {@code position} looks up. Unlike in
   * Kafka, an empty collection selects no partitions.
   *
   * @throws IllegalArgumentException if a partition is not assigned
   */
  public void seekToBeginning(Collection<TopicPartition> partitions) {
    seek(partitions, new StartPoint.Lookup(ListOffsets.START));
  }

  /**
   * Seeks to the high watermark, which the next {@code poll} or {@code position} looks up. Unlike
   * in Kafka, an empty collection selects no partitions.
   *
   * @throws IllegalArgumentException if a partition is not assigned
   */
  public void seekToEnd(Collection<TopicPartition> partitions) {
    seek(partitions, new StartPoint.Lookup(ListOffsets.HIGH_WATERMARK));
  }

  /**
   * Seeks to the first record with a timestamp at or after {@code timestampMs}, or to the end if
   * there is none. The next {@code poll} or {@code position} looks up the offset.
   *
   * @throws IllegalArgumentException if the partition is not assigned or the timestamp is negative
   */
  public void seekToTime(TopicPartition partition, long timestampMs) {
    seek(List.of(partition), new StartPoint.Lookup(Bounds.notNegative("timestamp", timestampMs)));
  }

  private void seek(Collection<TopicPartition> partitions, StartPoint point) {
    threadGuard.run(() -> assignment.seek(partitions, point));
  }

  /**
   * Returns up to {@code maxPollRecords} records. Blocks until there are some, or returns an empty
   * list after {@code maxWait}. Unlike in Kafka, it also waits if the consumer has no subscription
   * or assignment.
   *
   * <p>In a group, this call also applies assignment changes and runs the rebalance listener. The
   * listener, and the commit before a revocation, can make it exceed {@code maxWait}. The call
   * propagates exceptions from listeners and commit callbacks. It also throws the failure of an
   * automatic commit, unless the commit failed because this member had lost its partitions or its
   * session.
   *
   * <p>If a fetch brings both records and a failure, the records are returned before the failure is
   * thrown. After a failed request the positions are kept, and the next call retries.
   *
   * @throws FetchException if a partition cannot be read at its position
   * @throws WakeupException if {@link #wakeup} was called before or during the call, or the thread
   *     is interrupted while waiting; the interrupt flag stays set
   * @throws IllegalStateException if a partition has no position under {@link ResetPolicy#FAIL}
   * @throws FencedInstanceException if another process has replaced this static member
   */
  public List<ConsumerRecord> poll(Duration maxWait) {
    return threadGuard.useOutside(() -> {
      List<ConsumerRecord> out = new ArrayList<>();
      Subscription group = subscription;
      if (group == null) {
        fetcher.poll(Gate.OPEN, Bounds.nanos(maxWait), out);
        return out;
      }
      try {
        group.pollBegan();
        fetcher.poll(group, Bounds.nanos(maxWait), out);
      } finally {
        group.pollEnded();
      }
      return out;
    });
  }

  /**
   * Returns the offset at which {@code poll} continues. Blocks for a lookup if it is not yet known.
   *
   * @throws IllegalArgumentException if the partition is not assigned
   * @throws IllegalStateException if it has no position under {@link ResetPolicy#FAIL}
   */
  public long position(TopicPartition partition) {
    return threadGuard.use(() -> {
      AssignedPartition state = assignment.state(partition);
      if (!state.isResolved()) {
        lookup.resolve(List.of(state), pollSignal.await(lookup.ask(List.of(state))));
      }
      return state.position();
    });
  }

  /**
   * Returns the high watermark from the partition's last fetch, or empty before the first. Does not
   * block.
   *
   * @throws IllegalArgumentException if the partition is not assigned
   */
  public OptionalLong highWatermark(TopicPartition partition) {
    return threadGuard.use(() -> assignment.state(partition).highWatermark());
  }

  /**
   * Returns the log start offset of each partition, assigned or not. Blocks until the broker
   * responds.
   *
   * @throws ServerException with UNKNOWN_TOPIC if a partition does not exist
   */
  public Map<TopicPartition, Long> beginningOffsets(Collection<TopicPartition> partitions) {
    return offsets(partitions, ListOffsets.START);
  }

  /**
   * Returns the offset after the last visible record of each partition, assigned or not. Blocks
   * until the broker responds.
   *
   * @throws ServerException with UNKNOWN_TOPIC if a partition does not exist
   */
  public Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions) {
    return offsets(partitions, ListOffsets.HIGH_WATERMARK);
  }

  /**
   * Returns the first offset with a timestamp at or after {@code timestampMs}, or empty if there is
   * none. Blocks until the broker responds.
   *
   * @throws IllegalArgumentException if the timestamp is negative
   */
  public OptionalLong offsetForTime(TopicPartition partition, long timestampMs) {
    Bounds.notNegative("timestamp", timestampMs);
    long offset = offsets(List.of(partition), timestampMs).getOrDefault(partition, -1L);
    return offset < 0 ? OptionalLong.empty() : OptionalLong.of(offset);
  }

  private Map<TopicPartition, Long> offsets(Collection<TopicPartition> partitions, long query) {
    return threadGuard.use(() -> pollSignal.await(lookup.offsets(List.copyOf(partitions), query)));
  }

  /**
   * Returns a topic's current number of partitions. Blocks until the broker responds.
   *
   * @throws ServerException with UNKNOWN_TOPIC if the topic does not exist
   */
  public int partitionCount(String topic) {
    return threadGuard.use(() -> pollSignal.await(lookup.topics().refresh(topic)).partitions());
  }

  /**
   * Makes the call that is blocked, or else the next blocking call, throw {@link WakeupException}.
   * It does not abort the waits of {@code close} and {@code unsubscribe}. Any thread may call it.
   */
  public void wakeup() {
    pollSignal.wakeup();
  }

  /**
   * Closes the connections and stops the threads. Call it from the polling thread. Closing again
   * does nothing.
   *
   * <p>A group member first commits if auto-commit is enabled, calls the rebalance listener and
   * leaves. It blocks until its commits complete or its session expires, and then for up to three
   * more seconds while it leaves. A static member's partitions stay reserved until its session
   * expires, so that its replacement process can take them over.
   *
   * @throws MinikafkaException if the automatic commit failed, unless it was rejected because the
   *     partitions were lost; the consumer is closed anyway
   */
  @Override
  public void close() {
    if (threadGuard.isClosed()) {
      return;
    }
    threadGuard.runToItsEnd(() -> {
      try {
        unsubscribe(true);
      } finally {
        threadGuard.close();
        link.close();
        runtime.close();
      }
    });
  }
}
