package io.minikafka.frontend.grpc;

import io.minikafka.admin.v1.Transaction;
import io.minikafka.admin.v1.TransactionService;
import io.minikafka.admin.v1.TransactionServiceAbortRequest;
import io.minikafka.admin.v1.TransactionServiceAbortResponse;
import io.minikafka.admin.v1.TransactionServiceDescribeRequest;
import io.minikafka.admin.v1.TransactionServiceDescribeResponse;
import io.minikafka.admin.v1.TransactionServiceListRequest;
import io.minikafka.admin.v1.TransactionServiceListResponse;
import io.minikafka.admin.v1.TransactionState;
import io.minikafka.frontend.grpc.call.Calls;
import io.minikafka.frontend.grpc.convert.BrokerMessages;
import io.minikafka.frontend.grpc.convert.GroupMessages;
import io.minikafka.frontend.grpc.convert.PageToken;
import io.minikafka.frontend.http.BrokerAccess;
import io.quarkus.grpc.GrpcService;
import io.smallrye.mutiny.Uni;
import java.time.Instant;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/** Implements {@code minikafka.admin.v1.TransactionService}. Calls start on event loops. */
@GrpcService
public class TransactionGrpcService implements TransactionService {
  private final Calls calls;

  TransactionGrpcService(BrokerAccess broker) {
    this.calls = new Calls("TransactionService", broker);
  }

  @Override
  public Uni<TransactionServiceListResponse> list(TransactionServiceListRequest request) {
    PageToken token = PageToken.of("TransactionService/List", request.getOpenOnly());
    return calls.ask(
        (controls, caller) ->
            token
                .name(request.getPageToken())
                .compose(after ->
                    controls
                        .transactions()
                        .list(
                            controls.security().access(caller),
                            request.getOpenOnly(),
                            request.getPageSize(),
                            after)),
        page ->
            TransactionServiceListResponse.newBuilder()
                .addAllTransactions(
                    page.transactions().stream().map(one -> message(one, page.nowMs())).toList())
                .setNextPageToken(token.after(page.next()))
                .build());
  }

  @Override
  public Uni<TransactionServiceDescribeResponse> describe(
      TransactionServiceDescribeRequest request) {
    return calls.ask(
        (controls, caller) ->
            controls
                .transactions()
                .describe(controls.security().access(caller), request.getTransactionalId()),
        found ->
            TransactionServiceDescribeResponse.newBuilder()
                .setTransaction(message(found.transaction(), found.nowMs()))
                .addAllPartitions(
                    found.partitions().stream().map(GroupMessages::partition).toList())
                .addAllGroups(found.groups())
                .build());
  }

  @Override
  public Uni<TransactionServiceAbortResponse> abort(TransactionServiceAbortRequest request) {
    var at = request.getStartedAt();
    OptionalLong startedMs =
        request.hasStartedAt()
            ? OptionalLong.of(
                TimeUnit.SECONDS.toMillis(at.getSeconds())
                    + TimeUnit.NANOSECONDS.toMillis(at.getNanos()))
            : OptionalLong.empty();
    return calls.ask(
        (controls, caller) ->
            controls
                .transactions()
                .abort(caller, request.getTransactionalId(), startedMs, request.getValidateOnly()),
        found ->
            TransactionServiceAbortResponse.newBuilder()
                .setTransaction(message(found.transaction(), found.nowMs()))
                .build());
  }

  private static Transaction message(io.minikafka.transaction.Transaction value, long nowMs) {
    var producer = value.state().isOpen() ? value.writer() : value.producer();
    var message =
        Transaction.newBuilder()
            .setTransactionalId(value.id())
            .setState(TransactionState.valueOf("TRANSACTION_STATE_" + value.state().name()))
            .setProducerId(producer.id())
            .setProducerEpoch(producer.epoch())
            .setTimeout(GroupMessages.duration(value.timeoutMs()));
    if (value.startedMs() >= 0) {
      message.setStartedAt(BrokerMessages.timestamp(Instant.ofEpochMilli(value.startedMs())));
    }
    if (value.state().isOpen()) {
      message.setDuration(GroupMessages.duration(Math.max(0, nowMs - value.startedMs())));
    }
    return message.build();
  }
}
