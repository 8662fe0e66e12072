package io.minikafka.broker.schedule;

import static io.minikafka.codec.Field.field;

import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.Messages;
import java.util.List;
import java.util.stream.Stream;

/**
 * Which jobs of a schedule are finished: delivered, replaced or cancelled. Immutable.
 *
 * <p>A tombstone for each delivered job would not do, because it could overtake a producer's new
 * job with the same key, and delete it. Instead, one mark covers many jobs. The mark (offset 90,
 * before 12:00) says that every job below offset 90 that was due before 12:00 is finished. A job at
 * offset 95 that is due at 11:00 still waits.
 *
 * <p>A new mark replaces those that it covers, so normally there is one. There are more after the
 * clock was set back, or while a backlog of jobs with past times is delivered.
 */
public final class Marks {
  public static final Marks NONE = new Marks(List.of());

  private static final Codec<Mark> MARK =
      Messages.of(
          (end, dueMs, offset) -> new Mark(end, new Position(dueMs, offset)),
          field("end", Codecs.I64, Mark::end),
          field("dueMs", Codecs.I64, mark -> mark.before().dueMs()),
          field("offset", Codecs.I64, mark -> mark.before().offset()));

  static final Codec<Marks> CODEC =
      Messages.of(Marks::new, field("marks", Codecs.list(MARK), all -> all.marks));

  private final List<Mark> marks;

  private record Mark(long end, Position before) {
    boolean covers(Mark other) {
      return end >= other.end && !before.isBefore(other.before);
    }
  }

  private Marks(List<Mark> marks) {
    this.marks = marks;
  }

  boolean isFinished(long offset, long dueMs) {
    for (Mark mark : marks) {
      if (offset < mark.end && new Position(dueMs, offset).isBefore(mark.before)) {
        return true;
      }
    }
    return false;
  }

  /** Adds the jobs that are both below the offset {@code end} and before the position. */
  Marks with(long end, Position before) {
    var added = new Mark(end, before);
    if (marks.stream().anyMatch(mark -> mark.covers(added))) {
      return this;
    }
    return new Marks(
        Stream.concat(marks.stream().filter(mark -> !added.covers(mark)), Stream.of(added))
            .toList());
  }

  /** Whether a mark covers offsets from this one on. */
  boolean exceeds(long end) {
    return marks.stream().anyMatch(mark -> mark.end > end);
  }

  Marks truncatedTo(long end) {
    return new Marks(
        marks.stream().map(mark -> new Mark(Math.min(mark.end, end), mark.before)).toList());
  }
}
