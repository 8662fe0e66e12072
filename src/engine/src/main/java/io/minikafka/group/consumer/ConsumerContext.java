package io.minikafka.group.consumer;

import io.minikafka.group.TopicsView;
import io.minikafka.group.config.GroupConfig;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** What a membership needs from the coordinator while it handles one event. */
interface ConsumerContext {
  long nowMs();

  GroupConfig config();

  TopicsView topics();

  /** A value that no earlier call returned, even before a restart. */
  UUID uniqueId();

  /** The sorted names of the topics that can be assigned. */
  List<String> topicNames();

  /** Describes the limit that this change of a member would exceed, if any. */
  Optional<String> checkLimits(@Nullable ConsumerMember before, ConsumerMember after);

  /** Writes the member's record and applies it to the membership. */
  void save(ConsumerMember member);

  /** Writes the member's tombstone and applies it to the membership. */
  void delete(String member);

  /** Requests a new group epoch and target assignment. */
  void requestRebalance(String reason);

  /** Runs the requested rebalance, if any, and returns the group epoch. */
  int rebalance();
}
