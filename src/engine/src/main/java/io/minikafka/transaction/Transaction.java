package io.minikafka.transaction;

import io.minikafka.PartitionId;
import java.util.List;
import java.util.stream.Stream;

/**
 * The stored state of a transactional id. It is immutable, and its times are from the wall clock.
 *
 * @param producer the current producer id and epoch
 * @param previous the producer id and epoch from before the epoch was last raised. The producer may
 *     not know the new ones yet, because the response was lost or because the broker aborted its
 *     transaction. An InitProducerId or a KIP-890 EndTxn that carries {@code previous} is therefore
 *     treated as a retry. It is NONE once the next transaction begins, or if no earlier producer
 *     may continue.
 * @param startedMs when the latest transaction began, or -1 before the producer's first
 */
public record Transaction(
    String id,
    ProducerEpoch producer,
    ProducerEpoch previous,
    TransactionState state,
    int timeoutMs,
    long startedMs,
    long updatedMs,
    List<PartitionId> partitions,
    List<PendingOffsets> groups) {
  private static final int ID_BYTES = 320;

  /**
   * The estimated heap use of each partition, group or offset. It includes the admission (the
   * producer's permission to write) that a partition keeps.
   */
  private static final int ITEM_BYTES = 200;

  public Transaction {
    partitions = List.copyOf(partitions);
    groups = List.copyOf(groups);
  }

  /** Begins a transaction unless one is ongoing. */
  Transaction ongoing(long wallMs) {
    return state == TransactionState.ONGOING
        ? this
        : new Transaction(
            id,
            producer,
            ProducerEpoch.NONE,
            TransactionState.ONGOING,
            timeoutMs,
            wallMs,
            wallMs,
            List.of(),
            List.of());
  }

  Transaction withPartitions(List<PartitionId> added) {
    var all = Stream.concat(partitions.stream(), added.stream()).distinct().toList();
    return new Transaction(
        id, producer, previous, state, timeoutMs, startedMs, updatedMs, all, groups);
  }

  Transaction withOffsets(PendingOffsets offsets) {
    var others = groups.stream().filter(one -> !one.group().equals(offsets.group()));
    var all = Stream.concat(others, Stream.of(offsets)).toList();
    return new Transaction(
        id, producer, previous, state, timeoutMs, startedMs, updatedMs, partitions, all);
  }

  Stream<PartitionId> inputsAndOutputs() {
    return Stream.concat(groups.stream().flatMap(PendingOffsets::partitions), partitions.stream());
  }

  public PendingOffsets offsets(String group) {
    return groups.stream()
        .filter(one -> one.group().equals(group))
        .findAny()
        .orElseGet(() -> new PendingOffsets(group, List.of()));
  }

  Transaction withProducer(ProducerEpoch current, ProducerEpoch before) {
    return new Transaction(
        id, current, before, state, timeoutMs, startedMs, updatedMs, partitions, groups);
  }

  Transaction decided(boolean commit, long wallMs) {
    var next = commit ? TransactionState.PREPARE_COMMIT : TransactionState.PREPARE_ABORT;
    return new Transaction(
        id, producer, previous, next, timeoutMs, startedMs, wallMs, partitions, List.of());
  }

  Transaction completed() {
    var next =
        state.isCommitted() ? TransactionState.COMPLETE_COMMIT : TransactionState.COMPLETE_ABORT;
    return new Transaction(
        id, producer, previous, next, timeoutMs, startedMs, updatedMs, List.of(), List.of());
  }

  /**
   * The producer id and epoch under which the partitions know the open transaction. It differs from
   * {@link #producer} if the decision used up the epochs and so assigned a new producer id.
   */
  public ProducerEpoch writer() {
    return previous.equals(ProducerEpoch.NONE) ? producer : previous.bumped();
  }

  static long heapBytes(String id) {
    return ID_BYTES + 2L * id.length();
  }

  long heapBytes() {
    long bytes = heapBytes(id) + (long) ITEM_BYTES * partitions.size();
    for (PendingOffsets pending : groups) {
      // The key of every committed offset repeats the group id.
      bytes += (ITEM_BYTES + 2L * pending.group().length()) * (1 + pending.offsets().size());
      bytes += pending.offsets().stream().mapToLong(one -> 2L * one.metadata().length()).sum();
    }
    return bytes;
  }
}
