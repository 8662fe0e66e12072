package io.minikafka.log.recoverypoint.store;

import static io.minikafka.codec.Field.field;

import io.minikafka.PartitionId;
import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.Messages;
import io.minikafka.log.recoverypoint.store.PointIndex.Loss;
import io.minikafka.log.recoverypoint.store.PointIndex.Partition;
import io.minikafka.log.recoverypoint.store.PointIndex.Topic;
import io.minikafka.log.remote.RemoteSegment;
import io.minikafka.partition.Retention;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** The stored form of a {@link PointIndex}: list(pack), list(loss), and then topics to the end. */
final class PointIndexFormat {
  private static final ObjectFormat FORMAT = new ObjectFormat("MKI1");

  private static final Codec<List<Loss>> LOSSES =
      Codecs.list(
          Messages.of(
              (topic, partition, from, to) -> new Loss(new PartitionId(topic, partition), from, to),
              field("topic", Codecs.ID, (Loss loss) -> loss.id().topicId()),
              field("partition", Codecs.U32, (Loss loss) -> loss.id().partition()),
              field("from", Codecs.U64, Loss::from),
              field("to", Codecs.U64, Loss::to)));

  private static final Codec<Retention> RETENTION =
      Messages.of(
          Retention::new,
          field("ms", Codecs.U64, Retention::ms),
          field("bytes", Codecs.U64, Retention::bytes),
          field("compacts", Codecs.BOOL, Retention::compacts));

  /** Thousands of partitions can name the same pack. */
  private final Map<UUID, Pack> decoded = new HashMap<>();

  private final Codec<List<Pack>> packs =
      Codecs.list(
          Messages.of(
              (id, bytes) -> decoded.computeIfAbsent(id, _ -> new Pack(id, bytes)),
              field("id", Codecs.ID, Pack::id),
              field("bytes", Codecs.U32, Pack::bytes)));

  private final Codec<Partition> partition =
      Messages.of(
          Partition::new,
          field("number", Codecs.U32, Partition::number),
          field("start", Codecs.U64, Partition::start),
          field("keptFrom", Codecs.U64, Partition::keptFrom),
          field("durable", Codecs.U64, Partition::durable),
          field("end", Codecs.U64, Partition::end),
          field("lastAppendMs", Codecs.I64, Partition::lastAppendMs),
          field("remote", Codecs.list(RemoteSegment.CODEC), Partition::remote),
          field("packs", packs, Partition::packs));

  private final Codec<Topic> topic =
      Messages.of(
          Topic::new,
          field("id", Codecs.ID, Topic::id),
          field("name", Codecs.STR, Topic::name),
          field("retention", RETENTION, Topic::retention),
          field("partitions", Codecs.list(partition), Topic::partitions));

  byte[] encode(PointIndex index) throws IOException {
    return FORMAT.encode(out -> {
      out.write(packs, index.packs());
      out.write(LOSSES, index.losses());
      for (Topic one : index.topics()) {
        out.write(topic, one);
      }
    });
  }

  PointIndex decode(String location, byte[] object) throws IOException {
    return FORMAT.decode(
        location,
        object,
        in -> {
          List<Pack> shared = packs.read(in);
          List<Loss> losses = LOSSES.read(in);
          List<Topic> topics = new ArrayList<>();
          while (in.hasRemaining()) {
            topics.add(topic.read(in));
          }
          return new PointIndex(topics, shared, losses);
        });
  }
}
