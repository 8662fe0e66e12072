package io.minikafka.group.nativeprotocol;

import io.minikafka.PartitionId;
import io.minikafka.TopicPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The last join response to a version 0 member. Its heartbeats do not list its partitions, so
 * nothing new is granted until this response is confirmed. If it may be lost, the member must
 * rejoin.
 */
final class SentAssignment {
  /** The group's generation at the time. */
  final long generation;

  /** The connection on which it was sent. */
  final long connection;

  /** The grant of each partition. */
  final Map<PartitionId, Long> grants = new HashMap<>();

  /** The partitions by name. Version 0 cannot see that a recreated topic has a new id. */
  final Map<TopicPartition, PartitionId> names = new HashMap<>();

  /** A later request carried this generation. */
  boolean confirmed;

  /** It was confirmed on its own connection, so closing that connection cannot lose it. */
  boolean arrived;

  SentAssignment(long generation, long connection, List<AssignedPartition> partitions) {
    this.generation = generation;
    this.connection = connection;
    for (AssignedPartition granted : partitions) {
      grants.put(granted.partition(), granted.grant());
      names.put(
          new TopicPartition(granted.topic(), granted.partition().partition()),
          granted.partition());
    }
  }

  void confirm(long onConnection) {
    confirmed = true;
    arrived |= onConnection == connection;
  }
}
