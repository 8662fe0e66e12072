package io.minikafka.topic;

import static io.minikafka.codec.Field.field;

import io.minikafka.Names;
import io.minikafka.codec.BufferSink;
import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.Field;
import io.minikafka.codec.MalformedException;
import io.minikafka.codec.Messages;
import io.minikafka.directory.StoredFormat;
import io.minikafka.record.Crc32c;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Encodes and decodes the topic catalog. Integers are little-endian.
 *
 * <pre>
 *  0  u32 magic     "MKT1"
 *  4  u16 version   the format version that its settings need
 *  6  u16 flags     0
 *  8  u32 crc32c    of all that follows
 * 12  list(str name, id, u32 partitions, list(str key, str value))   topics
 *     list(id)                                                      deleting
 *     list(str key, str value), twice       from version 2: cluster and node defaults
 * </pre>
 *
 * <p>{@code deleting} lists the topics whose files must still be removed. Thread-safe.
 */
public final class CatalogFormat {
  /** The catalog's key in the metadata store. */
  public static final String NAME = TopicCatalog.VALUE;

  public static final int VERSION_AT = 4;

  static final int MAGIC = 'M' | 'K' << 8 | 'T' << 16 | '1' << 24;
  static final int VERSION = StoredFormat.CATALOG.latest();
  private static final int HEADER_BYTES = 12;

  private record Setting(String key, String value) {}

  private record Row(String name, UUID id, int partitions, List<Setting> settings) {}

  private record Rows(
      List<Row> topics, List<UUID> deleting, List<Setting> cluster, List<Setting> node) {}

  private static final Codec<List<Setting>> SETTINGS =
      Codecs.list(
          Messages.of(
              Setting::new,
              field("key", Codecs.STR, Setting::key),
              field("value", Codecs.STR, Setting::value)));

  private static final Codec<Row> ROW =
      Messages.of(
          Row::new,
          field("name", Codecs.STR, Row::name),
          field("id", Codecs.ID, Row::id),
          field("partitions", Codecs.U32, Row::partitions),
          field("settings", SETTINGS, Row::settings));

  private static final Field<Rows, List<Row>> TOPICS =
      field("topics", Codecs.list(ROW), Rows::topics);
  private static final Field<Rows, List<UUID>> DELETING =
      field("deleting", Codecs.list(Codecs.ID), Rows::deleting);

  private static final Codec<Rows> V1 =
      Messages.of(
          (topics, deleting) -> new Rows(topics, deleting, List.of(), List.of()), TOPICS, DELETING);
  private static final Codec<Rows> V2 =
      Messages.of(
          Rows::new,
          TOPICS,
          DELETING,
          field("cluster", SETTINGS, Rows::cluster),
          field("node", SETTINGS, Rows::node));

  private CatalogFormat() {}

  static ByteBuffer encode(CatalogContent content) {
    Rows rows =
        new Rows(
            content.topics().values().stream().map(CatalogFormat::row).toList(),
            List.copyOf(content.deleting()),
            stored(content.defaults().cluster()),
            stored(content.defaults().node()));
    ByteBuffer body = BufferSink.encode(V2, rows);
    return ByteBuffer.allocate(HEADER_BYTES + body.remaining())
        .order(ByteOrder.LITTLE_ENDIAN)
        .putInt(MAGIC)
        .putShort((short) version(content))
        .putShort((short) 0)
        .putInt(Crc32c.of(body, body.position(), body.remaining()))
        .put(body)
        .flip();
  }

  /**
   * Returns the lowest version that can hold the content. Removing a newer setting therefore lowers
   * the version, and lets older builds start again.
   */
  static int version(CatalogContent content) {
    DynamicDefaults defaults = content.defaults();
    return Stream.concat(
            content.topics().values().stream().map(TopicEntry::own),
            Stream.of(defaults.cluster(), defaults.node()))
        .mapToInt(TopicSettings::formatVersion)
        .max()
        .orElseThrow();
  }

  /**
   * @throws MalformedException if the catalog is corrupt or unsupported
   */
  static CatalogContent decode(ByteBuffer bytes) {
    ByteBuffer in = bytes.slice().order(ByteOrder.LITTLE_ENDIAN);
    if (in.remaining() < HEADER_BYTES) {
      throw new MalformedException("it is only %d bytes long".formatted(in.remaining()));
    }
    if (in.getInt() != MAGIC) {
      throw new MalformedException("it does not begin with 'MKT1'");
    }
    int version = in.getShort() & 0xffff;
    if (version < 1 || version > VERSION) {
      throw new MalformedException(
          "it has version %d, but this build supports only versions 1 to %d"
              .formatted(version, VERSION));
    }
    int flags = in.getShort() & 0xffff;
    if (flags != 0) {
      throw new MalformedException("it has unknown flags " + flags);
    }
    if (in.getInt() != Crc32c.of(in, in.position(), in.remaining())) {
      throw new MalformedException("its checksum is wrong");
    }
    return content((version == 1 ? V1 : V2).readAll(in));
  }

  private static Row row(TopicEntry entry) {
    // SchedulePauses has the target of a paused schedule.
    TopicSettings own = entry.own().isPaused() ? entry.own().withTarget("") : entry.own();
    return new Row(entry.name(), entry.id(), entry.partitions(), stored(own));
  }

  private static List<Setting> stored(TopicSettings settings) {
    // This avoids a stream, because it runs for every topic at every change.
    List<Setting> stored = new ArrayList<>(settings.own().size());
    settings.own().forEach((key, value) -> stored.add(new Setting(key.key(), value)));
    return stored;
  }

  /**
   * Validates the rows. The checksum matched, so an invalid row was written by a different build
   * and is not corruption.
   */
  private static CatalogContent content(Rows rows) {
    Map<String, TopicEntry> topics = new TreeMap<>();
    Set<UUID> ids = new HashSet<>(rows.deleting);
    for (Row row : rows.topics) {
      if (!Names.isInternal(row.name)) {
        Names.topicNameError(row.name).ifPresent(CatalogFormat::refuse);
      }
      Names.partitionCountError(row.partitions).ifPresent(CatalogFormat::refuse);
      if (!ids.add(row.id)) {
        refuse("duplicate topic id %s".formatted(row.id));
      }
      TopicEntry entry =
          new TopicEntry(
              row.name, row.id, row.partitions, settings("topic '" + row.name + "'", row.settings));
      if (topics.put(row.name, entry) != null) {
        refuse("duplicate topic '%s'".formatted(row.name));
      }
    }
    return new CatalogContent(
        topics,
        Set.copyOf(rows.deleting),
        new DynamicDefaults(
            settings("cluster defaults", rows.cluster), settings("node defaults", rows.node)));
  }

  private static TopicSettings settings(String owner, List<Setting> stored) {
    List<SettingChange> changes =
        stored.stream().map(setting -> SettingChange.set(setting.key, setting.value)).toList();
    return switch (TopicSettings.NONE.with(changes)) {
      case Result.Done<TopicSettings>(TopicSettings settings) -> settings;
      case Result.Refused<TopicSettings>(Refusal error) ->
          throw new MalformedException(owner + ": " + error.message());
    };
  }

  private static void refuse(String message) {
    throw new MalformedException(message);
  }
}
