package io.minikafka.registry;

import io.minikafka.TopicPartition;
import io.minikafka.codec.Bytes;
import io.minikafka.partition.AppendResult;
import io.minikafka.partition.Durability;
import io.minikafka.partition.Partition;
import io.minikafka.partition.ReadResult;
import io.minikafka.partition.Replay;
import io.minikafka.record.BatchBuilder;
import io.minikafka.record.BatchCheck;
import io.minikafka.record.CheckedBatch;
import io.minikafka.record.CorruptEntryException;
import io.minikafka.record.RecordReader;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.topic.SettingChange;
import io.minikafka.topic.SettingKey;
import io.minikafka.topic.Topics;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Reads and writes the registry's internal topic, which its first append creates. Blocks. */
final class RegistryLog {
  private static final TopicPartition PARTITION = new TopicPartition(BuiltInRegistry.TOPIC, 0);
  private static final String NAME = "the schema log " + BuiltInRegistry.TOPIC;

  /** Small segments let compaction begin early. The deletion of a subject is one batch. */
  private static final List<SettingChange> SETTINGS =
      List.of(
          SettingChange.set(SettingKey.SEGMENT_BYTES.key(), String.valueOf(4 << 20)),
          SettingChange.set(
              SettingKey.MAX_MESSAGE_BYTES.key(),
              String.valueOf(SettingKey.MAX_MESSAGE_BYTES.max())));

  private final Topics topics;
  private final InstantSource clock;

  RegistryLog(Topics topics, InstantSource clock) {
    this.topics = topics;
    this.clock = clock;
  }

  /** The offset after the last durable record. Never blocks. */
  long end() {
    return topics.partition(PARTITION).map(Partition::highWatermark).orElse(0L);
  }

  /** Why the log needs a repair. Never blocks. */
  Optional<String> problem() {
    return topics
        .partition(PARTITION)
        .flatMap(log ->
            log.snapshot().isOffline()
                ? Optional.of("offline: " + log.snapshot().offline())
                : log.maintenance().damage().stream()
                    .findFirst()
                    .map(range -> "corrupt at offset " + range.from()))
        .map(state ->
            "%s is %s; see 'minikafka log verify %s'".formatted(NAME, state, PARTITION.topic()));
  }

  /** Skips corrupt ranges, which {@link #problem} then reports. */
  RegistryIndex load(long maxHeapBytes) throws IOException {
    Optional<Partition> log = topics.partition(PARTITION);
    if (log.isEmpty() || !log.get().snapshot().readable()) {
      return new RegistryIndex();
    }
    try {
      return replay(log.get(), maxHeapBytes, false);
    } catch (Replay.CorruptException e) {
      Replay.check(log.get(), e);
      return replay(log.get(), maxHeapBytes, true);
    }
  }

  private static RegistryIndex replay(Partition log, long maxHeapBytes, boolean afterCheck)
      throws IOException {
    var index = new RegistryIndex();
    Replay.Sink sink =
        (offset, key, value) -> {
          index.apply(offset, RegistryRecordCodec.read(key, value));
          if (index.heapBytes() > maxHeapBytes) {
            throw new IOException(
                "the schemas do not fit in the heap; raise the memory limit or -Xmx");
          }
        };
    if (!Replay.of(log, NAME, sink, afterCheck).damage().isEmpty()
        && log.maintenance().damage().isEmpty()) {
      throw new IOException(NAME + " has a corrupt record that verifying the log does not find");
    }
    return index;
  }

  /** Empty if the record is corrupt, or compaction or a repair has removed it. */
  Optional<RegistryRecord> read(long offset) throws IOException {
    Partition log = topics.partition(PARTITION).orElseThrow(RegistryLog::stopping);
    // With a limit of one byte, the log verifies the entry's checksums.
    if (!(log.read(offset, 1, true) instanceof ReadResult.Entries entries)) {
      return Optional.empty();
    }
    ByteBuffer bytes = ByteBuffer.allocate(entries.blob().length()).order(ByteOrder.LITTLE_ENDIAN);
    try {
      entries.blob().copyTo(bytes);
      return Optional.ofNullable(new RecordReader(bytes.flip(), offset, true).next())
          .filter(record -> record.offset() == offset)
          .map(record -> RegistryRecordCodec.read(record.key().orElseThrow(), record.value()));
    } catch (CorruptEntryException e) {
      throw new IOException(e.getMessage(), e);
    } finally {
      entries.blob().release();
    }
  }

  /** Appends one batch, all or nothing, and returns its first offset after the fsync. */
  long append(List<RegistryRecord> records) {
    var batch = new BatchBuilder(4 << 10);
    for (RegistryRecord record : records) {
      batch.append(
          clock.millis(),
          RegistryRecordCodec.key(record),
          RegistryRecordCodec.value(record),
          List.of());
    }
    var done = new CompletableFuture<AppendResult>();
    switch (BatchCheck.version1(Bytes.of(batch.version1()))) {
      case BatchCheck.Refused(String reason) -> throw new IllegalStateException(reason);
      case CheckedBatch checked ->
          topics
              .partition(PARTITION)
              .orElseGet(this::create)
              .appendHere(checked, Durability.FLUSHED, done::complete);
    }
    return switch (done.join()) {
      case AppendResult.Appended appended -> appended.baseOffset();
      case AppendResult.Refused(Refusal why) -> throw failure(why);
    };
  }

  private Partition create() {
    if (topics.ensureInternal(PARTITION.topic(), 1, SETTINGS).join()
        instanceof Result.Refused<?>(Refusal why)) {
      throw failure(why);
    }
    return topics.partition(PARTITION).orElseThrow(RegistryLog::stopping);
  }

  private static RegistryException failure(Refusal why) {
    return switch (why.error()) {
      case DISK_FULL -> diskFull(why.message());
      case SHUTTING_DOWN -> stopping();
      default ->
          RegistryError.STORAGE_FAILED.exception(
              "The change may not have been stored: " + why.message());
    };
  }

  static RegistryException diskFull(String detail) {
    return RegistryError.DISK_FULL.exception(
        "The disk is full, and nothing was changed: " + detail);
  }

  static RegistryException stopping() {
    return RegistryError.UNAVAILABLE.exception("The broker is shutting down");
  }
}
