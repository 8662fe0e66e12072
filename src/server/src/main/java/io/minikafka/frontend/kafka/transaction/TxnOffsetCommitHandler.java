package io.minikafka.frontend.kafka.transaction;

import static io.minikafka.security.acl.Operation.READ;

import io.minikafka.broker.groups.AuditedRequests;
import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaCall;
import io.minikafka.frontend.kafka.KafkaErrors;
import io.minikafka.frontend.kafka.KafkaHandler;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.KafkaCommit;
import io.minikafka.group.MemberIdentity;
import io.minikafka.group.result.GroupResult;
import io.minikafka.partition.Partition;
import io.minikafka.result.Result;
import io.minikafka.topic.Topic;
import io.minikafka.transaction.PartitionOffset;
import io.minikafka.transaction.ProducerEpoch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponsePartition;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/** TxnOffsetCommit. Unknown partitions fail here; the coordinator decides the rest. */
record TxnOffsetCommitHandler(KafkaBroker broker)
    implements KafkaHandler<TxnOffsetCommitRequestData> {
  private static final int ADDS_GROUP_SINCE = 5;
  private static final int TOPIC_IDS_SINCE = 6;
  private static final int GROUP_ERRORS_SINCE = 6;

  @Override
  public void handle(TxnOffsetCommitRequestData request, KafkaCall call) {
    boolean byId = call.version() >= TOPIC_IDS_SINCE;
    var response = new TxnOffsetCommitResponseData();
    List<PartitionOffset> offsets = new ArrayList<>();
    List<TxnOffsetCommitResponsePartition> valid = new ArrayList<>();
    for (var sent : request.topics()) {
      Optional<Topic> topic =
          byId ? broker.consumable(sent.topicId()) : broker.consumable(sent.name());
      boolean denied = call.deniesTopic(READ, byId, sent.name(), topic);
      var results =
          new TxnOffsetCommitResponseTopic().setName(sent.name()).setTopicId(sent.topicId());
      response.topics().add(results);
      for (var one : sent.partitions()) {
        var result = new TxnOffsetCommitResponsePartition().setPartitionIndex(one.partitionIndex());
        results.partitions().add(result);
        Optional<Partition> partition =
            topic.flatMap(found -> found.partition(one.partitionIndex()));
        if (denied) {
          result.setErrorCode(call.noteError(Errors.TOPIC_AUTHORIZATION_FAILED));
        } else if (partition.isEmpty()) {
          result.setErrorCode(
              call.noteError(
                  byId && topic.isEmpty()
                      ? Errors.UNKNOWN_TOPIC_ID
                      : Errors.UNKNOWN_TOPIC_OR_PARTITION));
        } else {
          valid.add(result);
          offsets.add(
              new PartitionOffset(
                  partition.get().id(),
                  one.committedOffset(),
                  one.committedLeaderEpoch(),
                  Objects.requireNonNullElse(one.committedMetadata(), "")));
        }
      }
    }
    if (valid.isEmpty()) {
      call.respond(response);
      return;
    }
    call.respond(
        send(request, call, offsets)
            .thenApply(errors -> {
              for (int i = 0; i < valid.size(); i++) {
                valid.get(i).setErrorCode(call.noteError(errors.get(i)));
              }
              return response;
            }));
  }

  private CompletableFuture<List<Errors>> send(
      TxnOffsetCommitRequestData request, KafkaCall call, List<PartitionOffset> offsets) {
    String id = request.transactionalId();
    var producer = new ProducerEpoch(request.producerId(), request.producerEpoch());
    var sender =
        new MemberIdentity(
            request.memberId(), Objects.requireNonNullElse(request.groupInstanceId(), ""));
    var commit = new KafkaCommit(sender, request.generationIdOrMemberEpoch(), offsets);
    boolean addsGroup = call.version() >= ADDS_GROUP_SINCE;
    if (addsGroup) {
      call.session().setInTransaction(true);
    }
    String group = request.groupId();
    LongFunction<GroupEvent> event =
        ticket ->
            new GroupEvent.TransactionalCommit(ticket, id, producer, addsGroup, group, commit);
    var sent =
        commit.generation() >= 0
            ? broker.data().coordinator().ask(event)
            : new AuditedRequests(broker.data())
                .commit(call.caller(), group, commit.partitions(), id, event);
    return sent.thenApply(reply ->
        switch (reply) {
          case Result.Done(GroupResult.Statuses(var errors)) ->
              errors.stream().map(error -> forClient(KafkaErrors.of(error), call)).toList();
          case Result.Done(GroupResult.Status(var error)) ->
              Collections.nCopies(offsets.size(), forClient(KafkaErrors.of(error), call));
          default ->
              Collections.nCopies(
                  offsets.size(),
                  forClient(TransactionCalls.outcome(call, id, reply).error(), call));
        });
  }

  private static Errors forClient(Errors error, KafkaCall call) {
    return switch (error) {
      case GROUP_ID_NOT_FOUND, STALE_MEMBER_EPOCH ->
          call.version() >= GROUP_ERRORS_SINCE ? error : Errors.ILLEGAL_GENERATION;
      case PRODUCER_FENCED -> Errors.INVALID_PRODUCER_EPOCH;
      case CONCURRENT_TRANSACTIONS, COORDINATOR_LOAD_IN_PROGRESS ->
          Errors.COORDINATOR_NOT_AVAILABLE;
      default -> error;
    };
  }
}
