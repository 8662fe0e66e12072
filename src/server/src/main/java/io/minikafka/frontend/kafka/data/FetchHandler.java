package io.minikafka.frontend.kafka.data;

import static io.minikafka.security.acl.Operation.READ;

import io.minikafka.PartitionId;
import io.minikafka.broker.api.BufferPool;
import io.minikafka.broker.api.Reply;
import io.minikafka.broker.data.Locator;
import io.minikafka.broker.fetch.FetchEncoder;
import io.minikafka.broker.fetch.FetchSession;
import io.minikafka.broker.fetch.FetchSession.Change;
import io.minikafka.broker.fetch.FetchSession.PartitionKey;
import io.minikafka.broker.fetch.FetchSession.Update;
import io.minikafka.broker.fetch.Fetcher;
import io.minikafka.broker.fetch.Isolation;
import io.minikafka.broker.fetch.PartitionData;
import io.minikafka.broker.fetch.Position;
import io.minikafka.codec.Blob;
import io.minikafka.codec.Bytes;
import io.minikafka.frontend.kafka.BlobRecords;
import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaCall;
import io.minikafka.frontend.kafka.KafkaErrors;
import io.minikafka.frontend.kafka.KafkaHandler;
import io.minikafka.kafkabatch.ControlBatch;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import io.minikafka.topic.Topic;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.protocol.Errors;

/** Translates Fetch to and from {@link Fetcher}, or {@link FetchSession} for KIP-227. */
final class FetchHandler implements KafkaHandler<FetchRequestData> {
  private static final int STORAGE_ERROR_SINCE = 6;
  private static final int TOPIC_IDS_SINCE = 13;
  private static final byte READ_COMMITTED = 1;
  private static final int NEW_SESSION_EPOCH = 0;
  private static final int NO_SESSION_EPOCH = -1;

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
    Optional<FetchSession> known =
        FetchSession.of(call.session().fetches())
            .filter(session -> session.id() == request.sessionId());
    int epoch = request.sessionEpoch();
    boolean full = epoch == NEW_SESSION_EPOCH || epoch == NO_SESSION_EPOCH;
    if (full) {
      known.ifPresent(FetchSession::close);
      if (epoch == NO_SESSION_EPOCH
          || request.topics().isEmpty()
          || !fetchInSession(FetchSession.open(call.session().fetches()), request, call)) {
        fetchWithoutSession(request, call);
      }
    } else if (known.isPresent() && !known.get().expects(epoch)) {
      refuse(call, Errors.INVALID_FETCH_SESSION_EPOCH);
    } else if (known.isPresent()
        && known.get().usesNames() == (call.version() >= TOPIC_IDS_SINCE)) {
      refuse(call, Errors.FETCH_SESSION_TOPIC_ID_ERROR);
    } else if (known.isEmpty() || !fetchInSession(known.get(), request, call)) {
      refuse(call, Errors.FETCH_SESSION_ID_NOT_FOUND);
    }
  }

  private static void refuse(KafkaCall call, Errors error) {
    call.respond(new FetchResponseData().setErrorCode(error.code()));
  }

  /** Returns false, without responding, if the session does not fit in memory. */
  private boolean fetchInSession(FetchSession session, FetchRequestData request, KafkaCall call) {
    boolean full = request.sessionEpoch() == NEW_SESSION_EPOCH;
    List<Update> updates = new ArrayList<>();
    for (FetchTopic topic : request.topics()) {
      UUID id = uuid(topic.topicId());
      for (FetchPartition one : topic.partitions()) {
        updates.add(
            new Update(
                new PartitionKey(id, topic.topic(), one.partition()),
                one.fetchOffset(),
                0,
                one.currentLeaderEpoch(),
                Math.max(0, one.partitionMaxBytes())));
      }
    }
    List<PartitionKey> forgotten = new ArrayList<>();
    for (var topic : request.forgottenTopicsData()) {
      topic
          .partitions()
          .forEach(number ->
              forgotten.add(new PartitionKey(uuid(topic.topicId()), topic.topic(), number)));
    }
    if (!session.update(updates, full ? List.of() : forgotten)) {
      return false;
    }
    if (session.isEmpty()) {
      session.close();
      call.respond(new FetchResponseData());
      return true;
    }
    session.fetch(
        key -> locate(key, call),
        limits(request, session.responseBytes()),
        encoder,
        reply -> {
          switch (reply) {
            case Reply.Answer<List<Change>>(var changes) ->
                call.respond(response(request, call, changes).setSessionId(session.id()));
            case Reply.Failure<?>(var why) -> {
              // Session id 0 makes the client send a full fetch next.
              session.close();
              fail(request, call, why.error());
            }
            case Reply.Abandoned<?> _ -> call.abandon();
          }
        });
    return true;
  }

  private Result<Locator.Target> locate(PartitionKey key, KafkaCall call) {
    boolean byId = call.version() >= TOPIC_IDS_SINCE;
    Optional<Topic> topic = topic(key, call);
    return call.deniesTopic(READ, byId, key.topic(), topic)
        ? Locator.DENIED
        : Partitions.locate(topic, key.partition());
  }

  private Optional<Topic> topic(PartitionKey key, KafkaCall call) {
    return call.version() >= TOPIC_IDS_SINCE
        ? broker.consumable(KafkaBroker.uuid(key.topicId()))
        : broker.consumable(key.topic());
  }

  private static UUID uuid(Uuid id) {
    return new UUID(id.getMostSignificantBits(), id.getLeastSignificantBits());
  }

  private static Fetcher.Limits limits(FetchRequestData request, long overheadBytes) {
    return new Fetcher.Limits(
        Math.max(0, request.maxWaitMs()),
        Math.max(0, request.minBytes()),
        Math.max(0, request.maxBytes()),
        overheadBytes,
        Fetcher.Api.KAFKA_FETCH,
        false,
        Isolation.ofKafka(request.isolationLevel()));
  }

  private void fetchWithoutSession(FetchRequestData request, KafkaCall call) {
    List<Position> positions = new ArrayList<>();
    long overhead = ELEMENT_BYTES;
    for (FetchTopic asked : request.topics()) {
      Optional<Topic> topic =
          topic(new PartitionKey(uuid(asked.topicId()), asked.topic(), 0), call);
      boolean denied =
          call.deniesTopic(READ, call.version() >= TOPIC_IDS_SINCE, asked.topic(), topic);
      overhead += asked.topic().length() + ELEMENT_BYTES * (1 + asked.partitions().size());
      for (FetchPartition one : asked.partitions()) {
        positions.add(
            new Position(
                    denied ? Locator.DENIED : Partitions.locate(topic, one.partition()),
                    one.fetchOffset(),
                    0,
                    Math.max(0, one.partitionMaxBytes()))
                .inLeaderEpoch(one.currentLeaderEpoch()));
      }
    }
    call.session()
        .fetches()
        .fetch(
            positions,
            limits(request, overhead),
            encoder,
            reply -> {
              switch (reply) {
                case Reply.Answer<List<PartitionData>>(var read) ->
                    call.respond(response(request, call, changes(request, read.iterator()::next)));
                case Reply.Failure<?>(var why) -> fail(request, call, why.error());
                case Reply.Abandoned<?> _ -> call.abandon();
              }
            });
  }

  private void fail(FetchRequestData request, KafkaCall call, BrokerError code) {
    // Consumers throw on errors that they do not expect; after this one they retry.
    BrokerError error = code == BrokerError.LIMIT_REACHED ? BrokerError.NOT_LEADER : code;
    call.respond(response(request, call, changes(request, () -> failed(error))));
  }

  private static PartitionData failed(BrokerError error) {
    return new PartitionData(error, 0, 0, 0, 0, 0, 0, Bytes.EMPTY);
  }

  private static List<Change> changes(FetchRequestData request, Supplier<PartitionData> results) {
    List<Change> all = new ArrayList<>();
    for (FetchTopic topic : request.topics()) {
      UUID id = uuid(topic.topicId());
      for (FetchPartition one : topic.partitions()) {
        all.add(
            new Change(
                new PartitionKey(id, topic.topic(), one.partition()),
                one.fetchOffset(),
                results.get()));
      }
    }
    return all;
  }

  private FetchResponseData response(
      FetchRequestData request, KafkaCall call, List<Change> changes) {
    var response = new FetchResponseData();
    FetchableTopicResponse topic = null;
    for (Change change : changes) {
      Uuid id = KafkaBroker.uuid(change.key().topicId());
      if (topic == null
          || !topic.topicId().equals(id)
          || !topic.topic().equals(change.key().topic())) {
        topic = new FetchableTopicResponse().setTopic(change.key().topic()).setTopicId(id);
        response.responses().add(topic);
      }
      Errors error = error(change, call);
      topic
          .partitions()
          .add(
              partition(change)
                  .setErrorCode(call.noteError(error))
                  .setAbortedTransactions(
                      request.isolationLevel() == READ_COMMITTED
                          ? aborted(change.data().records())
                          : null));
    }
    return response.setThrottleTimeMs(call.session().fetchDelayMs());
  }

  private Errors error(Change change, KafkaCall call) {
    BrokerError code = change.data().error();
    if (code == BrokerError.LOG_TRUNCATED) {
      return Errors.FENCED_LEADER_EPOCH;
    }
    return code == BrokerError.UNKNOWN_TOPIC
            && call.version() >= TOPIC_IDS_SINCE
            && topic(change.key(), call).isEmpty()
        ? Errors.UNKNOWN_TOPIC_ID
        : KafkaErrors.ofProduceOrFetch(code, call.version() >= STORAGE_ERROR_SINCE);
  }

  /**
   * Some clients fail at an abort marker whose producer is not listed. The encoder has removed the
   * aborted records, so each transaction is listed as starting at its marker.
   */
  private static List<AbortedTransaction> aborted(Blob records) {
    // Anything else is empty, or one large batch in a temporary file.
    if (!(records instanceof BufferPool.Loan loan)) {
      return List.of();
    }
    ByteBuffer batches = loan.buffer().limit(records.length());
    List<AbortedTransaction> aborted = new ArrayList<>();
    for (ControlBatch.Abort abort : ControlBatch.aborts(batches)) {
      aborted.add(
          new AbortedTransaction()
              .setProducerId(abort.producerId())
              .setFirstOffset(abort.offset()));
    }
    return Collections.unmodifiableList(aborted);
  }

  private FetchResponseData.PartitionData partition(Change change) {
    PartitionData read = change.data();
    var result =
        new FetchResponseData.PartitionData()
            .setPartitionIndex(change.key().partition())
            .setHighWatermark(-1);
    Blob records = read.records();
    if (read.error() == BrokerError.NONE) {
      result
          .setHighWatermark(read.highWatermark())
          .setLastStableOffset(read.lastStableOffset())
          .setLogStartOffset(read.logStart());
      if (records.length() == 0
          && read.to() > change.offset()
          && read.to() >= read.lastStableOffset()) {
        // The log ends in a gap. Only an empty batch can move the consumer's position past it.
        records = BatchWriter.emptyBatch(read.to() - 1, leaderEpoch(change.key(), read.to() - 1));
      }
    }
    return result.setRecords(new BlobRecords(records));
  }

  private int leaderEpoch(PartitionKey key, long offset) {
    return broker.data().epochs().epochAt(partitionId(key), offset);
  }

  private PartitionId partitionId(PartitionKey key) {
    return new PartitionId(
        broker.consumable(key.topic()).map(Topic::id).orElse(key.topicId()), key.partition());
  }
}
