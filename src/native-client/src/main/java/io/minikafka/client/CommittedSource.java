package io.minikafka.client;

import io.minikafka.TopicPartition;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Looks up a group's committed offsets without blocking. */
interface CommittedSource {
  /** Returns the group id, for error messages. */
  String group();

  /** Fetches the committed offsets, omitting partitions without a commit. */
  CompletableFuture<Map<TopicPartition, CommittedOffset>> committed(
      Collection<AssignedPartition> partitions);

  /**
   * Returns where partitions without a commit start; empty unless the policy is {@link
   * ResetPolicy#LATEST}.
   */
  Optional<LatestStart> latestStart();
}
