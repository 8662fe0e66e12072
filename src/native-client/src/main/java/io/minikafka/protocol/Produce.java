package io.minikafka.protocol;

import static io.minikafka.codec.Field.field;

import io.minikafka.codec.Bytes;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.Messages;
import java.util.List;
import java.util.UUID;

/**
 * The native protocol's API key 3. Appends one batch to one partition or, in version 3, many
 * batches.
 */
public final class Produce {
  /** The maximum number of batches in a version 3 request. */
  public static final int MAX_BATCHES = 1024;

  /**
   * @param count the number of records; unsigned
   * @param records the records, without a batch header, record headers, null keys or null values.
   *     The broker overwrites their offsets
   */
  public record RequestV0(String topic, int partition, int count, Bytes records) {}

  public record ResponseV0(long baseOffset) {}

  /**
   * @param epoch the expected log epoch, which rises at each broker startup and truncation; 0 skips
   *     the check
   * @param durability when to respond: 0 by the topic's flush policy, 1 after the write, 2 after
   *     the fsync
   * @param batch a batch header and its entries
   */
  public record Request(UUID topic, int partition, int epoch, int durability, Bytes batch) {}

  /**
   * A request that keeps pipelined batches in order. Suppose a producer sends a large batch and
   * then a small one, and the broker rejects the first as too large. The broker must reject the
   * small batch too, or it would be stored before the producer can split and resend the large
   * batch.
   *
   * @param precedingBytes the size of the largest earlier batch in flight to this partition,
   *     counting only batches that the producer would retry. If that size exceeds the topic's
   *     limit, this request also fails with MESSAGE_TOO_LARGE
   */
  public record RequestV2(int precedingBytes, Request request) {}

  /**
   * @param durable the offset below which all records are fsynced
   * @param appendTime the broker's time, in milliseconds
   * @param reached the durability achieved: 1 for written, 2 for fsynced
   * @param duplicate whether the batch was already stored at {@code baseOffset}
   */
  public record Response(
      long baseOffset,
      long durable,
      long logStart,
      long appendTime,
      int epoch,
      int reached,
      boolean duplicate) {}

  /** Batches for any partitions, handled like consecutive version 2 requests. */
  public record RequestV3(List<RequestV2> batches) {}

  /** One result for each batch, in request order. */
  public record ResponseV3(List<BatchResult> results) {}

  /**
   * The result for one batch. On failure, {@code error} is an {@link ErrorCode} and {@code
   * response} is all zeros. On success, {@code message} is empty.
   */
  public record BatchResult(int error, String message, Response response) {}

  public static final Call<RequestV0, ResponseV0> V0 =
      new Call<>(
          Api.PRODUCE,
          0,
          Messages.of(
              RequestV0::new,
              field("topic", Codecs.STR, RequestV0::topic),
              field("partition", Codecs.U32, RequestV0::partition),
              field("count", Codecs.U32, RequestV0::count),
              field("records", Codecs.BYTES, RequestV0::records)),
          Messages.of(ResponseV0::new, field("baseOffset", Codecs.U64, ResponseV0::baseOffset)));

  public static final Call<Request, Response> V1 =
      new Call<>(
          Api.PRODUCE,
          1,
          Messages.of(
              Request::new,
              field("topic", Codecs.ID, Request::topic),
              field("partition", Codecs.U32, Request::partition),
              field("epoch", Codecs.U32, Request::epoch),
              field("durability", Codecs.U8, Request::durability),
              field("batch", Codecs.BYTES, Request::batch)),
          Messages.of(
              Response::new,
              field("baseOffset", Codecs.U64, Response::baseOffset),
              field("durable", Codecs.U64, Response::durable),
              field("logStart", Codecs.U64, Response::logStart),
              field("appendTime", Codecs.I64, Response::appendTime),
              field("epoch", Codecs.U32, Response::epoch),
              field("reached", Codecs.U8, Response::reached),
              field("duplicate", Codecs.BOOL, Response::duplicate)));

  public static final Call<RequestV2, Response> V2 =
      new Call<>(
          Api.PRODUCE,
          2,
          Messages.of(
              (precedingBytes, topic, partition, epoch, durability, batch) ->
                  new RequestV2(
                      precedingBytes, new Request(topic, partition, epoch, durability, batch)),
              field("precedingBytes", Codecs.U32, RequestV2::precedingBytes),
              field("topic", Codecs.ID, v2 -> v2.request().topic()),
              field("partition", Codecs.U32, v2 -> v2.request().partition()),
              field("epoch", Codecs.U32, v2 -> v2.request().epoch()),
              field("durability", Codecs.U8, v2 -> v2.request().durability()),
              field("batch", Codecs.BYTES, v2 -> v2.request().batch())),
          V1.response());

  public static final Call<RequestV3, ResponseV3> V3 =
      new Call<>(
          Api.PRODUCE,
          3,
          Messages.of(
              RequestV3::new, field("batches", Codecs.list(V2.request()), RequestV3::batches)),
          Messages.of(
              ResponseV3::new,
              field(
                  "results",
                  Codecs.list(
                      Messages.of(
                          (error,
                              message,
                              baseOffset,
                              durable,
                              logStart,
                              appendTime,
                              epoch,
                              reached,
                              duplicate) ->
                              new BatchResult(
                                  error,
                                  message,
                                  new Response(
                                      baseOffset,
                                      durable,
                                      logStart,
                                      appendTime,
                                      epoch,
                                      reached,
                                      duplicate)),
                          field("error", Codecs.U16, BatchResult::error),
                          field("message", Codecs.STR, BatchResult::message),
                          field("baseOffset", Codecs.U64, r -> r.response().baseOffset()),
                          field("durable", Codecs.U64, r -> r.response().durable()),
                          field("logStart", Codecs.U64, r -> r.response().logStart()),
                          field("appendTime", Codecs.I64, r -> r.response().appendTime()),
                          field("epoch", Codecs.U32, r -> r.response().epoch()),
                          field("reached", Codecs.U8, r -> r.response().reached()),
                          field("duplicate", Codecs.BOOL, r -> r.response().duplicate()))),
                  ResponseV3::results)));

  private Produce() {}
}
