package io.minikafka.frontend.grpc;

import io.minikafka.admin.v1.Quota;
import io.minikafka.admin.v1.QuotaService;
import io.minikafka.admin.v1.QuotaServiceListRequest;
import io.minikafka.admin.v1.QuotaServiceListResponse;
import io.minikafka.admin.v1.QuotaServiceSetRequest;
import io.minikafka.admin.v1.QuotaServiceSetResponse;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.Quotas;
import io.quarkus.grpc.GrpcService;
import io.smallrye.mutiny.Uni;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** Implements {@code minikafka.admin.v1.QuotaService}. Calls start on event loops. */
@GrpcService
public class QuotaGrpcService implements QuotaService {
  private final Calls calls;

  QuotaGrpcService(BrokerAccess broker) {
    this.calls = new Calls("QuotaService", broker);
  }

  @Override
  public Uni<QuotaServiceSetResponse> set(QuotaServiceSetRequest request) {
    return calls.ask(
        (controls, caller) ->
            change(request)
                .compose(
                    change ->
                        controls
                            .security()
                            .quotas()
                            .alter(caller, change, request.getValidateOnly())),
        quota -> QuotaServiceSetResponse.newBuilder().setQuota(message(quota)).build());
  }

  private static Result<Quotas.Change> change(QuotaServiceSetRequest request) {
    if (request.getIsDefault() != request.getUser().isEmpty()) {
      return Result.refused(Refusal.invalid("user", "Set either user or is_default"));
    }
    return Result.done(
        new Quotas.Change(
            request.getIsDefault()
                ? Optional.empty()
                : Optional.of(request.getUser().replaceFirst("^User:", "")),
            request.hasProduceBytesPerSecond()
                ? OptionalLong.of(request.getProduceBytesPerSecond())
                : OptionalLong.empty(),
            request.hasFetchBytesPerSecond()
                ? OptionalLong.of(request.getFetchBytesPerSecond())
                : OptionalLong.empty()));
  }

  @Override
  public Uni<QuotaServiceListResponse> list(QuotaServiceListRequest request) {
    return calls.ask(
        (controls, _) ->
            CompletableFuture.completedFuture(Result.done(controls.security().quotas().list())),
        quotas ->
            QuotaServiceListResponse.newBuilder()
                .addAllQuotas(quotas.stream().map(QuotaGrpcService::message).toList())
                .build());
  }

  private static Quota message(io.minikafka.security.Quota quota) {
    return Quota.newBuilder()
        .setUser(quota.principal())
        .setIsDefault(quota.isDefault())
        .setProduceBytesPerSecond(quota.produceRate())
        .setFetchBytesPerSecond(quota.fetchRate())
        .build();
  }
}
