package io.minikafka.broker.schedule;

import io.minikafka.TopicPartition;
import io.minikafka.codec.BufferSink;
import io.minikafka.codec.Bytes;
import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.partition.AppendResult;
import io.minikafka.partition.Partition;
import io.minikafka.partition.Replay;
import io.minikafka.record.BatchBuilder;
import io.minikafka.record.BatchCheck;
import io.minikafka.record.CheckedBatch;
import io.minikafka.result.Result;
import io.minikafka.topic.SettingChange;
import io.minikafka.topic.SettingKey;
import io.minikafka.topic.Topics;
import java.io.IOException;
import java.nio.ByteOrder;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Stores the {@link Marks} of all schedules in a compacted internal topic, under their topic IDs.
 * The first write creates the topic. Any thread.
 *
 * <p>A backup cuts all logs at one instant, so it never has a mark without the copies that were
 * durable before the mark was written.
 */
public record MarkLog(Topics topics, InstantSource wallClock) {
  public static final String TOPIC = "__minikafka_schedules";

  private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);

  /** The active segment is not compacted, and every schedule reads it at startup. */
  private static final List<SettingChange> SETTINGS =
      List.of(SettingChange.set(SettingKey.SEGMENT_BYTES.key(), Integer.toString(1 << 20)));

  /** Blocks. */
  Marks load(UUID schedule) throws IOException {
    Optional<Partition> log = topics.partition(PARTITION);
    return log.isPresent() ? read(log.get(), schedule) : Marks.NONE;
  }

  /**
   * Reads a schedule's marks from the topic, or from a copy of it. Blocks. Corrupt records are
   * skipped, because older marks only repeat jobs.
   */
  public static Marks read(Partition log, UUID schedule) throws IOException {
    var newest = new AtomicReference<>(Marks.NONE);
    Replay.Sink sink =
        (_, key, value) -> {
          if (decode(Codecs.ID, key).equals(schedule)) {
            newest.set(value.map(bytes -> decode(Marks.CODEC, bytes)).orElse(Marks.NONE));
          }
        };
    try {
      Replay.of(log, TOPIC, sink, false);
    } catch (Replay.CorruptException e) {
      Replay.check(log, e);
      Replay.of(log, TOPIC, sink, true);
    }
    return Objects.requireNonNull(newest.get());
  }

  /** The marks are durable if the result is not refused. */
  public CompletableFuture<Result<Boolean>> store(UUID schedule, Marks marks) {
    byte[] value = encode(Marks.CODEC, marks);
    return topics.partition(PARTITION).isPresent()
        ? append(schedule, value)
        : topics
            .ensureInternal(TOPIC, 1, SETTINGS)
            .thenCompose(created -> created.compose(_ -> append(schedule, value)));
  }

  /** A failure only leaves a small record that nothing reads. */
  void delete(UUID schedule) {
    if (topics.partition(PARTITION).isPresent()) {
      var _ = append(schedule, null);
    }
  }

  private CompletableFuture<Result<Boolean>> append(UUID schedule, byte @Nullable [] value) {
    var batch =
        new BatchBuilder(0)
            .append(wallClock.millis(), encode(Codecs.ID, schedule), value, List.of());
    return topics
        .partition(PARTITION)
        .orElseThrow()
        .appendUnchecked((CheckedBatch) BatchCheck.version1(Bytes.of(batch.version1())))
        .thenApply(result ->
            result instanceof AppendResult.Refused(var why)
                ? Result.refused(why)
                : Result.done(true));
  }

  private static <T> byte[] encode(Codec<T> codec, T value) {
    return Bytes.of(BufferSink.encode(codec, value)).toArray();
  }

  private static <T> T decode(Codec<T> codec, Bytes bytes) {
    return codec.readAll(bytes.buffer().slice().order(ByteOrder.LITTLE_ENDIAN));
  }
}
