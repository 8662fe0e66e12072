package io.minikafka.frontend.grpc;

import static io.minikafka.security.acl.Operation.DESCRIBE_CONFIGS;

import io.minikafka.admin.v1.BrokerService;
import io.minikafka.admin.v1.BrokerServiceCloseConnectionRequest;
import io.minikafka.admin.v1.BrokerServiceCloseConnectionResponse;
import io.minikafka.admin.v1.BrokerServiceDescribeHealthRequest;
import io.minikafka.admin.v1.BrokerServiceDescribeHealthResponse;
import io.minikafka.admin.v1.BrokerServiceDescribeRequest;
import io.minikafka.admin.v1.BrokerServiceDescribeResponse;
import io.minikafka.admin.v1.BrokerServiceDescribeUpgradeRequest;
import io.minikafka.admin.v1.BrokerServiceDescribeUpgradeResponse;
import io.minikafka.admin.v1.BrokerServiceFinalizeUpgradeRequest;
import io.minikafka.admin.v1.BrokerServiceFinalizeUpgradeResponse;
import io.minikafka.admin.v1.BrokerServiceListConnectionsRequest;
import io.minikafka.admin.v1.BrokerServiceListConnectionsResponse;
import io.minikafka.admin.v1.BrokerServiceResumeRetentionRequest;
import io.minikafka.admin.v1.BrokerServiceResumeRetentionResponse;
import io.minikafka.broker.BrokerAdministration;
import io.minikafka.broker.ControlPlane;
import io.minikafka.broker.HealthSources;
import io.minikafka.broker.health.Check;
import io.minikafka.broker.health.Doctor;
import io.minikafka.broker.topics.TopicAdministration;
import io.minikafka.caller.Caller;
import io.minikafka.directory.FormatVersion;
import io.minikafka.directory.HeldDeletions;
import io.minikafka.frontend.grpc.call.CallContext;
import io.minikafka.frontend.grpc.call.Calls;
import io.minikafka.frontend.grpc.convert.BrokerMessages;
import io.minikafka.frontend.grpc.convert.HealthMessages;
import io.minikafka.frontend.grpc.convert.PageToken;
import io.minikafka.frontend.http.BrokerAccess;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.quarkus.grpc.GrpcService;
import io.smallrye.mutiny.Uni;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/** Implements {@code minikafka.admin.v1.BrokerService}. Calls start on event loops. */
@GrpcService
public class BrokerGrpcService implements BrokerService {
  private static final PageToken CONNECTIONS = PageToken.of("BrokerService.ListConnections");

  private final BrokerAccess node;
  private final Calls calls;

  BrokerGrpcService(BrokerAccess broker) {
    this.node = broker;
    this.calls = new Calls("BrokerService", broker);
  }

  @Override
  public Uni<BrokerServiceDescribeResponse> describe(BrokerServiceDescribeRequest request) {
    return calls.withAccess(access -> describe(request, access));
  }

  private Uni<BrokerServiceDescribeResponse> describe(
      BrokerServiceDescribeRequest request, Access access) {
    return ask(
            (broker, _) -> broker.describe(),
            found ->
                BrokerMessages.description(
                    found.naming(access::seesTopic), request.getIncludeHistory()))
        .map(all ->
            access.allowsCluster(DESCRIBE_CONFIGS)
                ? all
                : all.toBuilder().clearChangedSettings().build());
  }

  @Override
  public Uni<BrokerServiceDescribeHealthResponse> describeHealth(
      BrokerServiceDescribeHealthRequest request) {
    return calls.ask((controls, caller) -> health(request, controls, caller), response -> response);
  }

  private CompletableFuture<Result<BrokerServiceDescribeHealthResponse>> health(
      BrokerServiceDescribeHealthRequest request, ControlPlane controls, Caller caller) {
    List<String> checks = request.getChecksList();
    if (checks.stream().anyMatch(id -> Check.withId(id).isEmpty())) {
      return Result.refusedFuture(
          Refusal.invalid(
              "checks",
              "unknown check; valid checks: " + Stream.of(Check.values()).map(Check::id).toList()));
    }
    var doctor =
        new Doctor(
            controls,
            controls.security().access(caller),
            check -> checks.isEmpty() || checks.contains(check.id()));
    CompletableFuture<List<HealthSources.Listener>> listeners =
        request.getProbe()
            ? doctor.listeners(caller, CallContext.current().local())
            : CompletableFuture.completedFuture(List.of());
    return doctor
        .check(node.cluster(), node.whyFenced(), request.getProbe())
        .thenCombine(listeners, HealthMessages::report)
        .thenApply(Result::done);
  }

  @Override
  public Uni<BrokerServiceDescribeUpgradeResponse> describeUpgrade(
      BrokerServiceDescribeUpgradeRequest request) {
    return calls.ask(
        (controls, _) -> controls.upgrade().status(),
        status ->
            BrokerServiceDescribeUpgradeResponse.newBuilder()
                .setFinalized(status.isFinalized())
                .setFormatVersion(status.format())
                .setLatestFormatVersion(FormatVersion.LATEST)
                .setOldestRelease(status.oldestRelease())
                .setBlocker(status.blocker())
                .build());
  }

  @Override
  public Uni<BrokerServiceFinalizeUpgradeResponse> finalizeUpgrade(
      BrokerServiceFinalizeUpgradeRequest request) {
    return calls.ask(
        (controls, caller) -> controls.upgrade().finalizeUpgrade(caller, request.getValidateOnly()),
        before ->
            BrokerServiceFinalizeUpgradeResponse.newBuilder()
                .setPreviousFormatVersion(before.format())
                .setFormatVersion(FormatVersion.LATEST)
                .setOldestRelease(FormatVersion.firstRelease(FormatVersion.LATEST))
                .build());
  }

  @Override
  public Uni<BrokerServiceListConnectionsResponse> listConnections(
      BrokerServiceListConnectionsRequest request) {
    return ask(
        (broker, caller) ->
            CONNECTIONS
                .number(request.getPageToken())
                .compose(after -> broker.connections(request.getPageSize(), after)),
        page ->
            BrokerServiceListConnectionsResponse.newBuilder()
                .addAllConnections(
                    page.connections().stream().map(BrokerMessages::connection).toList())
                .setNextPageToken(CONNECTIONS.after(page.next()))
                .build());
  }

  @Override
  public Uni<BrokerServiceCloseConnectionResponse> closeConnection(
      BrokerServiceCloseConnectionRequest request) {
    return ask(
        (broker, caller) -> broker.close(caller, request.getId(), request.getValidateOnly()),
        closed ->
            BrokerServiceCloseConnectionResponse.newBuilder()
                .setConnection(BrokerMessages.connection(closed))
                .build());
  }

  @Override
  public Uni<BrokerServiceResumeRetentionResponse> resumeRetention(
      BrokerServiceResumeRetentionRequest request) {
    return calls.ask(
        (controls, caller) ->
            controls
                .broker()
                .resumeRetention(
                    caller, request.getExpectedReasonsList(), request.getValidateOnly())
                .thenCompose(result ->
                    result.compose(
                        held -> resumed(controls, caller, held, request.getValidateOnly()))),
        response -> response);
  }

  private static CompletableFuture<Result<BrokerServiceResumeRetentionResponse>> resumed(
      ControlPlane controls, Caller caller, Optional<HeldDeletions> held, boolean validateOnly) {
    var response = BrokerServiceResumeRetentionResponse.newBuilder();
    held.map(BrokerMessages::hold).ifPresent(response::setHold);
    if (!validateOnly || held.isEmpty()) {
      return CompletableFuture.completedFuture(Result.done(response.build()));
    }
    TopicAdministration topics = controls.topics();
    return topics
        .previews()
        .ofHold(held.get().topics())
        .thenCompose(topics.jobWarnings(controls.security().access(caller))::ofOffsets)
        .thenApply(warnings -> Result.done(response.addAllJobWarnings(warnings).build()));
  }

  private <T, A> Uni<A> ask(
      BiFunction<BrokerAdministration, Caller, CompletableFuture<Result<T>>> question,
      Function<T, A> answer) {
    return calls.ask((controls, caller) -> question.apply(controls.broker(), caller), answer);
  }
}
