package io.minikafka.log.recoverypoint.store;

import static io.minikafka.codec.Field.field;

import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.MalformedException;
import io.minikafka.codec.Messages;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * One recovery point in a {@link PointHistory}.
 *
 * @param point the ID of its {@link RecoveryPoint}
 * @param index the ID of its {@link PointIndex}, or {@link #NO_INDEX}
 * @param timeMs the wall-clock time of its snapshot
 * @param storedMs when it became the latest point, on the history's clock
 * @param replacedMs when it ceased to be that; meaningless for the latest point
 * @param problems how many offline, corrupt or missing ranges the point lists
 * @param lacksObjects whether the last check found that the bucket has lost some of its objects
 * @param events what happened between this point and the next
 */
public record HistoryEntry(
    UUID point,
    UUID index,
    long timeMs,
    long storedMs,
    long replacedMs,
    int problems,
    boolean lacksObjects,
    List<Event> events) {
  /** For a point of release 0.4.0 or of a restore, whose index is derived from its files. */
  public static final UUID NO_INDEX = new UUID(0, 0);

  private static final Codec<Event> EVENT =
      Messages.of(
          (kind, topic, name) -> new Event(Kind.of(kind), topic, name),
          field("kind", Codecs.STR, (Event event) -> event.kind().name()),
          field("topicId", Codecs.ID, Event::topicId),
          field("topic", Codecs.STR, Event::topic));

  static final Codec<HistoryEntry> CODEC =
      Messages.of(
          HistoryEntry::new,
          field("point", Codecs.ID, HistoryEntry::point),
          field("index", Codecs.ID, HistoryEntry::index),
          field("timeMs", Codecs.I64, HistoryEntry::timeMs),
          field("storedMs", Codecs.U64, HistoryEntry::storedMs),
          field("replacedMs", Codecs.U64, HistoryEntry::replacedMs),
          field("problems", Codecs.U32, HistoryEntry::problems),
          field("lacksObjects", Codecs.BOOL, HistoryEntry::lacksObjects),
          field("events", Codecs.list(EVENT), HistoryEntry::events));

  /** The names are stored. */
  public enum Kind {
    TOPIC_DELETED,
    RETENTION_LOWERED,
    RECORDS_DELETED,
    RESTART,
    /** Across a restart, a long stop looks the same. */
    CLOCK_JUMP,
    /** The next point has a problem in a partition that was sound. */
    DATA_LOST,
    /** A restore or a claim gave the prefix other data. */
    REPLACED;

    private static Kind of(String name) {
      return Stream.of(values())
          .filter(kind -> kind.name().equals(name))
          .findFirst()
          .orElseThrow(() -> new MalformedException("unknown event " + name));
    }
  }

  /**
   * Something that a user may want to undo.
   *
   * @param topic empty if the event concerns all topics, or too many to list
   */
  public record Event(Kind kind, UUID topicId, String topic) {
    public static Event of(Kind kind) {
      return new Event(kind, new UUID(0, 0), "");
    }
  }

  /** Whether a restore returns everything that the point lists, as far as is known. */
  public boolean isSound() {
    return problems == 0 && !lacksObjects;
  }

  public boolean precedes(Kind kind) {
    return events.stream().anyMatch(event -> event.kind == kind);
  }

  /** Whether the point keeps a topic's records beyond their retention. */
  public boolean keepsAllOf(UUID topicId) {
    return events.stream()
        .anyMatch(event ->
            event.kind != Kind.RESTART && (event.topic.isEmpty() || event.topicId.equals(topicId)));
  }

  /** The IDs of its list of files and its index. */
  public List<UUID> objects() {
    return index.equals(NO_INDEX) ? List.of(point) : List.of(point, index);
  }

  public HistoryEntry replaced(long clockMs, List<Event> since) {
    return new HistoryEntry(point, index, timeMs, storedMs, clockMs, problems, lacksObjects, since);
  }

  public HistoryEntry withIndex(UUID id, int problemCount) {
    return new HistoryEntry(
        point, id, timeMs, storedMs, replacedMs, problemCount, lacksObjects, events);
  }

  public HistoryEntry lackingObjects(boolean lacking) {
    return new HistoryEntry(point, index, timeMs, storedMs, replacedMs, problems, lacking, events);
  }
}
