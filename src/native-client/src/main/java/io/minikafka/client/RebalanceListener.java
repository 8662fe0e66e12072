package io.minikafka.client;

import io.minikafka.TopicPartition;
import java.util.Set;

/**
 * A listener for the partitions that a group member gains or loses. It runs only inside {@link
 * Consumer#poll}, {@link Consumer#unsubscribe} and {@link Consumer#close}, on the calling thread,
 * so never while that thread processes records. Rebalances are incremental: only changes are
 * reported, and the other partitions are read without a pause.
 *
 * <p>A callback may query positions, seek and commit. It must not poll, assign, subscribe,
 * unsubscribe or close. Its exceptions propagate to the caller, but the assignment still changes.
 */
public interface RebalanceListener {
  /** A listener that does nothing. */
  RebalanceListener NONE = new RebalanceListener() {};

  /**
   * Called after these partitions were assigned. Unless the application seeks, reading starts at
   * the committed offset, or follows the reset policy if there is none.
   */
  default void onAssigned(Set<TopicPartition> partitions) {}

  /**
   * Called before these partitions are released. Until it returns, this member still owns them and
   * may commit. The next owner starts at the committed offsets.
   */
  default void onRevoked(Set<TopicPartition> partitions) {}

  /**
   * Called when this member has already lost these partitions, and others may be reading them. This
   * happens if the member's session expired, the member was evicted, or the group's offsets were
   * reset externally. The member can no longer commit for these partitions, so the next owner reads
   * the uncommitted records again.
   */
  default void onLost(Set<TopicPartition> partitions) {}
}
