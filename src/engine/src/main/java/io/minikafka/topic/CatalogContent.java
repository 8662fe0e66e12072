package io.minikafka.topic;

import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * The immutable content of the {@link TopicCatalog}.
 *
 * @param topics the topics by name
 * @param deleting the IDs of deleted topics whose files may remain, and of topics being restored
 */
record CatalogContent(
    Map<String, TopicEntry> topics, Set<UUID> deleting, DynamicDefaults defaults) {
  static final CatalogContent EMPTY = new CatalogContent(Map.of(), Set.of(), DynamicDefaults.NONE);

  CatalogContent {
    // A sorted map is copied in linear time.
    topics = Collections.unmodifiableSortedMap(new TreeMap<>(topics));
    deleting = Collections.unmodifiableSet(new TreeSet<>(deleting));
  }

  /** A mutable copy, so that many changes cost one copy of the catalog. */
  record Editor(Map<String, TopicEntry> topics, Set<UUID> deleting) {
    /** Adds the topic, or replaces the one with the same name. */
    void put(TopicEntry entry) {
      topics.put(entry.name(), entry);
    }

    /** The topic's ID stays listed until its files are deleted. */
    void delete(TopicEntry entry) {
      topics.remove(entry.name());
      deleting.add(entry.id());
    }

    /** Lists the ID of a topic being restored, so that a restart removes an unfinished restore. */
    void reserve(UUID id) {
      deleting.add(id);
    }

    void forget(UUID id) {
      deleting.remove(id);
    }
  }

  CatalogContent with(TopicEntry entry) {
    return edited(editor -> editor.put(entry));
  }

  CatalogContent edited(Consumer<Editor> changes) {
    var editor = new Editor(new TreeMap<>(topics), new TreeSet<>(deleting));
    changes.accept(editor);
    return new CatalogContent(editor.topics, editor.deleting, defaults);
  }

  /** Returns every topic ID that may have files. */
  Set<UUID> ids() {
    Set<UUID> ids = new LinkedHashSet<>(deleting);
    topics.values().forEach(entry -> ids.add(entry.id()));
    return ids;
  }

  CatalogContent withDefaults(DynamicDefaults changed) {
    return new CatalogContent(topics, deleting, changed);
  }
}
