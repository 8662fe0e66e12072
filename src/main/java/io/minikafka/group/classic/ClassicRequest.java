package io.minikafka.group.classic;

import io.minikafka.PartitionId;
import io.minikafka.codec.Bytes;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A request from a Kafka client to one group. Immutable. */
public sealed interface ClassicRequest {
  /** The member that a request names. Either id is empty if the client sent none. */
  record Identity(String member, String instance) {}

  /**
   * JoinGroup.
   *
   * @param member has an empty id on the first join, and no assignment
   * @param requiresKnownId the client understands MEMBER_ID_REQUIRED
   * @param canSkipAssignment the client can be a leader that does not compute an assignment
   */
  record Join(
      MemberMetadata member,
      String protocolType,
      boolean requiresKnownId,
      boolean canSkipAssignment)
      implements ClassicRequest {}

  /** SyncGroup. Older clients name no protocol, and only the leader sends assignments. */
  record Sync(
      Identity sender,
      int generation,
      Optional<String> protocolType,
      Optional<String> protocol,
      Map<String, Bytes> assignments)
      implements ClassicRequest {}

  record Heartbeat(Identity sender, int generation) implements ClassicRequest {}

  record Leave(List<Identity> members) implements ClassicRequest {}

  /** OffsetCommit. The generation is negative if the sender is not a member. */
  record Commit(Identity sender, int generation, List<Offset> offsets) implements ClassicRequest {}

  record Offset(PartitionId partition, long offset, int leaderEpoch, String metadata) {}

  record DeleteOffsets(List<PartitionId> partitions) implements ClassicRequest {}
}
