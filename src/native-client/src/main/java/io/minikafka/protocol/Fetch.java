package io.minikafka.protocol;

import static io.minikafka.codec.Field.field;

import io.minikafka.PartitionId;
import io.minikafka.codec.Blob;
import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.Messages;
import java.util.List;
import java.util.UUID;

/** API 4. Reads from several partitions, and long-polls if too little data is available. */
public final class Fetch {
  /**
   * @param maxWaitMs how long to wait for a record; unsigned
   */
  public record RequestV0(int maxWaitMs, List<PartitionV0> partitions) {}

  public record PartitionV0(String topic, int partition, long offset, int maxBytes) {}

  public record ResponseV0(List<AnswerV0> answers) {}

  /**
   * @param error an {@link ErrorCode}
   * @param logEnd the high watermark
   * @param records the records, without batch headers, record headers, null keys or null values
   */
  public record AnswerV0(
      String topic, int partition, int error, long logEnd, long logStart, Blob records) {}

  /**
   * @param minBytes the number of bytes to wait for; 0 responds immediately
   * @param maxBytes the size limit for all entries together
   * @param kinds the kinds of log entry that the client reads, as a mask with bit n set for kind n.
   *     Bits 0 (batch headers) and 1 (records with headers or a null value) are required. If bit 3
   *     is clear, the broker converts Kafka batches to native records. If bit 4 is clear, it omits
   *     gaps, the placeholders for removed offsets.
   */
  public record Request(
      int maxWaitMs, int minBytes, int maxBytes, int kinds, List<Partition> partitions) {}

  /**
   * @param lastEpoch the log epoch of the last batch read, or 0. The log epoch rises at each broker
   *     startup and truncation
   */
  public record Partition(UUID topic, int partition, long offset, int lastEpoch, int maxBytes) {}

  public record Response(List<Answer> answers) {}

  /**
   * The result for one partition. With the error DAMAGED_RANGE, {@code from} is the first corrupt
   * offset and {@code to} is the next valid offset. With LOG_TRUNCATED, {@code from} is a log epoch
   * and {@code to} is the offset where that epoch ends. Otherwise both are 0.
   */
  public record Answer(
      UUID topic,
      int partition,
      int error,
      long highWatermark,
      long logStart,
      int epoch,
      long from,
      long to,
      Blob entries) {}

  /**
   * A fetch in the connection's fetch session, where the broker remembers the partitions. The
   * request lists only new and changed partitions.
   *
   * @param sequence 0 starts a session; each later request adds 1
   */
  public record RequestV2(int sequence, Request request, List<PartitionId> forgotten) {}

  /**
   * A response in a fetch session. It lists the partitions with something to report.
   *
   * @param session false if the next request must start a new session, with sequence 0
   */
  public record ResponseV2(boolean session, List<Answer> answers) {}

  private static final Codec<List<Partition>> PARTITIONS =
      Codecs.list(
          Messages.of(
              Partition::new,
              field("topic", Codecs.ID, Partition::topic),
              field("partition", Codecs.U32, Partition::partition),
              field("offset", Codecs.U64, Partition::offset),
              field("lastEpoch", Codecs.U32, Partition::lastEpoch),
              field("maxBytes", Codecs.U32, Partition::maxBytes)));

  private static final Codec<List<Answer>> ANSWERS =
      Codecs.list(
          Messages.of(
              Answer::new,
              field("topic", Codecs.ID, Answer::topic),
              field("partition", Codecs.U32, Answer::partition),
              field("error", Codecs.U16, Answer::error),
              field("highWatermark", Codecs.U64, Answer::highWatermark),
              field("logStart", Codecs.U64, Answer::logStart),
              field("epoch", Codecs.U32, Answer::epoch),
              field("from", Codecs.U64, Answer::from),
              field("to", Codecs.U64, Answer::to),
              field("entries", Codecs.BLOB, Answer::entries)));

  public static final Call<RequestV0, ResponseV0> V0 =
      new Call<>(
          Api.FETCH,
          0,
          Messages.of(
              RequestV0::new,
              field("maxWaitMs", Codecs.U32, RequestV0::maxWaitMs),
              field(
                  "partitions",
                  Codecs.list(
                      Messages.of(
                          PartitionV0::new,
                          field("topic", Codecs.STR, PartitionV0::topic),
                          field("partition", Codecs.U32, PartitionV0::partition),
                          field("offset", Codecs.U64, PartitionV0::offset),
                          field("maxBytes", Codecs.U32, PartitionV0::maxBytes))),
                  RequestV0::partitions)),
          Messages.of(
              ResponseV0::new,
              field(
                  "answers",
                  Codecs.list(
                      Messages.of(
                          AnswerV0::new,
                          field("topic", Codecs.STR, AnswerV0::topic),
                          field("partition", Codecs.U32, AnswerV0::partition),
                          field("error", Codecs.U16, AnswerV0::error),
                          field("logEnd", Codecs.U64, AnswerV0::logEnd),
                          field("logStart", Codecs.U64, AnswerV0::logStart),
                          field("records", Codecs.BLOB, AnswerV0::records))),
                  ResponseV0::answers)));

  public static final Call<Request, Response> V1 =
      new Call<>(
          Api.FETCH,
          1,
          Messages.of(
              Request::new,
              field("maxWaitMs", Codecs.U32, Request::maxWaitMs),
              field("minBytes", Codecs.U32, Request::minBytes),
              field("maxBytes", Codecs.U32, Request::maxBytes),
              field("kinds", Codecs.U32, Request::kinds),
              field("partitions", PARTITIONS, Request::partitions)),
          Messages.of(Response::new, field("answers", ANSWERS, Response::answers)));

  public static final Call<RequestV2, ResponseV2> V2 =
      new Call<>(
          Api.FETCH,
          2,
          Messages.of(
              (sequence, maxWaitMs, minBytes, maxBytes, kinds, partitions, forgotten) ->
                  new RequestV2(
                      sequence,
                      new Request(maxWaitMs, minBytes, maxBytes, kinds, partitions),
                      forgotten),
              field("sequence", Codecs.U32, RequestV2::sequence),
              field("maxWaitMs", Codecs.U32, v2 -> v2.request().maxWaitMs()),
              field("minBytes", Codecs.U32, v2 -> v2.request().minBytes()),
              field("maxBytes", Codecs.U32, v2 -> v2.request().maxBytes()),
              field("kinds", Codecs.U32, v2 -> v2.request().kinds()),
              field("partitions", PARTITIONS, v2 -> v2.request().partitions()),
              field("forgotten", Codecs.list(PartitionNames.ID), RequestV2::forgotten)),
          Messages.of(
              ResponseV2::new,
              field("session", Codecs.BOOL, ResponseV2::session),
              field("answers", ANSWERS, ResponseV2::answers)));

  private Fetch() {}
}
