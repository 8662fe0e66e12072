package io.minikafka;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a partition by topic ID, as the disk format and native protocol versions 1 and later
 * do. A recreated topic has a new ID, so a request for the deleted topic cannot reach the new one.
 *
 * @param topicId the ID that the broker assigned at creation
 * @param partition the partition number, from 0
 */
public record PartitionId(UUID topicId, int partition) {
  /**
   * Behaves like a record's generated method. It is written out because linking the generated one
   * would slow startup.
   */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof PartitionId that
        && partition == that.partition
        && topicId.equals(that.topicId);
  }

  @Override
  public int hashCode() {
    return 31 * topicId.hashCode() + partition;
  }

  @Override
  public String toString() {
    return topicId + "/" + Integer.toUnsignedString(partition);
  }
}
