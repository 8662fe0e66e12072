package io.minikafka.kafka.data;

import static io.minikafka.security.Operation.READ;

import io.minikafka.broker.api.Reply;
import io.minikafka.broker.data.FetchEncoder;
import io.minikafka.broker.data.Fetcher;
import io.minikafka.broker.data.Fetcher.Position;
import io.minikafka.broker.data.Locator;
import io.minikafka.codec.Blob;
import io.minikafka.codec.Bytes;
import io.minikafka.kafka.BlobRecords;
import io.minikafka.kafka.KafkaBroker;
import io.minikafka.kafka.KafkaCall;
import io.minikafka.kafka.KafkaHandler;
import io.minikafka.protocol.ErrorCode;
import io.minikafka.topic.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.protocol.Errors;

/**
 * Translates Fetch to and from {@link Fetcher}. Session id 0 tells clients to send full fetches.
 */
final class FetchHandler implements KafkaHandler<FetchRequestData> {
  private static final int STORAGE_ERROR_SINCE = 6;
  private static final int TOPIC_IDS_SINCE = 13;
  private static final byte READ_COMMITTED = 1;

  /** At most what a topic without its name, or a partition without records, adds to a response. */
  private static final long ELEMENT_BYTES = 48;

  private final KafkaBroker broker;
  private final FetchEncoder encoder;

  FetchHandler(KafkaBroker broker) {
    this.broker = broker;
    this.encoder = new BatchEncoder(broker.data());
  }

  @Override
  public void handle(FetchRequestData request, KafkaCall call) {
    if (request.sessionEpoch() != -1 && request.sessionEpoch() != 0) {
      call.respond(new FetchResponseData().setErrorCode(Errors.FETCH_SESSION_ID_NOT_FOUND.code()));
      return;
    }
    List<Position> positions = new ArrayList<>();
    long overhead = ELEMENT_BYTES;
    for (FetchTopic asked : request.topics()) {
      Optional<Topic> topic =
          call.version() >= TOPIC_IDS_SINCE
              ? broker.topic(asked.topicId())
              : broker.topic(asked.topic());
      boolean denied =
          call.deniesTopic(READ, call.version() >= TOPIC_IDS_SINCE, asked.topic(), topic);
      overhead += asked.topic().length() + ELEMENT_BYTES * (1 + asked.partitions().size());
      for (FetchPartition one : asked.partitions()) {
        positions.add(
            new Position(
                denied ? Locator.DENIED : Partitions.locate(topic, one.partition()),
                one.fetchOffset(),
                0,
                Math.max(0, one.partitionMaxBytes())));
      }
    }
    var limits =
        new Fetcher.Limits(
            Math.max(0, request.maxWaitMs()),
            Math.max(0, request.minBytes()),
            Math.max(0, request.maxBytes()),
            overhead,
            Fetcher.Sharing.IN_ORDER,
            false);
    Fetcher.fetch(
        call.session(),
        positions,
        limits,
        encoder,
        reply -> {
          switch (reply) {
            case Reply.Answer<List<Fetcher.PartitionData>>(var read) ->
                respond(request, call, read.iterator()::next);
            case Reply.Failure<?>(ErrorCode code, String _) -> {
              // Consumers throw on errors that they do not expect; after this one they retry.
              ErrorCode error = code == ErrorCode.LIMIT_REACHED ? ErrorCode.NOT_LEADER : code;
              respond(
                  request,
                  call,
                  () -> new Fetcher.PartitionData(error, 0, 0, 0, 0, 0, Bytes.EMPTY));
            }
            case Reply.Abandoned<?> _ -> call.abandon();
          }
        });
  }

  private void respond(
      FetchRequestData request, KafkaCall call, Supplier<Fetcher.PartitionData> results) {
    var response = new FetchResponseData();
    for (FetchTopic asked : request.topics()) {
      var topic = new FetchableTopicResponse().setTopic(asked.topic()).setTopicId(asked.topicId());
      response.responses().add(topic);
      for (FetchPartition one : asked.partitions()) {
        Fetcher.PartitionData read = results.get();
        Errors error =
            read.error() == ErrorCode.UNKNOWN_TOPIC
                    && call.version() >= TOPIC_IDS_SINCE
                    && broker.topic(asked.topicId()).isEmpty()
                ? Errors.UNKNOWN_TOPIC_ID
                : Partitions.error(read.error(), call.version() >= STORAGE_ERROR_SINCE);
        topic
            .partitions()
            .add(
                partition(one, read)
                    .setErrorCode(call.noteError(error))
                    .setAbortedTransactions(
                        request.isolationLevel() == READ_COMMITTED ? List.of() : null));
      }
    }
    call.respond(response);
  }

  private static FetchResponseData.PartitionData partition(
      FetchPartition asked, Fetcher.PartitionData read) {
    var result =
        new FetchResponseData.PartitionData()
            .setPartitionIndex(asked.partition())
            .setHighWatermark(-1);
    Blob records = read.records();
    if (read.error() == ErrorCode.NONE) {
      result
          .setHighWatermark(read.highWatermark())
          .setLastStableOffset(read.highWatermark())
          .setLogStartOffset(read.logStart());
      if (records.length() == 0
          && read.to() > asked.fetchOffset()
          && read.to() >= read.highWatermark()) {
        // The log ends in a gap. Only an empty batch can move the consumer's position past it.
        records = BatchWriter.emptyBatch(read.to() - 1);
      }
    }
    return result.setRecords(new BlobRecords(records));
  }
}
