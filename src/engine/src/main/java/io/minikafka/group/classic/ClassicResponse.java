package io.minikafka.group.classic;

import io.minikafka.codec.Bytes;
import io.minikafka.group.result.GroupResult;
import java.util.List;

/** The response to a successful JoinGroup or SyncGroup. Immutable. */
public sealed interface ClassicResponse extends GroupResult.ProtocolResult {

  /** The client must join again with this id. */
  record MemberIdRequired(String member) implements ClassicResponse {}

  /** A completed join. Only the leader receives the members. */
  record Joined(
      String member,
      int generation,
      String protocolType,
      String protocol,
      String leader,
      boolean skipAssignment,
      List<MemberMetadata> members)
      implements ClassicResponse {}

  record Synced(String protocolType, String protocol, Bytes assignment)
      implements ClassicResponse {}
}
