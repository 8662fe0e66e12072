package io.minikafka.protocol;

import static io.minikafka.codec.Field.field;

import io.minikafka.PartitionId;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.Messages;
import java.util.List;

/**
 * API 9. Keeps a member's session alive. Version 1 also reports the member's partitions, returns
 * its assignment, and can wait for that assignment to change.
 */
public final class Heartbeat {
  /**
   * @param generation the generation from the member's last JoinGroup response
   */
  public record RequestV0(String group, String member, int generation) {}

  public record ResponseV0() {}

  /**
   * @param assignment the number of the last assignment that the member applied
   * @param maxWaitMs how long to wait for a new assignment; unsigned
   * @param owned the member's current partitions; omitting a partition releases it
   */
  public record Request(
      String group, String member, long assignment, int maxWaitMs, List<PartitionId> owned) {}

  /**
   * @param assignment the number of this assignment
   * @param pending whether more partitions will follow once other members release them
   * @param owned the complete assignment; the member must release all other partitions
   */
  public record Response(
      long generation, long assignment, boolean pending, List<JoinGroup.Granted> owned) {}

  public static final Call<RequestV0, ResponseV0> V0 =
      new Call<>(
          Api.HEARTBEAT,
          0,
          Messages.of(
              RequestV0::new,
              field("group", Codecs.STR, RequestV0::group),
              field("member", Codecs.STR, RequestV0::member),
              field("generation", Codecs.U32, RequestV0::generation)),
          Codecs.empty(new ResponseV0()));

  public static final Call<Request, Response> V1 =
      new Call<>(
          Api.HEARTBEAT,
          1,
          Messages.of(
              Request::new,
              field("group", Codecs.STR, Request::group),
              field("member", Codecs.STR, Request::member),
              field("assignment", Codecs.U64, Request::assignment),
              field("maxWaitMs", Codecs.U32, Request::maxWaitMs),
              field("owned", Codecs.list(PartitionNames.ID), Request::owned)),
          Messages.of(
              Response::new,
              field("generation", Codecs.U64, Response::generation),
              field("assignment", Codecs.U64, Response::assignment),
              field("pending", Codecs.BOOL, Response::pending),
              field("owned", Codecs.list(JoinGroup.Granted.CODEC), Response::owned)));

  private Heartbeat() {}
}
