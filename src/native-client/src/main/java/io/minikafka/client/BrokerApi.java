package io.minikafka.client;

import io.minikafka.PartitionId;
import io.minikafka.codec.Bytes;
import io.minikafka.protocol.CreateTopic;
import io.minikafka.protocol.ErrorCode;
import io.minikafka.protocol.Fetch;
import io.minikafka.protocol.InferKeyHash;
import io.minikafka.protocol.InitProducer;
import io.minikafka.protocol.ListOffsets;
import io.minikafka.protocol.Metadata;
import io.minikafka.protocol.Produce;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The client's requests on one connection. Thread-safe and non-blocking.
 *
 * <p>Futures complete on the connection's reader thread. They fail with a {@link
 * MinikafkaException}, which may be wrapped.
 */
record BrokerApi(Connection connection, int requestTimeoutMs, ProduceCombiner combiner) {
  /**
   * A bit mask of the entry kinds that the client reads besides plain records: batch headers,
   * attributed records (with headers or a null value) and gaps (placeholders for removed offsets).
   */
  private static final int KINDS_READ =
      1 << io.minikafka.record.Entry.KIND_MARKER
          | 1 << io.minikafka.record.Entry.KIND_ATTRIBUTED
          | 1 << io.minikafka.record.Entry.KIND_GAP;

  GroupApi groups() {
    return new GroupApi(connection, requestTimeoutMs);
  }

  CompletableFuture<TopicInfo> topic(String name) {
    return connection
        .call(Metadata.V1, new Metadata.Request(List.of(name)), requestTimeoutMs)
        .answer()
        .thenApply(response -> {
          if (response.topics().size() != 1) {
            throw new ConnectionException(
                "expected 1 topic, received %d".formatted(response.topics().size()), null);
          }
          Metadata.Topic topic = response.topics().getFirst();
          ErrorCode error = ErrorCode.of(topic.error());
          if (error == ErrorCode.UNKNOWN_TOPIC) {
            throw TopicInfo.unknown(name);
          }
          if (error == ErrorCode.FORBIDDEN) {
            throw ServerException.forbidden("access", name);
          }
          if (error != ErrorCode.NONE) {
            throw new ServerException(
                error, "%s: no metadata for topic '%s'".formatted(error, name));
          }
          return info(topic);
        });
  }

  CompletableFuture<List<TopicInfo>> topics() {
    return connection
        .call(Metadata.V1, new Metadata.Request(List.of()), requestTimeoutMs)
        .answer()
        .thenApply(response -> response.topics().stream().map(BrokerApi::info).toList());
  }

  CompletableFuture<TopicKeyHash> inferKeyHash(String topic) {
    return connection
        .call(InferKeyHash.V1, new InferKeyHash.Request(topic), requestTimeoutMs)
        .answer()
        .thenApply(keys ->
            new TopicKeyHash(
                keys.hash(), keys.sampledKeys(), keys.misplacedKeys(), keys.fitting()));
  }

  private static TopicInfo info(Metadata.Topic topic) {
    boolean internal = (topic.flags() & Metadata.INTERNAL) != 0;
    boolean schedule = (topic.flags() & Metadata.SCHEDULE) != 0;
    boolean hasSchedule = (topic.flags() & Metadata.HAS_SCHEDULE) != 0;
    return new TopicInfo(
        topic.topic(), topic.id(), topic.partitions().size(), internal, schedule, hasSchedule);
  }

  CompletableFuture<TopicInfo> createTopic(
      String name, int partitions, boolean validateOnly, Map<String, String> settings) {
    List<CreateTopic.Setting> list = new ArrayList<>();
    settings.forEach((key, value) -> list.add(new CreateTopic.Setting(key, value)));
    return connection
        .call(
            CreateTopic.V1,
            new CreateTopic.Request(name, partitions, validateOnly, list),
            requestTimeoutMs)
        .answer()
        .thenApply(created ->
            new TopicInfo(name, created.id(), created.partitions(), false, false, false));
  }

  CompletableFuture<Long> initProducer() {
    return connection
        .call(InitProducer.V1, new InitProducer.Request(), requestTimeoutMs)
        .answer()
        .thenApply(InitProducer.Response::producerId);
  }

  Sent<ProduceReceipt> produce(ProducerBatch batch, Durability durability, int timeoutMs) {
    Produce.Request request =
        new Produce.Request(
            batch.topic().id(),
            batch.partition().partition(),
            0,
            durability.code(),
            Bytes.of(batch.version1()));
    return combiner.add(new Produce.RequestV2(batch.precedingBytes(), request), timeoutMs);
  }

  /**
   * Sends the batches that {@link #produce} queued to share a request, unless they must wait
   * longer. Call this without a lock after each {@code produce}, and again when that batch
   * completes.
   */
  void sendQueued() {
    combiner.sendQueued();
  }

  /**
   * Fetches within a fetch session. A {@code sequence} of 0 starts the session, and that first
   * response lists every partition in request order.
   */
  CompletableFuture<FetchSet.Response> fetch(
      int sequence, FetchRequest fetch, List<PartitionId> forgotten, int timeoutMs) {
    Fetch.Request request = request(fetch);
    return connection
        .call(Fetch.V2, new Fetch.RequestV2(sequence, request, forgotten), timeoutMs)
        .answer()
        .thenApply(response ->
            new FetchSet.Response(
                response.session(),
                response.answers().stream()
                    .map(one -> new PartitionId(one.topic(), one.partition()))
                    .toList(),
                sequence == 0
                    ? responses(request.partitions(), response.answers())
                    : response.answers().stream().map(BrokerApi::response).toList()));
  }

  private static Fetch.Request request(FetchRequest fetch) {
    List<Fetch.Partition> parts = new ArrayList<>(fetch.partitions().size());
    for (FetchRequest.Part part : fetch.partitions()) {
      parts.add(
          new Fetch.Partition(
              part.topicId(),
              part.partition().partition(),
              part.offset(),
              part.lastEpoch(),
              part.maxBytes()));
    }
    return new Fetch.Request(
        fetch.maxWaitMs(), fetch.minBytes(), fetch.maxBytes(), KINDS_READ, parts);
  }

  private static PartitionResponse response(Fetch.Answer answer) {
    return new PartitionResponse(
        ErrorCode.of(answer.error()),
        answer.highWatermark(),
        answer.logStart(),
        answer.from(),
        answer.to(),
        (Bytes) answer.entries());
  }

  private static List<PartitionResponse> responses(
      List<Fetch.Partition> asked, List<Fetch.Answer> received) {
    List<PartitionResponse> responses = new ArrayList<>(asked.size());
    boolean matches = received.size() == asked.size();
    for (int i = 0; matches && i < asked.size(); i++) {
      Fetch.Answer answer = received.get(i);
      Fetch.Partition part = asked.get(i);
      matches = answer.topic().equals(part.topic()) && answer.partition() == part.partition();
      responses.add(response(answer));
    }
    if (!matches) {
      throw new ConnectionException("the fetch response lists the wrong partitions", null);
    }
    return responses;
  }

  /** Looks up offsets. The results are in request order, with −1 where there is none. */
  CompletableFuture<List<Long>> offsets(List<OffsetRequest> requests) {
    List<ListOffsets.Query> queries = new ArrayList<>(requests.size());
    for (OffsetRequest request : requests) {
      queries.add(
          new ListOffsets.Query(
              request.topicId(), request.partition().partition(), request.query()));
    }
    return connection
        .call(ListOffsets.V1, new ListOffsets.Request(queries), requestTimeoutMs)
        .answer()
        .thenApply(response -> offsets(requests, response));
  }

  private static List<Long> offsets(List<OffsetRequest> requests, ListOffsets.Response response) {
    if (response.answers().size() != requests.size()) {
      throw new ConnectionException("the offsets response lists the wrong partitions", null);
    }
    List<Long> offsets = new ArrayList<>(requests.size());
    for (int i = 0; i < requests.size(); i++) {
      ListOffsets.Answer answer = response.answers().get(i);
      ErrorCode error = ErrorCode.of(answer.error());
      if (error != ErrorCode.NONE) {
        throw ServerException.of(error, requests.get(i).partition());
      }
      offsets.add(answer.offset());
    }
    return offsets;
  }
}
