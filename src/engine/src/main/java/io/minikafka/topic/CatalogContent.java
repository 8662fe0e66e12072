package io.minikafka.topic;

import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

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

  /** Returns a copy that adds the topic, or replaces the one with the same name. */
  CatalogContent with(TopicEntry entry) {
    Map<String, TopicEntry> changed = new TreeMap<>(topics);
    changed.put(entry.name(), entry);
    return new CatalogContent(changed, deleting, defaults);
  }

  /** Returns a copy without the topic. Its ID stays listed until its files are deleted. */
  CatalogContent deleting(TopicEntry entry) {
    Map<String, TopicEntry> changed = new TreeMap<>(topics);
    changed.remove(entry.name());
    Set<UUID> gone = new LinkedHashSet<>(deleting);
    gone.add(entry.id());
    return new CatalogContent(changed, gone, defaults);
  }

  /**
   * Returns a copy that reserves an ID for a topic being restored. The ID is listed in {@code
   * deleting}, so that a restart removes the files of an unfinished restore.
   */
  CatalogContent reserving(UUID id) {
    Set<UUID> more = new LinkedHashSet<>(deleting);
    more.add(id);
    return new CatalogContent(topics, more, defaults);
  }

  CatalogContent forgetting(Collection<UUID> ids) {
    Set<UUID> left = new LinkedHashSet<>(deleting);
    left.removeAll(ids);
    return new CatalogContent(topics, left, defaults);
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
