package io.minikafka.client;

import io.minikafka.Timers;
import io.minikafka.TopicPartition;
import io.minikafka.record.BatchBuilder;
import io.minikafka.record.Entry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Sends records to the broker asynchronously, in batches.
 *
 * <pre>{@code
 * var settings = ProducerSettings.of(ServerAddress.parse("localhost:9092"));
 * try (Producer producer = Producer.open(settings)) {
 *   byte[] value = "hello".getBytes(StandardCharsets.UTF_8);
 *   Ack ack = producer.send(ProducerRecord.of("orders", value)).join();
 *   System.out.println(ack.partition() + ": " + ack.offset());
 * }
 * }</pre>
 *
 * <p>The topic must exist; see {@link Admin#createTopic}. An {@link Ack} confirms that the record
 * is in the log, and states its offset and durability. For TLS and logins, see {@link
 * ClientSettings}.
 *
 * <p><b>Threads.</b> A producer is thread-safe. It writes a partition's records in the order in
 * which {@code send} accepted them. It owns one connection and three daemon threads until it is
 * closed.
 *
 * <p><b>Partitioning.</b> A record goes to the partition that it names. If it names none, {@link
 * ProducerSettings#partitioner} hashes its key. {@link ProducerSettings.Keyless} places records
 * without a key. To discover new partitions, a send refreshes the topic's metadata if that metadata
 * is older than {@code metadataMaxAgeMs}, or if the record names an unknown partition. Keys may
 * then map to different partitions.
 *
 * <p><b>Rejected batches.</b> A batch over the topic's {@code max.message.bytes} is split and
 * resent in order, and later batches are built smaller. An idempotent producer also retries
 * transient errors. After an internal or storage error, the batch fails with {@link
 * UnknownOutcomeException}, and the partition's unsent batches fail too. Any other rejection fails
 * only that batch, with {@link ServerException}, and later batches may still be written, in order.
 *
 * <p><b>Lost connections.</b> The producer never writes a record twice. After a lost connection or
 * a broker restart, it resends the in-flight batches for up to {@code outageMs}, provided that
 * idempotence is enabled. A batch that cannot be resent, or still has no response, fails with
 * {@link UnknownOutcomeException}. Its partition's unsent batches then fail with {@link
 * NotSentException}. Failures are reported in order, so the application can resend in order. A
 * partition with nothing in flight just waits for a new connection, for up to {@code outageMs}.
 *
 * <p><b>Limits.</b> The producer buffers at most {@code maxBufferedBytes} of records, and has at
 * most {@code maxInFlight} batches in flight per partition.
 */
public final class Producer implements AutoCloseable {
  /** The most batch builders that are kept for reuse. Each is about as large as a batch. */
  private static final int SPARE_BUILDERS = 32;

  /** The initial capacity of a builder, unless batches are smaller. */
  private static final int FIRST_BUILDER_BYTES = 4 << 10;

  // Constant after construction.
  private final ProducerSettings settings;
  private final ClientRuntime runtime;
  private final Link link;
  private final Topics topics;
  private final ByteBudget budget;
  private final Owner owner = new Owner();
  private final Map<String, TopicQueues> queues = new ConcurrentHashMap<>();
  private final ArrayBlockingQueue<BatchBuilder> spare = new ArrayBlockingQueue<>(SPARE_BUILDERS);

  /** The queues with undelivered records. Guarded by itself. */
  private final Set<PartitionQueue> active = new LinkedHashSet<>();

  private final AtomicBoolean connecting = new AtomicBoolean();
  private final AtomicLong producerId = new AtomicLong(Sequencer.NO_ID);

  /** Whether this thread is running send callbacks, where blocking could deadlock. */
  private final ThreadLocal<Boolean> inCallback = ThreadLocal.withInitial(() -> false);

  /** Once set, new sends are rejected. */
  private volatile boolean closed;

  /** Once set, even sends that have already begun are rejected. */
  private volatile boolean ended;

  Producer(ProducerSettings settings, ClientRuntime runtime) {
    this.settings = settings;
    this.runtime = runtime;
    this.link = new Link(settings.client(), runtime);
    this.topics = new Topics(link);
    this.budget =
        new ByteBudget(
            settings.maxBufferedBytes(),
            settings.whenFull() == ProducerSettings.WhenFull.BLOCK,
            settings.maxBlockMs(),
            this::stopLingering);
  }

  /** Creates a producer without blocking. It connects on first use. */
  public static Producer open(ProducerSettings settings) {
    return new Producer(settings, ClientRuntime.real("minikafka-producer"));
  }

  /**
   * Buffers a record for sending. Blocks while the topic's metadata is missing or invalid and, by
   * default, while the buffer is full. If either wait exceeds {@code maxBlockMs}, the record fails:
   * with {@link NotSentException} for metadata, and with {@link BufferFullException} for buffer
   * space. In a {@link SendCallback}, the record fails instead of waiting.
   *
   * <p>Cancelling the future has no effect on the record.
   *
   * @return a future that completes with the acknowledgement, or fails with a {@link
   *     MinikafkaException}. If the topic or partition does not exist, that is a {@link
   *     ServerException}. If the metadata lookup cannot reach the broker, it is a {@link
   *     ConnectionException}
   * @throws IllegalStateException if the producer is closed
   * @throws IllegalArgumentException if the record's payload exceeds 16 MiB
   */
  public CompletableFuture<Ack> send(ProducerRecord record) {
    Receipt receipt = new Receipt();
    send(record, receipt);
    return receipt;
  }

  /**
   * Sends and blocks as {@link #send(ProducerRecord)} does, but reports the result to a callback,
   * which saves allocating a future.
   *
   * @throws IllegalStateException if the producer is closed
   * @throws IllegalArgumentException if the record's payload exceeds 16 MiB
   */
  public void send(ProducerRecord record, SendCallback callback) {
    if (closed) {
      throw new IllegalStateException("the producer is closed");
    }
    byte @Nullable [] value = record.rawValue();
    long bytes = BatchBuilder.entryBytes(record.rawKey(), value, record.headers());
    if (bytes - Entry.HEADER_BYTES > Entry.MAX_PAYLOAD_BYTES) {
      throw new IllegalArgumentException(
          "record has %d payload bytes; the limit is %d"
              .formatted(bytes - Entry.HEADER_BYTES, Entry.MAX_PAYLOAD_BYTES));
    }
    try {
      TopicQueues target = queuesOf(record.topic(), record.partitionOrMinusOne());
      budget.take(bytes, !inCallback.get());
      boolean taken = false;
      try {
        taken = take(target, record, bytes, callback);
      } finally {
        // This also covers an Error, such as running out of memory while copying the record.
        if (!taken) {
          budget.giveBack(bytes);
        }
      }
      if (!taken) {
        throw PartitionQueue.closed();
      }
    } catch (MinikafkaException e) {
      callback.failed(e);
    }
  }

  private boolean take(
      TopicQueues target, ProducerRecord record, long bytes, SendCallback callback) {
    TopicInfo topic = target.info();
    int partition =
        record.hasPartition()
            ? record.partitionOrMinusOne()
            : target.choose(record, topic.partitions());
    byte @Nullable [] key = record.rawKey();
    return target
        .queue(partition)
        .append(
            topic,
            record.timestampOr(runtime.clock().millis()),
            key,
            record.rawValue(),
            record.headers(),
            bytes,
            callback);
  }

  /**
   * Returns the topic's queues. Waits for metadata if it is missing, stale or lacks the partition.
   */
  private TopicQueues queuesOf(String topic, int partition) {
    TopicQueues known = queues.get(topic);
    if (known != null && !known.isStale() && partition < known.info().partitions()) {
      if (known.takeDue()) {
        askAgain(topic, known);
      }
      return known;
    }
    TopicInfo info = await(topic, known == null ? topics.info(topic) : topics.refresh(topic));
    if (partition >= info.partitions()) {
      throw info.noPartition(partition);
    }
    TopicQueues current = queues.computeIfAbsent(topic, name -> new TopicQueues(owner, info));
    current.learn(info);
    return current;
  }

  /** Refreshes the metadata in the background. Sends use the cached metadata meanwhile. */
  private void askAgain(String topic, TopicQueues known) {
    topics
        .refresh(topic)
        .whenComplete((info, failure) -> {
          if (failure == null) {
            known.learn(info);
          } else {
            known.askAgainSoon();
          }
        });
  }

  private TopicInfo await(String topic, CompletableFuture<TopicInfo> future) {
    if (inCallback.get() && !future.isDone()) {
      future.whenComplete((info, failure) -> learn(info));
      throw new NotSentException(
          "metadata for topic %s is not loaded yet, and a callback cannot wait for it"
              .formatted(topic),
          null);
    }
    try {
      return future.get(settings.maxBlockMs(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw Failures.of(e);
    } catch (TimeoutException e) {
      throw new NotSentException(
          "no metadata received for topic %s within maxBlockMs %d"
              .formatted(topic, settings.maxBlockMs()),
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new NotSentException("interrupted while looking up topic " + topic, e);
    }
  }

  private void learn(@Nullable TopicInfo info) {
    TopicQueues known = info == null ? null : queues.get(info.name());
    if (info != null && known != null) {
      known.learn(info);
    }
  }

  /**
   * Sends buffered records without lingering, and blocks until every record accepted before the
   * call has been acknowledged or has failed. Only the futures and callbacks report failures.
   *
   * @throws InterruptedException if the thread is interrupted; the records are still sent
   * @throws IllegalStateException if called from a send callback, where it would deadlock
   */
  public void flush() throws InterruptedException {
    if (inCallback.get()) {
      throw new IllegalStateException("a callback cannot flush: it would deadlock");
    }
    try {
      flushed().get();
    } catch (ExecutionException e) {
      throw new AssertionError("batch delivery failed unexpectedly", e);
    }
  }

  private CompletableFuture<Void> flushed() {
    List<CompletableFuture<Void>> all = new ArrayList<>();
    activeQueues().forEach(queue -> all.add(queue.flush()));
    return CompletableFuture.allOf(all.toArray(CompletableFuture[]::new));
  }

  /**
   * Sends lingering batches early to free buffer space. Skips the partitions when lingering is off,
   * because visiting them on every blocked send is costly.
   */
  private void stopLingering() {
    if (settings.lingerMs() > 0) {
      activeQueues().forEach(PartitionQueue::stopLingering);
    }
  }

  private List<PartitionQueue> activeQueues() {
    synchronized (active) {
      return List.copyOf(active);
    }
  }

  private List<PartitionQueue> allQueues() {
    return queues.values().stream().flatMap(topic -> topic.all().stream()).toList();
  }

  /**
   * Returns a topic's number of partitions. Blocks for up to {@code maxBlockMs} unless the metadata
   * is cached.
   *
   * @throws ServerException with UNKNOWN_TOPIC if the topic does not exist
   * @throws ConnectionException if the broker is unreachable for {@code outageMs}
   * @throws NotSentException if the wait times out or is interrupted, or a send callback would have
   *     to wait
   */
  public int partitionCount(String topic) {
    return queuesOf(topic, -1).info().partitions();
  }

  /**
   * Whether the topic is a schedule, which holds each record until its timestamp. It blocks and
   * throws as {@link #partitionCount} does.
   */
  public boolean isSchedule(String topic) {
    return queuesOf(topic, -1).info().schedule();
  }

  /**
   * Whether the topic is a queue with the config {@code schedule.topic}. It still delivers this
   * producer's records at once. It blocks and throws as {@link #partitionCount} does.
   */
  public boolean hasSchedule(String topic) {
    return queuesOf(topic, -1).info().hasSchedule();
  }

  /** Calls {@link #close(Duration)} with a timeout of {@code requestTimeoutMs}. */
  @Override
  public void close() {
    close(Duration.ofMillis(settings.client().requestTimeoutMs()));
  }

  /**
   * Stops accepting records, sends the buffered ones, and blocks for up to {@code timeout} until
   * they complete. The remaining records then fail in order, and the threads stop.
   *
   * <p>Calling it again is safe. An interrupt ends the wait, and the interrupt flag stays set. In a
   * send callback it does not wait.
   */
  public void close(Duration timeout) {
    closed = true;
    try {
      flushed().get(inCallback.get() ? 0 : Bounds.nanos(timeout), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      // The remaining records fail below.
    } catch (ExecutionException e) {
      throw new AssertionError("batch delivery failed unexpectedly", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    ended = true;
    NotSentException why = PartitionQueue.closed();
    // Fail the unsent batches first, so that closing the connection cannot trigger sending them.
    allQueues().forEach(queue -> queue.failWaiting(why));
    link.close();
    runtime.close();
  }

  @SuppressWarnings("FutureReturnValueIgnored") // The callback handles both outcomes.
  private void connect() {
    if (!ended && connecting.compareAndSet(false, true)) {
      link.retrying(this::requestId)
          .whenComplete((ready, thrown) -> {
            connecting.set(false);
            if (thrown == null) {
              allQueues().forEach(PartitionQueue::pump);
            } else {
              MinikafkaException why = Failures.of(thrown);
              allQueues().forEach(queue -> queue.failWaiting(why));
            }
          });
    }
  }

  private CompletableFuture<Void> requestId(BrokerApi api) {
    return settings.idempotence() && producerId.get() == Sequencer.NO_ID
        ? api.initProducer().thenAccept(producerId::set)
        : CompletableFuture.completedFuture(null);
  }

  /** The producer's interface to its partition queues. */
  private final class Owner implements PartitionQueue.Owner {
    @Override
    public ProducerSettings settings() {
      return settings;
    }

    @Override
    public Timers timers() {
      return runtime.timers();
    }

    @Override
    public Optional<Session> session() {
      return link.current();
    }

    @Override
    public Sequencer newSequencer() {
      return new Sequencer(producerId);
    }

    @Override
    public void wantSession() {
      connect();
    }

    @Override
    public BatchBuilder takeBuilder(long recordBytes) {
      BatchBuilder builder = spare.poll();
      if (builder != null) {
        return builder;
      }
      // Start small, because many batches may be waiting, each with its full capacity.
      long most = Math.min(settings.batchBytes(), settings.batchRecords() * recordBytes);
      return new BatchBuilder((int) Math.min(most, FIRST_BUILDER_BYTES));
    }

    @Override
    public void tell(ProducerBatch batch) {
      // Calls can nest: a callback that sends may run another partition's callbacks.
      boolean outer = inCallback.get();
      inCallback.set(true);
      try {
        batch.deliver();
      } finally {
        inCallback.set(outer);
      }
    }

    @Override
    public void delivered(ProducerBatch batch) {
      BatchBuilder builder = batch.builder();
      // A builder that grew for an oversized record is not reused.
      boolean ordinary = builder.entriesBytes() <= settings.batchBytes();
      builder.clear();
      if (ordinary) {
        spare.offer(builder);
      }
      budget.giveBack(batch.bytes());
    }

    @Override
    public void sealed(PartitionQueue queue) {
      TopicPartition partition = queue.partition();
      TopicQueues topic = queues.get(partition.topic());
      if (topic != null) {
        topic.sealed(partition.partition());
      }
    }

    @Override
    public void setActive(PartitionQueue queue, boolean isActive) {
      synchronized (active) {
        if (isActive) {
          active.add(queue);
        } else {
          active.remove(queue);
        }
      }
    }

    @Override
    public void stale(TopicInfo topic) {
      topics.forget(topic.name());
      TopicQueues known = queues.get(topic.name());
      if (known != null) {
        known.doubt(topic);
      }
    }

    @Override
    public boolean isShortOfMemory() {
      return budget.isShort();
    }

    @Override
    public boolean hasEnded() {
      return ended;
    }
  }
}
