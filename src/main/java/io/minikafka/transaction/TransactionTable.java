package io.minikafka.transaction;

import io.minikafka.PartitionId;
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

/** All transactional ids, with their deadlines, pending offsets and memory use. */
public final class TransactionTable {
  /** Keeps a decision and its offsets within one batch of the offsets log. */
  private static final int MAX_TRANSACTION_BYTES = 16 << 20;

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
  private long bytes;

  /** A transactional id and the part of its state that is not stored. */
  static final class Entry {
    Transaction value;
    @Nullable PartitionTask running;

    /** The EndTxn request that waits for its partitions to be flushed. */
    TransactionRequest.@Nullable End committing;

    OptionalLong waitingTicket = OptionalLong.empty();

    /** The transaction is complete, but its stored record still holds the decision. */
    boolean unsaved;

    private long deadlineMs;

    Entry(Transaction value) {
      this.value = value;
    }
  }

  /** Transactions use at most half of the {@code sharedBytes} that they share with groups. */
  public TransactionTable(TransactionLimits limits, long sharedBytes, LongSupplier groupBytes) {
    this.limits = limits;
    this.sharedBytes = sharedBytes;
    this.groupBytes = groupBytes;
  }

  public void put(Transaction value) {
    Entry entry = entries.putIfAbsent(value.id(), new Entry(value));
    if (entry != null) {
      unindex(entry.value);
      entry.value = value;
      entry.unsaved = false;
    }
    bytes += value.heapBytes();
    value
        .groups()
        .forEach(
            one -> idsByGroup.computeIfAbsent(one.group(), _ -> new TreeSet<>()).add(value.id()));
    if (value.state().isOpen()) {
      open.put(value.id(), value);
    }
  }

  public void remove(String id) {
    Entry entry = entries.remove(id);
    if (entry != null) {
      unindex(entry.value);
    }
  }

  private void unindex(Transaction old) {
    bytes -= old.heapBytes();
    open.remove(old.id());
    for (PendingOffsets pending : old.groups()) {
      idsByGroup.computeIfPresent(
          pending.group(), (_, ids) -> ids.remove(old.id()) && ids.isEmpty() ? null : ids);
    }
  }

  public Optional<Transaction> find(String id) {
    return Optional.ofNullable(entries.get(id)).map(entry -> entry.value);
  }

  /** The ids after this one, in order. */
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

  /** The limit that prevents registering this id, if any. */
  public Optional<String> checkNewId(String id) {
    if (entries.containsKey(id)) {
      return Optional.empty();
    }
    // Idle ids must leave memory for the transactions of active ones.
    return size() < limits.maxIds()
        ? checkMemory(Transaction.heapBytes(id), sharedBytes / 3)
        : Optional.of(
            "too many transactional ids; minikafka.kafka.max-transactional-ids is "
                + limits.maxIds());
  }

  Optional<String> checkGrowth(Transaction before, Transaction after) {
    long size = after.heapBytes();
    return size <= MAX_TRANSACTION_BYTES
        ? checkMemory(size - before.heapBytes(), sharedBytes / 2)
        : Optional.of(
            "the partitions and offsets of the transaction need %d bytes; the limit is %d"
                .formatted(size, MAX_TRANSACTION_BYTES));
  }

  private Optional<String> checkMemory(long more, long share) {
    long limit = Math.clamp(sharedBytes - groupBytes.getAsLong(), 0, share);
    return more <= 0 || bytes + more <= limit
        ? Optional.empty()
        : Optional.of(
            "transaction memory limit of %d bytes reached; lower minikafka.kafka.transactional-id-expiration-ms, or increase the heap and minikafka.group.max-bytes"
                .formatted(limit));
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
