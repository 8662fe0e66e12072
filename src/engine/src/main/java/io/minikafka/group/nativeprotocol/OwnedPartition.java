package io.minikafka.group.nativeprotocol;

import io.minikafka.PartitionId;
import java.util.OptionalLong;

/** A partition that a member owns. */
final class OwnedPartition {
  final PartitionId partition;

  /**
   * The generation of the grant; {@link NativeMemberRecord.Owned#VOID} when nothing can be
   * committed.
   */
  long grant;

  /** The number of the assignment that revoked the partition. */
  long revokedIn = Long.MAX_VALUE;

  /** The deadline for its release; {@link Long#MAX_VALUE} unless it was revoked. */
  long releaseByMs = Long.MAX_VALUE;

  OwnedPartition(PartitionId partition, long grant) {
    this.partition = partition;
    this.grant = grant;
  }

  /** A revocation lasts until the release, even if the target assignment changes back. */
  boolean isRevoked() {
    return releaseByMs != Long.MAX_VALUE;
  }

  boolean isVoid() {
    return grant == NativeMemberRecord.Owned.VOID;
  }

  OptionalLong timeToRelease(long nowMs) {
    return isRevoked() ? OptionalLong.of(Math.max(0, releaseByMs - nowMs)) : OptionalLong.empty();
  }
}
