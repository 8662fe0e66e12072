package io.minikafka;

/**
 * Identifies a partition by topic name, as applications and version 0 of the native protocol do.
 * Instances sort by topic, then by signed partition number.
 *
 * @param topic the topic's name, which is not validated here; see {@link Names}
 * @param partition the partition number, from 0; wire values above 2³¹−1 appear negative and match
 *     no partition
 */
public record TopicPartition(String topic, int partition) implements Comparable<TopicPartition> {
  @Override
  public int compareTo(TopicPartition other) {
    int byTopic = topic.compareTo(other.topic);
    return byTopic != 0 ? byTopic : Integer.compare(partition, other.partition);
  }

  @Override
  public String toString() {
    return topic + "-" + Integer.toUnsignedString(partition);
  }
}
