package io.minikafka.topic;

import io.minikafka.Names;
import java.util.UUID;

/**
 * A topic's entry in the catalog.
 *
 * @param name unique among existing topics
 * @param id the topic ID. IDs are never reused, with one exception: after a restored topic is
 *     deleted, a later restore may get its ID.
 * @param partitions the count, from 1 to {@link Names#MAX_PARTITIONS}
 * @param own the topic's overrides of the broker's defaults
 */
public record TopicEntry(String name, UUID id, int partitions, TopicSettings own) {
  /**
   * Returns whether the topic belongs to the broker. Clients cannot write to, alter or delete such
   * a topic.
   */
  public boolean isInternal() {
    return Names.isInternal(name);
  }

  TopicEntry with(TopicSettings changed) {
    return new TopicEntry(name, id, partitions, changed);
  }

  /** The overrides for restoring this topic under a name. Under another name, it is a copy. */
  public TopicSettings ownAs(String restoredName) {
    return restoredName.equals(name) ? own : ScheduleLink.removeFrom(own.forCopy());
  }
}
