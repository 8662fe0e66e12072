package io.minikafka.frontend.kafka.share;

import io.minikafka.PartitionId;
import io.minikafka.broker.api.Reply;
import io.minikafka.broker.fetch.FetchEncoder;
import io.minikafka.broker.share.ShareFetch;
import io.minikafka.broker.share.ShareSession;
import io.minikafka.broker.share.ShareTake;
import io.minikafka.codec.Bytes;
import io.minikafka.frontend.kafka.BlobRecords;
import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaCall;
import io.minikafka.frontend.kafka.KafkaErrors;
import io.minikafka.frontend.kafka.data.BatchEncoder;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Echo;
import io.minikafka.result.Refusal;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.ShareAcknowledgeTopicResponse;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.AcquiredRecords;
import org.apache.kafka.common.message.ShareFetchResponseData.ShareFetchableTopicResponse;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** Translates ShareFetch and ShareAcknowledge to and from {@link ShareFetch}. */
final class ShareFetchHandler {
  private static final int OPEN_SESSION = 0;
  private static final int CLOSE_SESSION = -1;
  private static final byte BATCH_OPTIMIZED = 0;
  private static final int NO_LEADER = -1;

  private final KafkaBroker broker;
  private final FetchEncoder encoder;

  ShareFetchHandler(KafkaBroker broker) {
    this.broker = broker;
    this.encoder = new BatchEncoder(broker.data());
  }

  void fetch(ShareFetchRequestData request, KafkaCall call) {
    var acknowledgements = new Acknowledgements(request.isRenewAck());
    Set<PartitionId> named = new LinkedHashSet<>();
    for (var topic : request.topics()) {
      for (var partition : topic.partitions()) {
        PartitionId id = id(topic.topicId(), partition.partitionIndex());
        named.add(id);
        for (var batch : partition.acknowledgementBatches()) {
          acknowledgements.add(
              id, batch.firstOffset(), batch.lastOffset(), batch.acknowledgeTypes());
        }
      }
    }
    List<PartitionId> forgotten = new ArrayList<>();
    for (var topic : request.forgottenTopicsData()) {
      topic.partitions().forEach(number -> forgotten.add(id(topic.topicId(), number)));
    }
    int epoch = request.shareSessionEpoch();
    boolean limitsAreZero =
        (request.maxBytes() | request.minBytes() | request.maxRecords() | request.maxWaitMs()) == 0;
    if (!ShareMembersHandler.areValid(request.groupId(), request.memberId())
        || (epoch == OPEN_SESSION && !acknowledgements.isEmpty())
        || (request.isRenewAck() && !limitsAreZero)) {
      call.respond(new ShareFetchResponseData().setErrorCode(Errors.INVALID_REQUEST.code()));
      return;
    }
    Optional<ShareSession> session =
        epoch == OPEN_SESSION
            ? Optional.of(call.session().shares().open(request.groupId(), request.memberId()))
            : call.session().shares().find(request.groupId(), request.memberId());
    Errors error = epoch == OPEN_SESSION ? Errors.NONE : advance(session, epoch);
    boolean closes = epoch == CLOSE_SESSION;
    if (error == Errors.NONE && !closes && !session.orElseThrow().update(named, forgotten)) {
      call.warn(
          "Rejected a share session: the memory for fetch sessions is full; increase the heap");
      error = Errors.SHARE_SESSION_LIMIT_REACHED;
    }
    int waitMs = Math.max(0, request.maxWaitMs());
    if (error != Errors.NONE) {
      var refusal = new ShareFetchResponseData().setErrorCode(error.code());
      // The client would try to open its session again at once.
      long pauseMs = error == Errors.SHARE_SESSION_LIMIT_REACHED ? waitMs : 0;
      ShareFetch.afterPause(broker.data(), pauseMs, () -> call.respond(refusal));
      return;
    }
    run(
        session.orElseThrow(),
        new ShareFetch.Request(
            acknowledgements.valid,
            closes || request.maxBytes() <= 0 ? 0 : Math.max(0, request.maxRecords()),
            request.maxBytes(),
            waitMs,
            request.shareAcquireMode() == BATCH_OPTIMIZED,
            closes),
        call,
        acknowledgements,
        result -> fetchResponse(request.groupId(), named, result, call));
  }

  void acknowledge(ShareAcknowledgeRequestData request, KafkaCall call) {
    var acknowledgements = new Acknowledgements(request.isRenewAck());
    Set<PartitionId> named = new LinkedHashSet<>();
    for (var topic : request.topics()) {
      for (var partition : topic.partitions()) {
        PartitionId id = id(topic.topicId(), partition.partitionIndex());
        named.add(id);
        partition
            .acknowledgementBatches()
            .forEach(one ->
                acknowledgements.add(
                    id, one.firstOffset(), one.lastOffset(), one.acknowledgeTypes()));
      }
    }
    int epoch = request.shareSessionEpoch();
    if (!ShareMembersHandler.areValid(request.groupId(), request.memberId())) {
      call.respond(new ShareAcknowledgeResponseData().setErrorCode(Errors.INVALID_REQUEST.code()));
      return;
    }
    Optional<ShareSession> session =
        call.session().shares().find(request.groupId(), request.memberId());
    Errors error =
        epoch == OPEN_SESSION ? Errors.INVALID_SHARE_SESSION_EPOCH : advance(session, epoch);
    if (error != Errors.NONE) {
      call.respond(new ShareAcknowledgeResponseData().setErrorCode(error.code()));
      return;
    }
    run(
        session.orElseThrow(),
        new ShareFetch.Request(acknowledgements.valid, 0, 0, 0, false, epoch == CLOSE_SESSION),
        call,
        acknowledgements,
        result -> acknowledgeResponse(named, result, call));
  }

  private static Errors advance(Optional<ShareSession> session, int epoch) {
    if (session.isEmpty()) {
      return Errors.SHARE_SESSION_NOT_FOUND;
    }
    return epoch == CLOSE_SESSION || session.get().advance(epoch)
        ? Errors.NONE
        : Errors.INVALID_SHARE_SESSION_EPOCH;
  }

  private void run(
      ShareSession session,
      ShareFetch.Request request,
      KafkaCall call,
      Acknowledgements acknowledgements,
      Function<ShareFetch.Response, ApiMessage> translate) {
    new ShareFetch(
            session,
            request,
            encoder,
            reply -> {
              if (reply instanceof Reply.Answer<ShareFetch.Response>(var result)) {
                result.acknowledgementErrors().putAll(acknowledgements.invalid);
                call.guard(() -> call.respond(translate.apply(result)));
              } else {
                call.abandon();
              }
            })
        .start();
  }

  private ShareFetchResponseData fetchResponse(
      String group, Set<PartitionId> named, ShareFetch.Response result, KafkaCall call) {
    var response =
        new ShareFetchResponseData()
            .setAcquisitionLockTimeoutMs(result.lockMs())
            .setThrottleTimeMs(call.session().fetchDelayMs());
    Set<PartitionId> included = new LinkedHashSet<>(named);
    included.addAll(result.deliveries().keySet());
    included.addAll(result.fetchErrors().keySet());
    for (PartitionId id : included) {
      var partition =
          new ShareFetchResponseData.PartitionData()
              .setPartitionIndex(id.partition())
              .setRecords(new BlobRecords(Bytes.EMPTY));
      partition.currentLeader().setLeaderId(NO_LEADER).setLeaderEpoch(NO_LEADER);
      Refusal why = result.acknowledgementErrors().get(id);
      if (why != null) {
        partition
            .setAcknowledgeErrorCode(code(id, why, call))
            .setAcknowledgeErrorMessage(why.message());
      }
      why = result.fetchErrors().get(id);
      if (why != null) {
        partition.setErrorCode(code(id, why, call)).setErrorMessage(why.message());
        if (why.error() == BrokerError.LIMIT_REACHED) {
          call.warn("Share group '%s' has to wait: %s".formatted(Echo.of(group), why.message()));
        }
      }
      ShareTake.Delivery delivery = result.deliveries().get(id);
      if (delivery != null) {
        partition
            .setRecords(new BlobRecords(delivery.records()))
            .setAcquiredRecords(
                delivery.acquired().stream().map(ShareFetchHandler::acquired).toList());
      }
      Uuid topicId = KafkaBroker.uuid(id.topicId());
      if (response.responses().find(topicId) == null) {
        response.responses().add(new ShareFetchableTopicResponse().setTopicId(topicId));
      }
      response.responses().find(topicId).partitions().add(partition);
    }
    return response;
  }

  private static AcquiredRecords acquired(DeliveredRange range) {
    return new AcquiredRecords()
        .setFirstOffset(range.first())
        .setLastOffset(range.end() - 1)
        .setDeliveryCount((short) range.count());
  }

  private ShareAcknowledgeResponseData acknowledgeResponse(
      Set<PartitionId> named, ShareFetch.Response result, KafkaCall call) {
    var response = new ShareAcknowledgeResponseData().setAcquisitionLockTimeoutMs(result.lockMs());
    for (PartitionId id : named) {
      var partition =
          new ShareAcknowledgeResponseData.PartitionData().setPartitionIndex(id.partition());
      partition.currentLeader().setLeaderId(NO_LEADER).setLeaderEpoch(NO_LEADER);
      Refusal why = result.acknowledgementErrors().get(id);
      if (why != null) {
        partition.setErrorCode(code(id, why, call)).setErrorMessage(why.message());
      }
      Uuid topicId = KafkaBroker.uuid(id.topicId());
      if (response.responses().find(topicId) == null) {
        response.responses().add(new ShareAcknowledgeTopicResponse().setTopicId(topicId));
      }
      response.responses().find(topicId).partitions().add(partition);
    }
    return response;
  }

  private short code(PartitionId id, Refusal why, KafkaCall call) {
    return call.noteError(
        switch (why.error()) {
          case NOT_OWNER -> Errors.INVALID_RECORD_STATE;
          case UNKNOWN_TOPIC ->
              broker.topic(KafkaBroker.uuid(id.topicId())).isEmpty()
                  ? Errors.UNKNOWN_TOPIC_ID
                  : Errors.UNKNOWN_TOPIC_OR_PARTITION;
          // Consumers throw on errors that they do not expect; after this one they fetch again.
          case LIMIT_REACHED, COORDINATOR_LOADING, COORDINATOR_UNAVAILABLE ->
              Errors.NOT_LEADER_OR_FOLLOWER;
          default -> KafkaErrors.of(why.error());
        });
  }

  private static PartitionId id(Uuid topic, int partition) {
    return new PartitionId(
        new UUID(topic.getMostSignificantBits(), topic.getLeastSignificantBits()), partition);
  }
}
