package io.minikafka.group.classic;

import io.minikafka.codec.Bytes;
import io.minikafka.group.EventContext;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.GroupRequest;
import io.minikafka.group.MemberIdentity;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** A membership request of the classic protocol. Immutable. */
public sealed interface ClassicRequest extends GroupRequest {
  @Override
  default void handle(EventContext context, long ticket, String group) {
    new ClassicRules(context, ticket, group).on(this);
  }

  @Override
  default GroupEvent.Effect effect() {
    return this instanceof Heartbeat ? GroupEvent.Effect.MAY_WRITE : GroupEvent.Effect.WRITE;
  }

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
      implements ClassicRequest {
    private static final int MAX_ID_PREFIX_CHARS = 255;

    public String newMemberId(UUID unique) {
      String prefix = member.instance().isEmpty() ? member.clientId() : member.instance();
      return (prefix.length() > MAX_ID_PREFIX_CHARS ? "member" : prefix) + "-" + unique;
    }
  }

  /** SyncGroup. Older clients name no protocol, and only the leader sends assignments. */
  record Sync(
      MemberIdentity sender,
      int generation,
      Optional<String> protocolType,
      Optional<String> protocol,
      Map<String, Bytes> assignments)
      implements ClassicRequest {}

  record Heartbeat(MemberIdentity sender, int generation) implements ClassicRequest {}

  record Leave(List<MemberIdentity> members) implements ClassicRequest {}
}
