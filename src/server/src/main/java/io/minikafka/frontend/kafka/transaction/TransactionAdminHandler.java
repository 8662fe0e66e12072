package io.minikafka.frontend.kafka.transaction;

import static io.minikafka.security.acl.Operation.DESCRIBE;
import static io.minikafka.security.acl.ResourceType.TRANSACTIONAL_ID;

import com.google.re2j.PatternSyntaxException;
import io.minikafka.PartitionId;
import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaCall;
import io.minikafka.group.consumer.TopicRegex;
import io.minikafka.security.acl.Access;
import io.minikafka.topic.Topic;
import io.minikafka.transaction.Transaction;
import io.minikafka.transaction.TransactionState;
import io.minikafka.transaction.TransactionTable;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** ListTransactions and DescribeTransactions. */
record TransactionAdminHandler(KafkaBroker broker) {
  /** Kafka has two more states. They are valid filters that match nothing here. */
  private static final List<String> STATES =
      Stream.concat(
              Stream.of(TransactionState.values()).map(TransactionState::title),
              Stream.of("Dead", "PrepareEpochFence"))
          .toList();

  void list(ListTransactionsRequestData request, KafkaCall call) {
    read(
        call,
        table -> table.after("").toList(),
        all -> filter(list(request, call.access(), all), request.transactionalIdPattern()));
  }

  private static ListTransactionsResponseData filter(
      ListTransactionsResponseData response, @Nullable String regex) {
    if (regex == null || regex.isEmpty()) {
      return response;
    }
    try {
      var ids = response.transactionStates().stream().map(one -> one.transactionalId()).toList();
      Set<String> matches = new HashSet<>(TopicRegex.matches(regex, ids));
      response.transactionStates().removeIf(one -> !matches.contains(one.transactionalId()));
      return response;
    } catch (PatternSyntaxException _) {
      return new ListTransactionsResponseData()
          .setErrorCode(Errors.INVALID_REGULAR_EXPRESSION.code());
    }
  }

  private ListTransactionsResponseData list(
      ListTransactionsRequestData request, Access access, List<Transaction> all) {
    Set<String> states = new LinkedHashSet<>(request.stateFilters());
    Set<Long> producers = new HashSet<>(request.producerIdFilters());
    long nowMs = broker.clock().millis();
    var response =
        new ListTransactionsResponseData()
            .setUnknownStateFilters(states.stream().filter(one -> !STATES.contains(one)).toList());
    for (Transaction one : all) {
      if ((states.isEmpty() || states.contains(one.state().title()))
          && (producers.isEmpty() || producers.contains(one.producer().id()))
          && (request.durationFilter() < 0 || nowMs - one.startedMs() > request.durationFilter())
          && access.allows(DESCRIBE, TRANSACTIONAL_ID, one.id())) {
        response
            .transactionStates()
            .add(
                new ListTransactionsResponseData.TransactionState()
                    .setTransactionalId(one.id())
                    .setProducerId(one.producer().id())
                    .setTransactionState(one.state().title()));
      }
    }
    return response;
  }

  void describe(DescribeTransactionsRequestData request, KafkaCall call) {
    List<String> ids = request.transactionalIds().stream().distinct().toList();
    read(
        call,
        table -> ids.stream().map(table::find).toList(),
        found ->
            new DescribeTransactionsResponseData()
                .setTransactionStates(
                    IntStream.range(0, ids.size())
                        .mapToObj(i -> describe(ids.get(i), found.get(i), call))
                        .toList()));
  }

  private DescribeTransactionsResponseData.TransactionState describe(
      String id, Optional<Transaction> found, KafkaCall call) {
    var result = new DescribeTransactionsResponseData.TransactionState().setTransactionalId(id);
    if (call.access().denies(DESCRIBE, TRANSACTIONAL_ID, id)) {
      return result.setErrorCode(call.noteError(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED));
    }
    if (found.isEmpty()) {
      return result.setErrorCode(
          call.noteError(
              id.isEmpty() ? Errors.INVALID_REQUEST : Errors.TRANSACTIONAL_ID_NOT_FOUND));
    }
    Transaction transaction = found.get();
    Map<String, TopicData> topics = new TreeMap<>();
    for (PartitionId partition : transaction.partitions()) {
      broker
          .data()
          .topics()
          .topic(partition.topicId())
          .map(Topic::name)
          .filter(call.access()::seesTopic)
          .ifPresent(name ->
              topics
                  .computeIfAbsent(name, new TopicData()::setTopic)
                  .partitions()
                  .add(partition.partition()));
    }
    result.topics().addAll(topics.values());
    return result
        .setTransactionState(transaction.state().title())
        .setTransactionTimeoutMs(transaction.timeoutMs())
        .setTransactionStartTimeMs(transaction.startedMs())
        .setProducerId(transaction.producer().id())
        .setProducerEpoch(transaction.producer().epoch());
  }

  /** Builds the response on the worker, because commits wait while the table is read. */
  private <T> void read(
      KafkaCall call, Function<TransactionTable, T> query, Function<T, ApiMessage> response) {
    var _ =
        broker
            .data()
            .coordinator()
            .query(groups -> query.apply(groups.transactions()))
            .whenComplete((found, failure) -> {
              if (failure != null) {
                call.fail(Errors.COORDINATOR_NOT_AVAILABLE);
              } else {
                call.respond(
                    CompletableFuture.completedFuture(found)
                        .thenApplyAsync(response, broker.data().worker()));
              }
            });
  }
}
