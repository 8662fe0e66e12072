package io.minikafka.log.recoverypoint.restore;

import static io.minikafka.codec.Field.field;

import io.minikafka.PartitionId;
import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.MalformedException;
import io.minikafka.codec.Messages;
import io.minikafka.directory.Backup;
import io.minikafka.directory.MetaStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Names topics in the messages of a restore. A point of release 0.4.0 has the names only in its
 * catalog, so this reads the list with which every version of the catalog begins.
 */
final class TopicNames {
  private static final int HEADER_BYTES = 12;

  private record Config(String key, String value) {}

  private record Row(String name, UUID id, int partitions, List<Config> configs) {}

  private static final Codec<Config> CONFIG =
      Messages.of(
          Config::new,
          field("key", Codecs.STR, Config::key),
          field("value", Codecs.STR, Config::value));
  private static final Codec<Row> ROW =
      Messages.of(
          Row::new,
          field("name", Codecs.STR, Row::name),
          field("id", Codecs.ID, Row::id),
          field("partitions", Codecs.U32, Row::partitions),
          field("configs", Codecs.list(CONFIG), Row::configs));

  private final Map<UUID, String> names = new HashMap<>();

  /** Fails if the catalog is corrupt, because no broker could start with it. */
  TopicNames(MetaStore meta) throws IOException {
    Optional<MetaStore.Versioned> catalog = meta.read("topics");
    if (catalog.isPresent()) {
      ByteBuffer in = catalog.get().value().slice().order(ByteOrder.LITTLE_ENDIAN);
      try {
        Codecs.list(ROW)
            .read(in.position(Math.min(HEADER_BYTES, in.limit())))
            .forEach(row -> names.put(row.id, row.name));
      } catch (MalformedException e) {
        throw new IOException("the list of topics is corrupt: " + e.getMessage(), e);
      }
    }
  }

  Backup.Problem problem(PartitionId id, String message) {
    return new Backup.Problem(
        names.getOrDefault(id.topicId(), id.topicId().toString()), id.partition(), message);
  }

  static String describe(Backup.Problem problem) {
    return "%s-%d: %s".formatted(problem.topic(), problem.partition(), problem.message());
  }
}
