package io.minikafka.topic;

import static io.minikafka.codec.Field.field;

import io.minikafka.codec.BufferSink;
import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.Messages;
import io.minikafka.directory.MetaStore;
import io.minikafka.result.Refusal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The stored state of the schedules that do not deliver.
 *
 * <p>The catalog has an empty target for each of them, which is how release 0.11.0 pauses a
 * schedule. This value, which that release ignores, adds the real target and the kind of pause:
 *
 * <pre>
 * list(id topic, str lastTarget, u8 hasTarget, u8 paused)
 * </pre>
 *
 * <p>The two values are not replaced together. A row counts only while the catalog's target is
 * empty, and it is written before the catalog. After a crash, the catalog alone therefore decides
 * whether jobs are delivered.
 */
public final class SchedulePauses {
  /** The key in the metadata store. */
  public static final String NAME = "schedule-pauses";

  static final SchedulePauses NONE = new SchedulePauses(List.of());

  private static final Codec<List<Row>> CODEC =
      Codecs.list(
          Messages.of(
              Row::new,
              field("topic", Codecs.ID, Row::topic),
              field("lastTarget", Codecs.STR, Row::lastTarget),
              field("hasTarget", Codecs.BOOL, Row::hasTarget),
              field("paused", Codecs.BOOL, Row::paused)));

  private final Map<UUID, Row> rows = new TreeMap<>();

  private record Row(UUID topic, String lastTarget, boolean hasTarget, boolean paused) {}

  /** Of two rows for one topic, the later one counts. */
  private SchedulePauses(List<Row> rows) {
    rows.forEach(row -> this.rows.put(row.topic, row));
  }

  /**
   * Pauses every schedule that delivers, in the data of a broker that is not running. It changes
   * the values {@link #NAME} and {@link CatalogFormat#NAME}, unless the result is empty. Blocks.
   *
   * @return the names of the schedules that it has paused
   */
  public static List<String> pauseAll(MetaStore meta) throws IOException {
    TopicCatalog catalog = TopicCatalog.open(meta);
    CatalogContent next = catalog.content();
    List<String> names = new ArrayList<>();
    for (TopicEntry entry : catalog.content().topics().values()) {
      if (entry.own().deliversJobs()) {
        next = next.with(entry.with(entry.own().withPaused(true)));
        names.add(entry.name());
      }
    }
    Optional<Refusal> error = names.isEmpty() ? Optional.empty() : catalog.replace(next);
    if (error.isPresent()) {
      throw new IOException("cannot pause the schedules: " + error.get().message());
    }
    return names;
  }

  /** What to do about a schedule that was paused because records were lost. */
  public static String resumeAdvice(String name) {
    return "check 'minikafka schedule jobs %s', register missing recurring jobs again, and then run 'minikafka schedule resume %s'"
        .formatted(name, name);
  }

  static SchedulePauses of(CatalogContent content) {
    List<Row> rows = new ArrayList<>();
    for (TopicEntry entry : content.topics().values()) {
      TopicSettings own = entry.own();
      if (own.isPaused() || (!own.deliversJobs() && own.lastScheduleTarget().isPresent())) {
        rows.add(
            new Row(
                entry.id(),
                own.lastScheduleTarget().orElse(""),
                own.scheduleTarget().isPresent(),
                own.isPaused()));
      }
    }
    return new SchedulePauses(rows);
  }

  /** Adds the rows of {@code newer}, which replace those of the same topics. */
  SchedulePauses with(SchedulePauses newer) {
    List<Row> all = new ArrayList<>(rows.values());
    all.addAll(newer.rows.values());
    return new SchedulePauses(all);
  }

  /** Completes the entries of a catalog that has just been decoded. */
  CatalogContent applyTo(CatalogContent stored) {
    CatalogContent content = stored;
    for (TopicEntry entry : stored.topics().values()) {
      Row row = rows.get(entry.id());
      TopicSettings own = entry.own();
      if (row != null && own.isSchedule() && !own.deliversJobs()) {
        own = own.withTarget(row.lastTarget).withPaused(row.paused);
        content = content.with(entry.with(row.hasTarget ? own : own.withTarget("")));
      }
    }
    return content;
  }

  static SchedulePauses decode(ByteBuffer value) {
    return new SchedulePauses(CODEC.readAll(value.slice().order(ByteOrder.LITTLE_ENDIAN)));
  }

  ByteBuffer encode() {
    return BufferSink.encode(CODEC, List.copyOf(rows.values()));
  }

  boolean hasSameRows(SchedulePauses other) {
    return rows.equals(other.rows);
  }
}
