package io.minikafka.protocol;

import static io.minikafka.codec.Field.field;

import io.minikafka.TopicPartition;
import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.Messages;
import java.util.List;
import java.util.UUID;

/** API 8. Adds a member to a group, or changes its subscription. */
public final class JoinGroup {
  /**
   * @param member the member ID; empty to request a new one
   * @param sessionMs the session timeout, after which a silent member is removed; unsigned
   */
  public record RequestV0(String group, String member, int sessionMs, List<String> topics) {}

  /**
   * @param generation the low 32 bits of the group's generation
   * @param partitions the partitions that the member now owns
   */
  public record ResponseV0(String member, int generation, List<TopicPartition> partitions) {}

  /**
   * @param member the member ID, a UUID that the client generates
   * @param instance a static member's ID, which survives its restarts; empty for a dynamic member
   * @param sessionMs the session timeout, after which a silent member is removed; unsigned
   * @param rebalanceMs how long the member may take to release revoked partitions; unsigned
   * @param assignor the assignor's name; empty for the group's current one
   */
  public record Request(
      String group,
      String member,
      String instance,
      int sessionMs,
      int rebalanceMs,
      String assignor,
      List<String> topics) {}

  /**
   * @param assignment the number of this assignment, which the member repeats in heartbeats
   * @param pending whether more partitions will follow once other members release them
   * @param maxHeartbeatWaitMs the longest time that the broker holds this member's heartbeat while
   *     waiting for a new assignment
   * @param owned the complete assignment
   */
  public record Response(
      long generation,
      long assignment,
      boolean pending,
      int maxHeartbeatWaitMs,
      List<Granted> owned) {}

  /**
   * A partition that a member owns.
   *
   * @param grant the fencing token for commits, which changes whenever the partition is reassigned
   */
  public record Granted(UUID topic, int partition, long grant) {
    static final Codec<Granted> CODEC =
        Messages.of(
            Granted::new,
            field("topic", Codecs.ID, Granted::topic),
            field("partition", Codecs.U32, Granted::partition),
            field("grant", Codecs.U64, Granted::grant));
  }

  public static final Call<RequestV0, ResponseV0> V0 =
      new Call<>(
          Api.JOIN_GROUP,
          0,
          Messages.of(
              RequestV0::new,
              field("group", Codecs.STR, RequestV0::group),
              field("member", Codecs.STR, RequestV0::member),
              field("sessionMs", Codecs.U32, RequestV0::sessionMs),
              field("topics", Codecs.list(Codecs.STR), RequestV0::topics)),
          Messages.of(
              ResponseV0::new,
              field("member", Codecs.STR, ResponseV0::member),
              field("generation", Codecs.U32, ResponseV0::generation),
              field("partitions", Codecs.list(PartitionNames.NAME), ResponseV0::partitions)));

  public static final Call<Request, Response> V1 =
      new Call<>(
          Api.JOIN_GROUP,
          1,
          Messages.of(
              Request::new,
              field("group", Codecs.STR, Request::group),
              field("member", Codecs.STR, Request::member),
              field("instance", Codecs.STR, Request::instance),
              field("sessionMs", Codecs.U32, Request::sessionMs),
              field("rebalanceMs", Codecs.U32, Request::rebalanceMs),
              field("assignor", Codecs.STR, Request::assignor),
              field("topics", Codecs.list(Codecs.STR), Request::topics)),
          Messages.of(
              Response::new,
              field("generation", Codecs.U64, Response::generation),
              field("assignment", Codecs.U64, Response::assignment),
              field("pending", Codecs.BOOL, Response::pending),
              field("maxHeartbeatWaitMs", Codecs.U32, Response::maxHeartbeatWaitMs),
              field("owned", Codecs.list(Granted.CODEC), Response::owned)));

  private JoinGroup() {}
}
