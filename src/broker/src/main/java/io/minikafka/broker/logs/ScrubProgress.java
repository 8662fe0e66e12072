package io.minikafka.broker.logs;

import static io.minikafka.codec.Field.field;

import io.minikafka.PartitionId;
import io.minikafka.codec.BufferSink;
import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.Messages;
import io.minikafka.directory.MetaStore;
import java.io.IOException;
import java.util.Comparator;
import java.util.UUID;

/**
 * The stored position of the {@link Scrubber}.
 *
 * @param completedMs when the last pass ended, or 0
 */
record ScrubProgress(long completedMs, PartitionId partition, long offset) {
  /** The order of a pass. It is stable across restarts and topic changes. */
  static final Comparator<PartitionId> ORDER =
      Comparator.comparing(PartitionId::topicId).thenComparingInt(PartitionId::partition);

  private static final String NAME = "scrub";
  private static final Codec<ScrubProgress> CODEC =
      Messages.of(
          (completed, topic, number, offset) ->
              new ScrubProgress(completed, new PartitionId(topic, number), offset),
          field("completedMs", Codecs.I64, ScrubProgress::completedMs),
          field("topic", Codecs.ID, (ScrubProgress at) -> at.partition.topicId()),
          field("partition", Codecs.U32, (ScrubProgress at) -> at.partition.partition()),
          field("offset", Codecs.I64, ScrubProgress::offset));

  /** The position before the first partition. */
  static ScrubProgress completedAt(long ms) {
    return new ScrubProgress(ms, new PartitionId(new UUID(Long.MIN_VALUE, Long.MIN_VALUE), 0), 0);
  }

  static ScrubProgress load(MetaStore meta) throws IOException {
    return meta.read(NAME).map(stored -> CODEC.readAll(stored.value())).orElse(completedAt(0));
  }

  void save(MetaStore meta) throws IOException {
    long version = meta.read(NAME).map(MetaStore.Versioned::version).orElse(0L);
    meta.replace(NAME, BufferSink.encode(CODEC, this), version);
  }
}
