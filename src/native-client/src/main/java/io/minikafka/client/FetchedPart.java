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
 * One partition's part of a fetch response. Records are decoded and verified as {@code poll}
 * returns them. Used only by the polling thread.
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
   * The offset after the last record that {@link #drainTo} read. It becomes the consumer's position
   * when {@link #returned} is called.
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

  /** Whether a seek or refetch has made these records obsolete. */
  boolean isStale() {
    return state.generation() != generation;
  }

  /**
   * Fills {@code out} up to {@code max} records. Only {@link #returned} moves the position.
   *
   * @return whether this part is exhausted
   * @throws CorruptDataException at an invalid entry, after adding the records before it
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
        // The corruption puts the offsets of earlier records in doubt, so move back and refetch
        // them.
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

  /** Advances the position past the drained records, unless this part is stale. */
  void returned() {
    if (nextOffset != UNMOVED && !isStale()) {
      state.returned(nextOffset, nextEpoch);
    }
  }

  /** Fetches the records again, because the application will not receive them. */
  void giveBack() {
    if (!isStale()) {
      state.refetch();
    }
  }

  /** Returns the end of the batch that contains the offset, if its header was verified. */
  private long batchEnd(long offset) {
    int at = checkedMarker;
    if (at < 0) {
      return CorruptDataException.UNKNOWN;
    }
    long end =
        entries.getLong(at + BatchMarker.BASE_OFFSET) + entries.getInt(at + BatchMarker.SPAN);
    return offset < end ? end : CorruptDataException.UNKNOWN;
  }

  /** Checks that a new batch header belongs to this partition. */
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
