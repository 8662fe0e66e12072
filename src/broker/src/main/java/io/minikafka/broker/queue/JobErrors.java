package io.minikafka.broker.queue;

import static io.minikafka.codec.Codecs.I64;
import static io.minikafka.codec.Codecs.STR;
import static io.minikafka.codec.Field.field;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.PartitionId;
import io.minikafka.TopicPartition;
import io.minikafka.broker.data.Locator;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.codec.BufferSink;
import io.minikafka.codec.Bytes;
import io.minikafka.codec.Codec;
import io.minikafka.codec.Messages;
import io.minikafka.directory.FormatVersion;
import io.minikafka.group.codec.GroupRecordCodec;
import io.minikafka.partition.AppendTimeLookup;
import io.minikafka.partition.Durability;
import io.minikafka.record.BatchBuilder;
import io.minikafka.record.BatchCheck;
import io.minikafka.record.CheckedBatch;
import io.minikafka.result.Result;
import io.minikafka.topic.SettingChange;
import io.minikafka.topic.SettingKey;
import io.minikafka.topic.Topic;
import io.minikafka.topic.Topics;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CodingErrorAction;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;

/**
 * The texts with which workers released or rejected jobs, in the topic {@link Topic#JOB_ERRORS}.
 * Thread-safe.
 *
 * <p>A text is only a diagnostic, so no job waits for one. One write is in flight at a time, and
 * the texts that arrive meanwhile share the next. A text is lost if too many are waiting, if the
 * disk is nearly full, or if the machine crashes before the next fsync.
 *
 * <pre>
 * key    str group, id topic, u32 partition, i64 offset
 * value  u8 attempt, the text in UTF-8
 * </pre>
 */
public final class JobErrors {
  public static final int MAX_TEXT_BYTES = 1 << 10;

  private static final int PARTITIONS = 8;
  private static final long PARTITION_BYTES = 16 << 20;

  /** Holds the texts of the largest request. The write in flight can have as many again. */
  private static final int MAX_WAITING_BYTES = 768 << 10;

  /** A lookup reads backward in steps of this many offsets. */
  private static final int STEP_OFFSETS = 4_096;

  /** Retention deletes whole segments, so they are small compared with its limits. */
  private static final List<SettingChange> SETTINGS =
      List.of(
          set(SettingKey.CLEANUP_POLICY, "delete"),
          set(SettingKey.FLUSH_POLICY, "none"),
          set(SettingKey.RETENTION_MS, Duration.ofDays(29).toMillis()),
          set(SettingKey.RETENTION_BYTES, PARTITION_BYTES),
          set(SettingKey.SEGMENT_MS, Duration.ofDays(1).toMillis()),
          set(SettingKey.SEGMENT_BYTES, 1 << 20),
          set(SettingKey.MAX_MESSAGE_BYTES, 1 << 20));

  /** Where a job's record is. */
  public record Position(PartitionId partition, long offset) {}

  /**
   * @param attempt the attempt that the text ended, from 1; 0 if unknown
   * @param atMs when the broker received it
   */
  public record Text(String text, int attempt, long atMs) {}

  private record Key(String group, PartitionId partition, long offset) {
    static final Codec<Key> CODEC =
        Messages.of(
            Key::new,
            field("group", STR, Key::group),
            field("partition", GroupRecordCodec.PARTITION, Key::partition),
            field("offset", I64, Key::offset));

    byte[] encode() {
      return Bytes.of(BufferSink.encode(CODEC, this)).toArray();
    }
  }

  private final Topics topics;
  private final Executor worker;
  private final InstantSource wallClock;
  private final Space space;

  // Guarded by this.
  private Map<Integer, BatchBuilder> waiting = new HashMap<>();
  private CompletableFuture<?> lastWrite = CompletableFuture.completedFuture(null);

  /** Throws if these bytes would use the disk space that is reserved for the groups. May block. */
  public interface Space {
    void claim(long bytes) throws IOException;
  }

  public JobErrors(Topics topics, Executor worker, InstantSource wallClock, Space space) {
    this.space = space;
    this.topics = topics;
    this.worker = worker;
    this.wallClock = wallClock;
  }

  private static SettingChange set(SettingKey key, Object value) {
    return SettingChange.set(key.key(), value.toString());
  }

  /**
   * Keeps the start of a text, unless it is blank. Call it after the release or reject has
   * succeeded. Never blocks or fails.
   *
   * @param attempt 0 if unknown
   */
  public synchronized void record(
      String group, PartitionId partition, long offset, int attempt, String text) {
    int waitingBytes = bytesOf(waiting);
    boolean isFinalized = topics.formatVersion() >= FormatVersion.QUEUES;
    if (text.isBlank() || !isFinalized || waitingBytes >= MAX_WAITING_BYTES) {
      return;
    }
    byte[] key = new Key(group, partition, offset).encode();
    waiting
        .computeIfAbsent(partitionOf(group), _ -> new BatchBuilder(0))
        .append(wallClock.millis(), key, encode(attempt, text), List.of());
    if (waitingBytes == 0) {
      lastWrite = lastWrite.thenComposeAsync(_ -> write(), worker).exceptionally(_ -> null);
    }
  }

  private static int bytesOf(Map<Integer, BatchBuilder> batches) {
    return batches.values().stream().mapToInt(BatchBuilder::entriesBytes).sum();
  }

  /** The encoder stops before the first character that does not fit. */
  private static byte[] encode(int attempt, String text) {
    ByteBuffer out = ByteBuffer.allocate(1 + MAX_TEXT_BYTES).put((byte) attempt);
    UTF_8
        .newEncoder()
        .onMalformedInput(CodingErrorAction.REPLACE)
        .encode(CharBuffer.wrap(text), out, true);
    return Bytes.of(out.flip()).toArray();
  }

  private static int partitionOf(String group) {
    return Math.floorMod(group.hashCode(), PARTITIONS);
  }

  private synchronized Map<Integer, BatchBuilder> takeWaiting() {
    Map<Integer, BatchBuilder> taken = waiting;
    waiting = new HashMap<>();
    return taken;
  }

  private CompletableFuture<?> write() {
    Map<Integer, BatchBuilder> batches = takeWaiting();
    try {
      space.claim(bytesOf(batches));
    } catch (IOException full) {
      return CompletableFuture.failedFuture(full);
    }
    CompletableFuture<?> created =
        topics.topic(Topic.JOB_ERRORS).isPresent()
            ? CompletableFuture.completedFuture(null)
            : topics.ensureInternal(Topic.JOB_ERRORS, PARTITIONS, SETTINGS);
    return created.thenCompose(_ ->
        CompletableFuture.allOf(
            batches.entrySet().stream()
                .map(batch -> append(batch.getKey(), batch.getValue()))
                .toArray(CompletableFuture<?>[]::new)));
  }

  private CompletableFuture<?> append(int partition, BatchBuilder texts) {
    var done = new CompletableFuture<>();
    var batch = (CheckedBatch) BatchCheck.version1(Bytes.of(texts.version1()));
    topics
        .partition(new TopicPartition(Topic.JOB_ERRORS, partition))
        .ifPresentOrElse(
            log -> log.append(batch, Durability.TOPIC, done::complete), () -> done.complete(null));
    return done;
  }

  private synchronized CompletableFuture<?> lastWrite() {
    return lastWrite;
  }

  private void awaitWrites() {
    try {
      lastWrite().get(1, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException _) {
      // The texts that are written already are better than none.
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Returns the newest text of each of these jobs that has one, and whose record still exists. It
   * includes the texts recorded before this call, unless the disk stalls. Blocks. The caller checks
   * that the user may read the group and the topics.
   */
  public Map<Position, Text> lookUp(String group, Collection<Position> positions) {
    awaitWrites();
    Map<ByteBuffer, Position> wanted = new HashMap<>();
    positions.forEach(
        at -> wanted.put(ByteBuffer.wrap(new Key(group, at.partition, at.offset).encode()), at));
    Map<Position, Text> found = new HashMap<>();
    if (new Locator(topics).locate(Topic.JOB_ERRORS, partitionOf(group))
        instanceof Result.Done<Target>(Target log)) {
      scan(log, wanted, found);
    }
    found.entrySet().removeIf(one -> !isOfPresentRecord(one.getKey(), one.getValue()));
    return found;
  }

  /** Stops at the size that retention keeps, because retention runs only from time to time. */
  private static void scan(
      Target log, Map<ByteBuffer, Position> wanted, Map<Position, Text> found) {
    long start = log.partition().snapshot().start();
    long[] bytes = {0};
    long end = log.partition().highWatermark();
    while (end > start && found.size() < wanted.size() && bytes[0] < PARTITION_BYTES) {
      Map<Position, Text> step = new HashMap<>();
      BiConsumer<Long, RawRecord> collect =
          (_, record) -> {
            bytes[0] += record.entryBytes();
            Position position = wanted.get(record.key());
            if (position != null) {
              ByteBuffer value = Objects.requireNonNull(record.value()).duplicate();
              int attempt = Byte.toUnsignedInt(value.get());
              step.put(
                  position, new Text(UTF_8.decode(value).toString(), attempt, record.timestamp()));
            }
          };
      long first = Math.max(start, end - STEP_OFFSETS);
      RawRecord.scanAll(log, first, end, collect);
      step.forEach(found::putIfAbsent);
      end = first;
    }
  }

  /** After a truncation, a younger record can have the same offset. */
  private boolean isOfPresentRecord(Position position, Text text) {
    PartitionId id = position.partition;
    try {
      return new Locator(topics).locate(id.topicId(), id.partition())
              instanceof Result.Done<Target>(Target source)
          && position.offset >= source.partition().snapshot().start()
          && source.partition().appendTime(position.offset)
              instanceof AppendTimeLookup.Found(long offset, long appendTime)
          && offset == position.offset
          && appendTime <= text.atMs;
    } catch (IOException _) {
      return false;
    }
  }
}
