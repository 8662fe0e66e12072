package io.minikafka.frontend.grpc;

import io.minikafka.admin.v1.QueueService;
import io.minikafka.admin.v1.QueueServiceDescribeRequest;
import io.minikafka.admin.v1.QueueServiceDescribeResponse;
import io.minikafka.admin.v1.QueueServiceListJobsRequest;
import io.minikafka.admin.v1.QueueServiceListJobsResponse;
import io.minikafka.admin.v1.QueueServicePauseRequest;
import io.minikafka.admin.v1.QueueServicePauseResponse;
import io.minikafka.admin.v1.QueueServicePurgeRequest;
import io.minikafka.admin.v1.QueueServicePurgeResponse;
import io.minikafka.admin.v1.QueueServiceResumeRequest;
import io.minikafka.admin.v1.QueueServiceResumeResponse;
import io.minikafka.frontend.grpc.call.Calls;
import io.minikafka.frontend.grpc.convert.QueueMessages;
import io.minikafka.frontend.http.BrokerAccess;
import io.minikafka.result.Futures;
import io.quarkus.grpc.GrpcService;
import io.smallrye.mutiny.Uni;

/** Implements {@code minikafka.admin.v1.QueueService}. Calls start on event loops. */
@GrpcService
public class QueueGrpcService implements QueueService {
  private final Calls calls;

  QueueGrpcService(BrokerAccess broker) {
    this.calls = new Calls("QueueService", broker);
  }

  @Override
  public Uni<QueueServiceDescribeResponse> describe(QueueServiceDescribeRequest request) {
    return calls.ask(
        (controls, caller) ->
            Futures.map(
                controls.queues().describe(caller, request.getGroup()),
                status -> QueueMessages.status(status, controls.schedules().delayedJobs(status))),
        queue -> QueueServiceDescribeResponse.newBuilder().setQueue(queue).build());
  }

  @Override
  public Uni<QueueServiceListJobsResponse> listJobs(QueueServiceListJobsRequest request) {
    return calls.ask(
        (controls, caller) ->
            QueueMessages.query(request)
                .compose(query -> controls.queues().listJobs(caller, query)),
        QueueMessages::page);
  }

  @Override
  public Uni<QueueServicePauseResponse> pause(QueueServicePauseRequest request) {
    return calls.ask(
        (controls, caller) ->
            controls
                .queues()
                .setPaused(caller, request.getGroup(), true, request.getValidateOnly()),
        outcome ->
            QueueServicePauseResponse.newBuilder()
                .setQueue(QueueMessages.status(outcome.status()))
                .setChanged(outcome.changed())
                .build());
  }

  @Override
  public Uni<QueueServiceResumeResponse> resume(QueueServiceResumeRequest request) {
    return calls.ask(
        (controls, caller) ->
            controls
                .queues()
                .setPaused(caller, request.getGroup(), false, request.getValidateOnly()),
        outcome ->
            QueueServiceResumeResponse.newBuilder()
                .setQueue(QueueMessages.status(outcome.status()))
                .setChanged(outcome.changed())
                .build());
  }

  @Override
  public Uni<QueueServicePurgeResponse> purge(QueueServicePurgeRequest request) {
    return calls.ask(
        (controls, caller) ->
            controls
                .queues()
                .purge(
                    caller,
                    request.getGroup(),
                    request.getFailed(),
                    request.getPreviewToken(),
                    request.getValidateOnly()),
        purged ->
            QueueServicePurgeResponse.newBuilder()
                .setPurgedJobs(purged.jobs())
                .setAtMost(purged.isAtMost())
                .setRunningJobs(purged.running())
                .setPreviewToken(request.getValidateOnly() ? purged.token() : "")
                .build());
  }
}
