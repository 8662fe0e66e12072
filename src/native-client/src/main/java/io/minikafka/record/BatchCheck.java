package io.minikafka.record;

import io.minikafka.codec.Bytes;
import java.nio.ByteBuffer;

/**
 * The result of validating a produced batch. One pass checks the lengths, checksums, record count
 * and batch header, before anything is written to a log.
 */
public sealed interface BatchCheck permits CheckedBatch, BatchCheck.Refused {

  /**
   * An invalid batch, which must not be written.
   *
   * @param reason the violated rule and, for an invalid record, its index in the batch
   */
  record Refused(String reason) implements BatchCheck {}

  /**
   * Validates a version 0 batch, which has no batch header and no null keys.
   *
   * <p>If the batch is valid, this method writes a batch header into the 96 bytes before {@code
   * entries}. The frame decoder reserves that space.
   *
   * @param count the record count that the request declares
   * @throws IllegalArgumentException if the buffer lacks that space
   */
  static BatchCheck version0(Bytes entries, int count) {
    if (entries.index() < BatchMarker.BYTES) {
      throw new IllegalArgumentException("no space for a batch header before the entries");
    }
    if (count < 1) {
      return new Refused(
          "record count %s is outside 1 … 2^31-1".formatted(Integer.toUnsignedString(count)));
    }
    ByteBuffer in = entries.base();
    EntryValidator walk =
        new EntryValidator(in, entries.index(), entries.index() + entries.length(), count, false);
    if (walk.refusal != null) {
      return walk.refusal;
    }
    if (walk.count != count) {
      return new Refused("%d records declared, %d found".formatted(count, walk.count));
    }
    int markerAt = entries.index() - BatchMarker.BYTES;
    BatchMarker.produced(walk.maxTimestamp, entries.length(), count, walk.entriesHash)
        .write(in, markerAt);
    return walk.checked(in, markerAt, -1, (short) -1, -1);
  }

  /**
   * Validates a version 1 batch: a producer's batch header, followed by records, which may have
   * record headers, null keys and null values.
   */
  static BatchCheck version1(Bytes batch) {
    ByteBuffer in = batch.base();
    int at = batch.index();
    int limit = at + batch.length();
    switch (BatchMarker.check(in, at, limit)) {
      case BAD -> {
        return new Refused("the batch does not begin with a batch header with a valid checksum");
      }
      case UNKNOWN_VERSION -> {
        return new Refused("the batch header has an unknown version");
      }
      case GOOD -> {}
    }
    BatchMarker marker = BatchMarker.read(in, at);
    if (marker.offset() != 0
        || marker.logEpoch() != 0
        || marker.baseOffset() != 0
        || marker.appendTime() != 0
        || marker.durableOffset() != 0
        || marker.partitionHash() != 0) {
      return new Refused("the broker-assigned batch header fields are not zero");
    }
    if (marker.flags() != 0) {
      return new Refused("the batch header has reserved flags: %#x".formatted(marker.flags()));
    }
    if (marker.producerId() == -1
        && (marker.producerEpoch() != -1 || marker.baseSequence() != -1)) {
      return new Refused("the batch header has a producer epoch or sequence but no producer id");
    }
    if (marker.producerId() != -1
        && (marker.producerId() < 0 || marker.producerEpoch() < 0 || marker.baseSequence() < 0)) {
      return new Refused("the batch header has a negative producer id, epoch or sequence");
    }
    if (marker.bytes() != batch.length() - BatchMarker.BYTES) {
      return new Refused(
          "the batch header declares %s bytes of entries, %d found"
              .formatted(
                  Integer.toUnsignedString(marker.bytes()), batch.length() - BatchMarker.BYTES));
    }
    EntryValidator walk =
        new EntryValidator(in, at + BatchMarker.BYTES, limit, marker.span(), true);
    if (walk.refusal != null) {
      return walk.refusal;
    }
    if (walk.count != marker.span()) {
      return new Refused(
          "the batch header declares %s records, %d found"
              .formatted(Integer.toUnsignedString(marker.span()), walk.count));
    }
    if (walk.maxTimestamp != marker.maxTimestamp()) {
      return new Refused("the batch header's largest timestamp does not match its records");
    }
    if (walk.entriesHash != marker.entriesHash()) {
      return new Refused("the batch header's hash does not match its entries");
    }
    return walk.checked(in, at, marker.producerId(), marker.producerEpoch(), marker.baseSequence());
  }
}
