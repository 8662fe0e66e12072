package io.minikafka.log.recoverypoint.store;

import static io.minikafka.codec.Field.field;

import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.Messages;
import io.minikafka.log.recoverypoint.store.HistoryEntry.Event;
import io.minikafka.log.recoverypoint.store.HistoryEntry.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The recovery points that a prefix keeps. The list is part of each {@link Head}, so it changes
 * atomically, and a late request cannot bring back a point whose objects were deleted.
 *
 * <p>When records pass their retention, the owner gives a point a new index with higher log starts.
 *
 * @param clockMs how long owners have run. All ages use this clock, so neither a wrong wall clock
 *     nor a long stop expires a point.
 * @param entries in the order of their writing; the last one is the latest point
 */
public record PointHistory(long clockMs, List<HistoryEntry> entries) {
  public static final PointHistory EMPTY = new PointHistory(0, List.of());

  static final Codec<PointHistory> CODEC =
      Messages.of(
          PointHistory::new,
          field("clockMs", Codecs.U64, PointHistory::clockMs),
          field("entries", Codecs.list(HistoryEntry.CODEC), PointHistory::entries));

  /** Only this point, which is what a head of release 0.4.0 names. */
  public static PointHistory of(UUID point, long timeMs) {
    return EMPTY.append(point, HistoryEntry.NO_INDEX, timeMs, 0, List.of());
  }

  public HistoryEntry latest() {
    return entries.getLast();
  }

  /** The point with the highest time that is not after this one. */
  public Optional<HistoryEntry> at(long timeMs) {
    return entries.stream()
        .filter(entry -> entry.timeMs() <= timeMs)
        .reduce((best, next) -> next.timeMs() >= best.timeMs() ? next : best);
  }

  public Optional<HistoryEntry> newestSound() {
    return entries.reversed().stream().filter(HistoryEntry::isSound).findFirst();
  }

  /** The history once a restore has made this point the latest. */
  public PointHistory restoring(UUID point, long timeMs, int problems) {
    return latest().point().equals(point)
        ? this
        : append(point, HistoryEntry.NO_INDEX, timeMs, problems, List.of(Event.of(Kind.REPLACED)));
  }

  /**
   * @param events what happened since the previous point
   */
  public PointHistory append(
      UUID point, UUID index, long timeMs, int problems, List<Event> events) {
    List<HistoryEntry> all = new ArrayList<>(entries);
    if (!all.isEmpty()) {
      all.add(all.removeLast().replaced(clockMs, events));
    }
    all.add(new HistoryEntry(point, index, timeMs, clockMs, clockMs, problems, false, List.of()));
    return withEntries(all);
  }

  public PointHistory replacing(HistoryEntry old, HistoryEntry changed) {
    return withEntries(entries.stream().map(entry -> entry.equals(old) ? changed : entry).toList());
  }

  public PointHistory withEntries(List<HistoryEntry> changed) {
    return new PointHistory(clockMs, List.copyOf(changed));
  }

  public PointHistory after(long elapsedMs) {
    return new PointHistory(clockMs + elapsedMs, entries);
  }
}
