package io.minikafka.transaction;

import io.minikafka.PartitionId;
import io.minikafka.limit.Holder;
import io.minikafka.limit.LargestFamily;
import io.minikafka.limit.LimitUse;
import io.minikafka.limit.NameFamily;
import io.minikafka.limit.SharedLimit;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Holds all transactional ids in memory, with their deadlines and pending offsets, and limits their
 * memory use.
 *
 * <p>Ids and groups share one budget, {@code minikafka.group.max-bytes}. Two limits keep either
 * from crowding out the other. Both shrink as groups use more of the budget:
 *
 * <pre>{@code
 * Limit on                              Highest  Lowest
 * The ids alone                         1/3      1/8
 * The ids and their open transactions   1/2      1/4
 * }</pre>
 *
 * <p>An id without an open transaction is called <em>finished</em>. The checks count the memory of
 * finished ids as free, because {@link Lifecycle} evicts them when a request needs the space. So
 * only open transactions can cause a request to be refused.
 */
public final class TransactionTable {
  /** Keeps a decision and its offsets within one batch of the offsets log. */
  private static final int MAX_TRANSACTION_BYTES = 16 << 20;

  /**
   * An eviction is early if the id was idle for less than this, because its producer may still be
   * running. The alert in deploy/k8s uses the same threshold.
   */
  private static final long EARLY_EVICTION_MS = 3_600_000;

  private static final String MAX_IDS = "minikafka.kafka.max-transactional-ids";
  private static final String MAX_BYTES = "minikafka.group.max-bytes";

  final TransactionLimits limits;
  final NavigableMap<String, Entry> entries = new TreeMap<>();

  private final long sharedBytes;
  private final LongSupplier groupBytes;
  private final Map<String, Set<String>> idsByGroup = new HashMap<>();
  private final Map<String, Transaction> open = new TreeMap<>();
  private final NavigableSet<Entry> deadlines =
      new TreeSet<>(
          Comparator.comparingLong((Entry entry) -> entry.deadlineMs)
              .thenComparing(entry -> entry.value.id()));

  // Each finished id is in one of these.
  private final NavigableSet<Transaction> usedOnce = new TreeSet<>(TransactionTable::byAge);
  private final NavigableSet<Transaction> reused = new TreeSet<>(TransactionTable::byAge);

  private final LargestFamily largestFamily =
      new LargestFamily(() -> NameFamily.largest(entries.keySet()));
  private final LargestFamily largestOpenFamily =
      new LargestFamily(
          () -> NameFamily.largest(open.values(), Transaction::id, Transaction::heapBytes));
  private long bytes;

  /** The part of {@link #bytes} that stays when all transactions end. */
  private long idBytes;

  private long finishedBytes;

  /** A transactional id and the part of its state that is not stored. */
  static final class Entry {
    Transaction value;
    @Nullable PartitionTask running;

    /** The EndTxn request that waits for its partitions to be flushed. */
    TransactionRequest.@Nullable End committing;

    OptionalLong waitingTicket = OptionalLong.empty();

    /**
     * Whether the transaction is complete in memory, while its stored record still has the PREPARE
     * state.
     */
    boolean unsaved;

    /**
     * Whether the id was used again after a transaction. A restart forgets this if the log has been
     * compacted.
     */
    private boolean reused;

    private long deadlineMs;

    Entry(Transaction value) {
      this.value = value;
    }
  }

  public TransactionTable(TransactionLimits limits, long sharedBytes, LongSupplier groupBytes) {
    this.limits = limits;
    this.sharedBytes = sharedBytes;
    this.groupBytes = groupBytes;
  }

  private static int byAge(Transaction one, Transaction other) {
    int byTime = Long.compare(one.updatedMs(), other.updatedMs());
    return byTime != 0 ? byTime : one.id().compareTo(other.id());
  }

  public void put(Transaction value) {
    Entry entry = entries.putIfAbsent(value.id(), new Entry(value));
    if (entry != null) {
      unindex(entry.value);
      entry.reused |= isUsedAgain(entry.value, value);
      entry.value = value;
      entry.unsaved = false;
    } else {
      largestFamily.changed();
    }
    largestOpenFamily.changed();
    bytes += value.heapBytes();
    idBytes += Transaction.heapBytes(value.id());
    value
        .groups()
        .forEach(
            one -> idsByGroup.computeIfAbsent(one.group(), _ -> new TreeSet<>()).add(value.id()));
    if (value.state().isOpen()) {
      open.put(value.id(), value);
    } else {
      (entry != null && entry.reused ? reused : usedOnce).add(value);
      finishedBytes += value.heapBytes();
    }
  }

  public void remove(String id) {
    Entry entry = entries.remove(id);
    if (entry != null) {
      unindex(entry.value);
      largestFamily.changed();
    }
  }

  private void unindex(Transaction old) {
    bytes -= old.heapBytes();
    idBytes -= Transaction.heapBytes(old.id());
    open.remove(old.id());
    if (usedOnce.remove(old) || reused.remove(old)) {
      finishedBytes -= old.heapBytes();
    }
    for (PendingOffsets pending : old.groups()) {
      idsByGroup.computeIfPresent(
          pending.group(), (_, ids) -> ids.remove(old.id()) && ids.isEmpty() ? null : ids);
    }
  }

  public Optional<Transaction> find(String id) {
    return Optional.ofNullable(entries.get(id)).map(entry -> entry.value);
  }

  /** The transactions whose ids sort after {@code id}, in that order. */
  public Stream<Transaction> after(String id) {
    return entries.tailMap(id, false).values().stream().map(entry -> entry.value);
  }

  public List<Transaction> open() {
    return List.copyOf(open.values());
  }

  public int size() {
    return entries.size();
  }

  public long bytes() {
    return bytes;
  }

  /** The undecided transactions that the group was added to. */
  public List<Transaction> ofGroup(String group) {
    return idsByGroup.getOrDefault(group, Set.of()).stream().map(id -> entry(id).value).toList();
  }

  public Set<PartitionId> pendingOffsets(String group) {
    return ofGroup(group).stream()
        .flatMap(one -> one.offsets(group).partitions())
        .collect(Collectors.toSet());
  }

  /** The start times alone would miss two transactions in the same millisecond. */
  private static boolean isUsedAgain(Transaction before, Transaction after) {
    boolean begins =
        before.state() != TransactionState.ONGOING && after.state() == TransactionState.ONGOING;
    return before.startedMs() >= 0 && (begins || before.startedMs() != after.startedMs());
  }

  /**
   * Chooses the least recently used finished id, but spares reused ids while they are less than a
   * quarter. If they were always spared, stale ones would leave no room for new ids.
   */
  public Optional<Transaction> nextToEvict() {
    Stream<Transaction> oldest = usedOnce.stream().limit(1);
    return usedOnce.size() > 3L * reused.size()
        ? oldest.findFirst()
        : Stream.concat(oldest, reused.stream().limit(1)).min(TransactionTable::byAge);
  }

  /** The memory of finished ids that groups may claim by evicting them. */
  public long surplusBytes() {
    return Math.max(0, finishedBytes - minIdBytes());
  }

  /** The part of {@link #bytes} that groups cannot claim, however much memory they need. */
  public long keptBytes() {
    return Math.min(bytes, minIdBytes());
  }

  /**
   * The fraction of the fullest limit that open transactions use. At 1, new ids or additions to
   * transactions are refused.
   */
  public double usage() {
    return Math.max(
        (double) open.size() / limits.maxIds(),
        Math.max(
            (double) (idBytes - finishedBytes) / maxIdBytes(),
            (double) (bytes - finishedBytes) / maxBytes()));
  }

  /**
   * Reports if open transactions are near their limit, and if the next new id would cause an early
   * eviction.
   */
  public Stream<LimitUse> highUse(long wallMs) {
    boolean evictsEarly =
        nextToEvict()
            .filter(next -> shortfallForId(next.id()) > 0)
            .filter(next -> wallMs - next.updatedMs() < EARLY_EVICTION_MS)
            .isPresent();
    return Stream.concat(
        LimitUse.ifHigh(usage(), this::holderOfOpen),
        LimitUse.ifHigh(evictsEarly ? 1 : 0, this::holderOfIds));
  }

  /**
   * The largest holder of the limit that caused a refusal. It is empty if the limits are not nearly
   * full, which means that the transaction was refused only for its own size.
   */
  Optional<Holder> holderOfFullLimit() {
    return LimitUse.ifHigh(usage(), this::holderOfOpen).map(LimitUse::holder).findAny();
  }

  private Holder holderOfOpen() {
    return largestOpenFamily.get().asHolder(SharedLimit.OPEN_TRANSACTIONS, nearestSetting());
  }

  Holder holderOfIds() {
    return largestFamily.get().asHolder(SharedLimit.TRANSACTIONAL_IDS, nearestSetting());
  }

  private String nearestSetting() {
    return (double) size() / limits.maxIds() > (double) idBytes / maxIdBytes()
        ? MAX_IDS
        : MAX_BYTES;
  }

  /** The limit that prevents registering this id, if any. */
  public Optional<String> checkNewId(String id) {
    if (entries.containsKey(id)) {
      return Optional.empty();
    }
    if (size() >= limits.maxIds() && nextToEvict().isEmpty()) {
      return Optional.of(
          "too many open transactions; %s is %d".formatted(MAX_IDS, limits.maxIds()));
    }
    return checkMemory(shortfallForId(id), finishedBytes);
  }

  Optional<String> checkGrowth(Transaction before, Transaction after) {
    long size = after.heapBytes();
    return size <= MAX_TRANSACTION_BYTES
        ? checkMemory(
            shortfall(size - before.heapBytes()),
            finishedBytes - (before.state().isOpen() ? 0 : before.heapBytes()))
        : Optional.of(
            "the partitions and offsets of the transaction need %d bytes; the limit is %d"
                .formatted(size, MAX_TRANSACTION_BYTES));
  }

  private Optional<String> checkMemory(long shortfall, long evictableBytes) {
    return shortfall <= evictableBytes
        ? Optional.empty()
        : Optional.of(
            "transaction memory limit reached with %d bytes in open transactions; increase the heap and minikafka.group.max-bytes"
                .formatted(bytes - finishedBytes));
  }

  /** The bytes to evict for a new id. Any positive amount evicts at least one id. */
  long shortfallForId(String id) {
    long more = Transaction.heapBytes(id);
    long forIds = Math.clamp(idBytes + more - maxIdBytes(), size() < limits.maxIds() ? 0 : 1, more);
    return Math.max(forIds, shortfall(more));
  }

  /**
   * The bytes to evict before the table grows by {@code more}; zero or less if the growth fits. The
   * result never exceeds {@code more}, so a table that is already above its limit can still replace
   * old state with new.
   */
  long shortfall(long more) {
    return Math.min(more, bytes + more - maxBytes());
  }

  private long minIdBytes() {
    return sharedBytes / 8;
  }

  /**
   * The limit for the ids alone. Above their minimum, they leave the last quarter of the budget to
   * group members and open transactions.
   */
  private long maxIdBytes() {
    return Math.clamp(sharedBytes / 4 * 3 - groupBytes.getAsLong(), minIdBytes(), sharedBytes / 3);
  }

  private long maxBytes() {
    return Math.clamp(sharedBytes - groupBytes.getAsLong(), sharedBytes / 4, sharedBytes / 2);
  }

  Entry entry(String id) {
    return Objects.requireNonNull(entries.get(id));
  }

  void schedule(Entry entry, long atMs) {
    cancel(entry);
    entry.deadlineMs = atMs;
    deadlines.add(entry);
  }

  void cancel(Entry entry) {
    deadlines.remove(entry);
  }

  Entry takeNextDue() {
    return deadlines.removeFirst();
  }

  public long nextDeadlineMs() {
    return deadlines.isEmpty() ? Long.MAX_VALUE : deadlines.first().deadlineMs;
  }
}
