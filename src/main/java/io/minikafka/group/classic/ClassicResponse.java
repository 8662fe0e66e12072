package io.minikafka.group.classic;

import io.minikafka.codec.Bytes;
import java.util.List;

/** The response to a {@link ClassicRequest}. Immutable. */
public sealed interface ClassicResponse {
  /** The outcome of a heartbeat, or the failure of any request as a whole. */
  record Status(ClassicError error) implements ClassicResponse {}

  /** One outcome for each member or partition, in request order. */
  record Statuses(List<ClassicError> errors) implements ClassicResponse {}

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
