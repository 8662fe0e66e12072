package io.minikafka.client;

import io.minikafka.PartitionId;
import io.minikafka.record.BatchMarker;
import io.minikafka.record.CorruptEntryException;
import io.minikafka.record.PartitionHash;
import io.minikafka.record.RecordReader;
import io.minikafka.record.RecordView;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * What came of one partition, decoded and checked record by record as {@code poll} returns them.
 * The polling thread's alone.
 */
final class FetchedPart {
  private static final long UNMOVED = -1;

  private final AssignedPartition state;
  private final PartitionId id;
  private final int generation;
  private final ByteBuffer entries;
  private final RecordReader reader;
  private int checkedMarker = -1;
  private int epoch;
  private long partitionHash;

  /**
   * Behind the last record that was handed out, where the position is to go; see {@link #returned}.
   */
  private long nextOffset = UNMOVED;

  private int nextEpoch;

  FetchedPart(AssignedPartition state, TopicInfo topic, ByteBuffer entries, LossListener losses) {
    this.state = state;
    this.id = new PartitionId(topic.id(), state.partition().partition());
    this.generation = state.generation();
    this.entries = entries;
    this.epoch = state.lastEpoch();
    this.reader =
        new RecordReader(
            entries,
            state.fetchOffset(),
            state.batchEnd(),
            (from, to) -> losses.onRecordsLost(state.partition(), from, to));
  }

  AssignedPartition state() {
    return state;
  }

  /** Whether the partition was sought elsewhere meanwhile. */
  boolean isStale() {
    return state.generation() != generation;
  }

  /**
   * Adds records until there are {@code max} or no more. The position moves with {@link #returned}.
   *
   * @return whether all were added
   * @throws CorruptDataException with the records before it added
   */
  boolean drainTo(List<ConsumerRecord> out, int max) {
    try {
      while (out.size() < max) {
        RecordView record = reader.next();
        checkMarker();
        if (record == null) {
          moveTo(reader.nextOffset());
          return true;
        }
        out.add(new ConsumerRecord(state.partition(), record));
        moveTo(record.offset() + 1);
      }
      return false;
    } catch (CorruptEntryException e) {
      if (e.offset() < (nextOffset == UNMOVED ? state.position() : nextOffset)) {
        // Of records that were returned the offsets are not sure: they are asked for once more.
        moveTo(e.offset());
      }
      throw new CorruptDataException(
          state.partition(), e.offset(), batchEnd(e.offset()), String.valueOf(e.getMessage()), e);
    }
  }

  private void moveTo(long offset) {
    nextOffset = offset;
    nextEpoch = epoch;
  }

  /** The application gets what was added: the position moves behind it, unless it was sought. */
  void returned() {
    if (nextOffset != UNMOVED && !isStale()) {
      state.returned(nextOffset, nextEpoch);
    }
  }

  /** Nobody gets what was added: it is to be fetched again. */
  void giveBack() {
    if (!isStale()) {
      state.refetch();
    }
  }

  /** Of the batch that holds an offset, by its marker, which was checked. */
  private long batchEnd(long offset) {
    int at = checkedMarker;
    if (at < 0) {
      return CorruptDataException.UNKNOWN;
    }
    long end =
        entries.getLong(at + BatchMarker.BASE_OFFSET) + entries.getInt(at + BatchMarker.SPAN);
    return offset < end ? end : CorruptDataException.UNKNOWN;
  }

  /** A marker says which partition it was written to. */
  private void checkMarker() {
    int at = reader.markerAt();
    if (at == checkedMarker) {
      return;
    }
    checkedMarker = at;
    epoch = entries.getInt(at + BatchMarker.LOG_EPOCH);
    long written = entries.getLong(at + BatchMarker.PARTITION_HASH);
    if (partitionHash == 0) {
      partitionHash = PartitionHash.of(id);
    }
    if (written != partitionHash) {
      throw new CorruptDataException(
          state.partition(),
          entries.getLong(at + BatchMarker.BASE_OFFSET),
          "the batch at offset %d belongs to another partition"
              .formatted(entries.getLong(at + BatchMarker.BASE_OFFSET)),
          null);
    }
  }
}
