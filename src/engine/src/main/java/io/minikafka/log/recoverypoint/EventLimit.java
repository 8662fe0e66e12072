package io.minikafka.log.recoverypoint;

import io.minikafka.limit.Holder;
import io.minikafka.limit.LimitUse;
import io.minikafka.limit.LimitWarnings;
import io.minikafka.limit.NameFamily;
import io.minikafka.limit.SharedLimit;
import io.minikafka.log.recoverypoint.store.HistoryEntry;
import io.minikafka.log.recoverypoint.store.HistoryEntry.Event;
import io.minikafka.log.recoverypoint.store.HistoryEntry.Kind;
import io.minikafka.log.recoverypoint.store.PointHistory;
import io.minikafka.log.recoverypoint.store.PointIndex;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Limits the history's events of each kind, and so the size of a head. A point that loses its last
 * event is thinned like any other, after which its deletion cannot be undone.
 *
 * <p>A test suite's temporary topics must not displace a real deletion. So the events of empty
 * topics go first, then those of the largest {@link NameFamily}, and each time the oldest.
 *
 * <p>A head does not say which topics were empty. After a restart they count as having records,
 * until the first {@link HistoryScan} has read their points.
 */
public final class EventLimit {
  private static final int MAX_EVENTS = 1000;

  private final LimitWarnings warnings;

  /** Only topics that an event in the history has deleted. */
  private final Set<UUID> emptyTopics = new HashSet<>();

  /** An event, and the position of its point in the history. */
  private record Listed(int point, Event event) {}

  EventLimit(LongSupplier nanoTime) {
    this.warnings = new LimitWarnings(nanoTime);
  }

  /** The kinds of event that are at their limit or near it. Any thread. */
  public static Stream<LimitUse> highUse(PointHistory history) {
    return byKind(history).stream()
        .flatMap(events ->
            LimitUse.ifHigh((double) events.size() / MAX_EVENTS, () -> holder(family(events))));
  }

  /** Notes which deleted topics were empty, from the index of the point before these events. */
  void noteEmptyTopics(List<Event> events, PointIndex before) {
    events.stream()
        .filter(event -> event.kind() == Kind.TOPIC_DELETED)
        .flatMap(event -> before.topic(event.topicId()).stream())
        .filter(topic -> topic.partitions().stream().allMatch(one -> one.start() == one.end()))
        .forEach(topic -> emptyTopics.add(topic.id()));
  }

  PointHistory apply(PointHistory history) {
    List<HistoryEntry> entries = new ArrayList<>(history.entries());
    for (List<Listed> events : byKind(history)) {
      for (Listed forgotten : excess(events)) {
        HistoryEntry entry = entries.get(forgotten.point);
        List<Event> left = new ArrayList<>(entry.events());
        left.remove(forgotten.event);
        entries.set(forgotten.point, entry.replaced(entry.replacedMs(), List.copyOf(left)));
      }
    }
    emptyTopics.retainAll(
        entries.stream()
            .flatMap(entry -> entry.events().stream())
            .map(Event::topicId)
            .collect(Collectors.toSet()));
    return history.withEntries(entries);
  }

  private List<Listed> excess(List<Listed> oldestFirst) {
    if (oldestFirst.size() <= MAX_EVENTS) {
      return List.of();
    }
    NameFamily family = family(oldestFirst);
    warnings.evicted(
        SharedLimit.HISTORY_EVENTS, "a deletion before its time", () -> holder(family));
    return oldestFirst.stream()
        .sorted(
            Comparator.comparing((Listed one) -> !emptyTopics.contains(one.event.topicId()))
                .thenComparing(one -> !(family.isDominant() && family.contains(one.event.topic()))))
        .limit(oldestFirst.size() - MAX_EVENTS)
        .toList();
  }

  private static Collection<List<Listed>> byKind(PointHistory history) {
    List<Listed> all = new ArrayList<>();
    for (int point = 0; point < history.entries().size(); point++) {
      for (Event event : history.entries().get(point).events()) {
        all.add(new Listed(point, event));
      }
    }
    return all.stream().collect(Collectors.groupingBy(one -> one.event.kind())).values();
  }

  private static NameFamily family(List<Listed> events) {
    return NameFamily.largest(events, one -> one.event.topic(), _ -> 1);
  }

  private static Holder holder(NameFamily family) {
    return family.asHolder(SharedLimit.HISTORY_EVENTS, "fixed at " + MAX_EVENTS + " of each kind");
  }
}
