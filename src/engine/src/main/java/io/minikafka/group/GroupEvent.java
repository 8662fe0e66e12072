package io.minikafka.group;

import io.minikafka.PartitionId;
import io.minikafka.transaction.PartitionTask;
import io.minikafka.transaction.ProducerEpoch;
import io.minikafka.transaction.TransactionRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;

/**
 * What can happen to groups. An event with a {@code ticket} is a request: exactly one {@link
 * Answer} carries that ticket, now or (a parked heartbeat, a gathered join) in a later step; none
 * comes any more once the connection was {@link Disconnected}. Tickets and connections are numbers
 * the caller chooses; it does not use them twice. Immutable.
 */
public sealed interface GroupEvent {

  /** OffsetFetch of version 1; no partitions: all that have a commit. */
  record FetchOffsets(long ticket, String group, List<PartitionId> partitions)
      implements GroupEvent {
    public FetchOffsets {
      partitions = List.copyOf(partitions);
    }
  }

  /** A request to one group, from a client or an operator. */
  record Request(long ticket, String group, GroupRequest request) implements GroupEvent {}

  /** An event that a sub-package, such as a group protocol, defines and handles. */
  non-sealed interface ProtocolEvent extends GroupEvent {
    void handle(EventContext context);

    @Override
    Effect effect();
  }

  /** A change of a connection, which every protocol receives. */
  sealed interface ConnectionEvent extends GroupEvent {}

  /** A connection is gone; what it had parked is forgotten. */
  record Disconnected(long connection) implements ConnectionEvent {}

  /** The broker stopped reading from a connection: sessions of members behind it stand still. */
  record ConnectionHeld(long connection) implements ConnectionEvent {}

  /** The broker reads from the connection again. */
  record ConnectionFreed(long connection) implements ConnectionEvent {}

  /** Topics were created, deleted or grown. */
  record TopicsChanged(TopicsView topics) implements GroupEvent {}

  /**
   * A partition was opened after a recovery, which may have cut its log: commits beyond the end of
   * their epoch are set back to it. Not sent for a partition that is offline.
   */
  record PartitionOpened(PartitionId partition, EpochEnds ends) implements GroupEvent {}

  /** A deadline has come. */
  record Tick() implements GroupEvent {}

  /**
   * The broker itself stood still so long (a tick that came late): no session runs out for it. To
   * be sent before the late {@link Tick}.
   */
  record Stalled(long stalledMs) implements GroupEvent {}

  /** Looks for commits and groups that nobody needs any more; to be sent now and then. */
  record Sweep(LogStarts starts, LogEnds ends) implements GroupEvent {}

  /**
   * Drops commits of a group without members; no partitions: all.
   *
   * @param validateOnly only says what would be answered
   * @param expectedDigest the {@link OffsetsDigest} of a preview; empty accepts any offsets
   */
  record DeleteOffsets(
      long ticket,
      String group,
      List<PartitionId> partitions,
      boolean validateOnly,
      String expectedDigest)
      implements GroupEvent {
    public DeleteOffsets(
        long ticket, String group, List<PartitionId> partitions, boolean validateOnly) {
      this(ticket, group, partitions, validateOnly, "");
    }

    public DeleteOffsets {
      partitions = List.copyOf(partitions);
    }
  }

  /**
   * Drops a group without members, with its commits.
   *
   * @param validateOnly only says what would be answered
   * @param expectedDigest as for {@link DeleteOffsets}
   */
  record DeleteGroup(long ticket, String group, boolean validateOnly, String expectedDigest)
      implements GroupEvent {
    public DeleteGroup(long ticket, String group, boolean validateOnly) {
      this(ticket, group, validateOnly, "");
    }
  }

  /** A request for a transactional id. */
  record Transactional(long ticket, String id, TransactionRequest request) implements GroupEvent {}

  /** TxnOffsetCommit. With {@code addsGroup} (KIP-890) it needs no AddOffsetsToTxn. */
  record TransactionalCommit(
      long ticket,
      String id,
      ProducerEpoch producer,
      boolean addsGroup,
      String group,
      KafkaCommit commit)
      implements GroupEvent {}

  /** The result of a task of an earlier {@link Step}. */
  record TaskFinished(PartitionTask task, boolean succeeded) implements GroupEvent {}

  /** Aborts the undecided transactions that write to a partition that is about to be repaired. */
  record PrepareRepair(long ticket, PartitionId partition) implements GroupEvent {}

  /** The partitions have lost records, so their readers must resume at the committed offsets. */
  record RecordsLost(Set<PartitionId> partitions) implements GroupEvent {}

  /** A repair truncated the partition while the broker was running. */
  record PartitionTruncated(PartitionId partition) implements GroupEvent {}

  /**
   * The offsets log comes from a backup. Sent before {@link RecoverTransactions} and any request.
   */
  record Restored() implements GroupEvent {}

  /** Sent once after opening, before any request. */
  record RecoverTransactions(Predicate<PartitionId> mayHaveLostWrites) implements GroupEvent {}

  /** The transactions that are open in the partitions' logs at this moment. */
  record OpenInPartitions(Map<ProducerEpoch, List<PartitionId>> found) implements GroupEvent {}

  /** Where logs end, asked while a commit is checked. */
  @FunctionalInterface
  interface LogEnds {
    /** The high watermark; empty if it is not known now because the partition is offline. */
    OptionalLong end(PartitionId partition);

    /** After a loss, offsets beyond the end are valid up to and including this one. */
    default long resumeOffset(PartitionId partition) {
      return 0;
    }

    /** Why the log cannot be read; empty if it can. */
    default Optional<String> failure(PartitionId partition) {
      return Optional.empty();
    }
  }

  /** Where logs start, asked while old commits are looked for. */
  @FunctionalInterface
  interface LogStarts {
    /** The log start offset; empty if it is not known now. */
    OptionalLong start(PartitionId partition);
  }

  /** Where the epochs of one partition's log end. */
  @FunctionalInterface
  interface EpochEnds {
    /** The offset behind the epoch's last record; of epoch 0 or an unknown one the log end. */
    long endOf(int epoch);
  }

  /** What an event does to the offsets log. */
  enum Effect {
    /** It never writes, so it is served while the disk is full. */
    READ,
    /** It writes only sometimes, or nobody waits for it. */
    MAY_WRITE,
    /** It requests a change whose offset records may be split over several batches. */
    WRITE,
    /** It requests a change that must be written as one batch. */
    ATOMIC_WRITE
  }

  default Effect effect() {
    return switch (this) {
      case FetchOffsets _ -> Effect.READ;
      case Request e -> e.request.effect();
      case ProtocolEvent e -> e.effect();
      case PrepareRepair _ -> Effect.WRITE;
      case DeleteOffsets e -> e.validateOnly ? Effect.MAY_WRITE : Effect.WRITE;
      case DeleteGroup e -> e.validateOnly ? Effect.MAY_WRITE : Effect.WRITE;
      case Tick _, Stalled _, Sweep _, ConnectionEvent _ -> Effect.MAY_WRITE;
      case TopicsChanged _, PartitionOpened _, RecordsLost _ -> Effect.MAY_WRITE;
      case Transactional _, TransactionalCommit _, TaskFinished _ -> Effect.ATOMIC_WRITE;
      case RecoverTransactions _, Restored _, PartitionTruncated _, OpenInPartitions _ ->
          Effect.MAY_WRITE;
    };
  }
}
