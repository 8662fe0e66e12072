package io.minikafka.broker.fetch;

import static io.minikafka.security.acl.Operation.READ;
import static io.minikafka.security.acl.ResourceType.TOPIC;

import io.minikafka.broker.api.Reply;
import io.minikafka.broker.data.DataPlane;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.partition.Partition;
import io.minikafka.partition.PartitionStore;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Remembers a connection's partitions between its fetch requests, so that a fetch can skip those
 * with nothing to report.
 *
 * <p>Each partition has an {@link Entry}. A fetch reads only the entries in the <em>ready set</em>.
 * When a partition changes, its entry gets a <em>signal</em>, which queues it for that set. An
 * entry leaves the set only if it has nothing to report and is already registered for signals, so
 * no wake-up is lost.
 *
 * <p>A fetch offset advances only when the client sends a new one, so records that the client drops
 * are sent again.
 *
 * <p>The session is used on the connection's thread, but signals may come from any thread.
 */
public final class FetchSession {
  /** The estimated heap of an entry with its key and map nodes, without the topic name. */
  static final int ENTRY_BYTES = 336;

  /** The most that an entry adds to a response, without records and the topic name. */
  private static final int RESPONSE_BYTES = 64;

  /**
   * The interval at which all entries are checked, because retention, storage failures and ACL
   * changes send no signal.
   */
  private static final long SWEEP_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long UNREPORTED = -1;

  /**
   * A partition, identified by either topic id or topic name. The unused field is zero or empty.
   */
  public record PartitionKey(UUID topicId, String topic, int partition) {}

  /** Adds a partition or changes its position; see {@link Position} for the fields. */
  public record Update(
      PartitionKey key, long offset, int lastEpoch, int leaderEpoch, int maxBytes) {}

  /** A partition to include in the response, and the offset at which it was read. */
  public record Change(PartitionKey key, long offset, PartitionData data) {}

  private final Fetches connection;
  private final DataPlane data;
  private final FetchSessions all;
  private final SessionMemory memory;
  private final int id;
  private final Map<PartitionKey, Entry> entries = new HashMap<>();

  /** The entries to read, least recently served first, so that byte limits starve no partition. */
  private final SequencedSet<Entry> ready = new LinkedHashSet<>();

  private final Queue<Entry> signalled = new ConcurrentLinkedQueue<>();
  private final AtomicLong signals = new AtomicLong();
  private volatile @Nullable FetchRun<?> inFlight;
  private int nextEpoch;
  private long nameBytes;
  private long totalMaxBytes;
  private long sweptNanos;

  private FetchSession(Fetches connection) {
    this.connection = connection;
    this.data = connection.session.data();
    this.all = connection.shared.sessions;
    this.memory = connection.shared.sessionMemory;
    this.id = all.nextId();
    this.sweptNanos = data.timers().nanoTime();
  }

  /** Starts an empty session, which replaces the connection's previous one. */
  public static FetchSession open(Fetches connection) {
    of(connection).ifPresent(FetchSession::close);
    FetchSession opened = new FetchSession(connection);
    connection.fetchSession = opened;
    return opened;
  }

  public static Optional<FetchSession> of(Fetches connection) {
    return Optional.ofNullable(connection.fetchSession);
  }

  public boolean isEmpty() {
    return entries.isEmpty();
  }

  public int id() {
    return id;
  }

  /** Whether {@code epoch} is the next session epoch, and the previous request has completed. */
  public boolean expects(int epoch) {
    return epoch == nextEpoch && inFlight == null;
  }

  /** Whether the partitions so far were given by topic name instead of id. */
  public boolean usesNames() {
    return nameBytes > 0;
  }

  /** Applies a request. If the session would become too large, closes it and returns false. */
  public boolean update(List<Update> updates, List<PartitionKey> forgotten) {
    long addedBytes = 0;
    for (Update update : updates) {
      addedBytes += entries.containsKey(update.key) ? 0 : ENTRY_BYTES + update.key.topic.length();
    }
    if (!memory.tryResize(addedBytes)) {
      close();
      return false;
    }
    long reservedBytes = heapBytes() + addedBytes;
    updates.forEach(this::put);
    forgotten.forEach(this::remove);
    memory.tryResize(heapBytes() - reservedBytes);
    if (responseBytes() > data.limits().maxFrameBytes() / 2) {
      close();
      return false;
    }
    nextEpoch = nextEpoch % Integer.MAX_VALUE + 1;
    return true;
  }

  private void put(Update update) {
    Entry entry = entries.get(update.key);
    if (entry == null) {
      entry = new Entry(update.key);
      entries.put(update.key, entry);
      nameBytes += update.key.topic.length();
    }
    totalMaxBytes +=
        Integer.toUnsignedLong(update.maxBytes) - Integer.toUnsignedLong(entry.maxBytes);
    entry.offset = update.offset;
    entry.lastEpoch = update.lastEpoch;
    entry.leaderEpoch = update.leaderEpoch;
    entry.maxBytes = update.maxBytes;
    ready.add(entry);
  }

  private void remove(PartitionKey key) {
    Entry entry = entries.remove(key);
    if (entry != null) {
      entry.bind(null);
      ready.remove(entry);
      nameBytes -= key.topic.length();
      totalMaxBytes -= Integer.toUnsignedLong(entry.maxBytes);
    }
  }

  private long heapBytes() {
    return (long) ENTRY_BYTES * entries.size() + nameBytes;
  }

  /** The largest size of a response without its records. */
  public long responseBytes() {
    return RESPONSE_BYTES * (entries.size() + 1L) + nameBytes;
  }

  /** Frees the session. A fetch in flight stops waiting. */
  public void close() {
    if (equals(connection.fetchSession)) {
      connection.fetchSession = null;
    }
    memory.tryResize(-heapBytes());
    List.copyOf(entries.keySet()).forEach(this::remove);
    FetchRun<?> run = inFlight;
    if (run != null) {
      run.finish();
    }
  }

  /**
   * Like {@link Fetches#fetch}, but replies only with partitions that are new, or have records, an
   * error, or a changed high watermark or log start. The first reply is in request order.
   *
   * @param locate finds and authorizes a partition that is new or had an error
   */
  public void fetch(
      Function<PartitionKey, Result<Target>> locate,
      Fetcher.Limits limits,
      FetchEncoder encoder,
      Consumer<Reply<List<Change>>> done) {
    Access access = connection.session.access();
    long nowNanos = data.timers().nanoTime();
    if (nowNanos - sweptNanos >= SWEEP_NANOS) {
      sweptNanos = nowNanos;
      entries.values().stream().filter(entry -> !entry.isIdle(access)).forEach(ready::add);
    }
    takeSignalled(_ -> {});
    ready.removeIf(entry -> entry.isIdle(access));
    Plan plan = new Plan(limits, encoder);
    for (Entry entry : ready) {
      Target known = entry.reportedHighWatermark == UNREPORTED ? null : entry.target;
      Result<Target> located = known == null ? locate.apply(entry.key) : Result.done(known);
      if (known == null) {
        entry.bind(located instanceof Result.Done<Target>(var found) ? found : null);
      }
      plan.add(entry, located);
    }
    FetchRun<List<PartitionData>> run =
        new FetchRun<>(
            plan,
            connection,
            entries.isEmpty() ? 0 : limits.waitNanos(data),
            reply -> {
              inFlight = null;
              done.accept(reply.map(plan::changes));
            });
    inFlight = run;
    run.start();
  }

  private void takeSignalled(Consumer<Entry> newlyReady) {
    for (Entry entry = signalled.poll(); entry != null; entry = signalled.poll()) {
      entry.queued = false;
      if (entry.target != null && ready.add(entry)) {
        newlyReady.accept(entry);
      }
    }
  }

  /** One partition of the session. */
  final class Entry {
    private final PartitionKey key;
    private @Nullable Target target;
    private long offset;
    private int lastEpoch;
    private int leaderEpoch;
    private int maxBytes;
    private long reportedHighWatermark = UNREPORTED;
    private long reportedStart;
    private long reportedStable;

    /**
     * Whether the entry is already in {@code signalled}. Two threads may both add it, which is
     * harmless.
     */
    private volatile boolean queued;

    private Entry(PartitionKey key) {
      this.key = key;
    }

    /**
     * Records that the partition has changed, and passes any fetch in flight to {@code wake}.
     * Thread-safe.
     */
    void signal(Consumer<FetchRun<?>> wake) {
      if (!queued) {
        queued = true;
        signalled.add(this);
      }
      signals.incrementAndGet();
      FetchRun<?> run = inFlight;
      if (run != null) {
        wake.accept(run);
      }
    }

    private void bind(@Nullable Target found) {
      if (target != null) {
        all.unregister(target.partition(), this);
      }
      target = found;
      if (found != null) {
        all.register(found.partition(), this);
      }
    }

    /** Whether a read would tell the client nothing new. */
    private boolean isIdle(Access access) {
      if (target == null || offset != reportedHighWatermark) {
        return false;
      }
      Partition partition = target.partition();
      PartitionStore.Snapshot now = partition.snapshot();
      return offset == partition.highWatermark()
          && now.readable()
          && now.start() == reportedStart
          && partition.lastStableOffset() == reportedStable
          && Integer.compareUnsigned(lastEpoch, now.epoch()) <= 0
          && !data.epochs().fences(partition.id(), leaderEpoch)
          && data.topics().partition(partition.id()).isPresent()
          && access.allows(READ, TOPIC, target.topic().name());
    }

    /**
     * Remembers the offsets of a read's result, and returns whether the response must include that
     * result.
     */
    private boolean report(PartitionData read) {
      boolean failed = read.error() != BrokerError.NONE;
      boolean changed =
          read.highWatermark() != reportedHighWatermark
              || read.logStart() != reportedStart
              || read.lastStableOffset() != reportedStable;
      reportedHighWatermark = failed ? UNREPORTED : read.highWatermark();
      reportedStart = read.logStart();
      reportedStable = read.lastStableOffset();
      return failed || changed || read.records().length() > 0 || read.to() > offset;
    }
  }

  /**
   * One fetch of the ready set. Newly signalled entries are added to the fetch between reads, on
   * the connection's thread.
   */
  private final class Plan implements FetchPlan<List<PartitionData>> {
    private final List<Entry> included = new ArrayList<>();
    private final List<Position> positions = new ArrayList<>();
    private final FetchPlan<List<PartitionData>> fetcher;

    Plan(Fetcher.Limits limits, FetchEncoder encoder) {
      fetcher = connection.plan(positions, limits, encoder, 0, totalMaxBytes);
    }

    void add(Entry entry, Result<Target> located) {
      included.add(entry);
      positions.add(
          new Position(located, entry.offset, entry.lastEpoch, entry.maxBytes)
              .inLeaderEpoch(entry.leaderEpoch));
    }

    private void addSignalled() {
      takeSignalled(entry -> add(entry, Result.done(Objects.requireNonNull(entry.target))));
    }

    List<Change> changes(List<PartitionData> results) {
      List<Change> changes = new ArrayList<>(results.size());
      for (int i = 0; i < results.size(); i++) {
        Entry entry = included.get(i);
        PartitionData read = results.get(i);
        if (read.records().length() > 0) {
          ready.addLast(entry);
        }
        if (entry.report(read)) {
          changes.add(new Change(entry.key, entry.offset, read));
        } else {
          read.records().release();
        }
      }
      return changes;
    }

    @Override
    public List<Partition> watched() {
      return List.of();
    }

    @Override
    public long signals() {
      return signals.get();
    }

    @Override
    public void beforeRead() {
      addSignalled();
      fetcher.beforeRead();
    }

    @Override
    public boolean mayBlock() {
      return fetcher.mayBlock();
    }

    @Override
    public boolean worthReading() {
      addSignalled();
      return fetcher.worthReading();
    }

    @Override
    public Attempt<List<PartitionData>> read(boolean onWorker) {
      return fetcher.read(onWorker);
    }

    @Override
    public void omitRecords() {
      fetcher.omitRecords();
    }

    @Override
    public boolean isForWorker() {
      return fetcher.isForWorker();
    }

    @Override
    public void onResponse(List<PartitionData> response) {
      fetcher.onResponse(response);
    }

    @Override
    public void discard(List<PartitionData> response) {
      fetcher.discard(response);
    }
  }
}
