package io.minikafka.topic;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/** An immutable snapshot of all topics, for lookups by name or ID. */
final class Registry {
  static final Registry EMPTY = of(List.of());

  private final Map<String, Topic> byName;
  private final Map<UUID, Topic> byId;

  /** All topics, sorted by name. */
  private final List<Topic> sorted;

  /** The same topics as a sorted map, which a new snapshot can copy without sorting again. */
  private final NavigableMap<String, Topic> inOrder;

  private final List<Topic> schedules;

  private Registry(NavigableMap<String, Topic> byName, Map<UUID, Topic> byId) {
    this.byName = Collections.unmodifiableMap(new HashMap<>(byName));
    this.byId = Collections.unmodifiableMap(byId);
    this.sorted = List.copyOf(byName.values());
    this.inOrder = byName;
    this.schedules = sorted.stream().filter(topic -> topic.entry().own().isSchedule()).toList();
  }

  static Registry of(Collection<Topic> topics) {
    TreeMap<String, Topic> byName = new TreeMap<>();
    Map<UUID, Topic> byId = new HashMap<>();
    for (Topic topic : topics) {
      byName.put(topic.name(), topic);
      byId.put(topic.id(), topic);
    }
    return new Registry(byName, byId);
  }

  /** Returns a copy that adds the topic, or replaces the one with the same ID. */
  Registry with(Topic topic) {
    TreeMap<String, Topic> names = new TreeMap<>(inOrder);
    names.put(topic.name(), topic);
    Map<UUID, Topic> ids = new HashMap<>(byId);
    ids.put(topic.id(), topic);
    return new Registry(names, ids);
  }

  Registry without(Topic topic, Set<UUID> others) {
    TreeMap<String, Topic> names = new TreeMap<>(inOrder);
    Map<UUID, Topic> ids = new HashMap<>(byId);
    Stream.concat(Stream.of(topic.id()), others.stream())
        .map(ids::remove)
        .filter(Objects::nonNull)
        .forEach(removed -> names.remove(removed.name()));
    return new Registry(names, ids);
  }

  Optional<Topic> topic(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  Optional<Topic> topic(UUID id) {
    return Optional.ofNullable(byId.get(id));
  }

  List<Topic> topics() {
    return sorted;
  }

  List<Topic> schedules() {
    return schedules;
  }

  long partitions() {
    return sorted.stream().mapToLong(topic -> topic.partitions().size()).sum();
  }
}
