package io.minikafka.frontend.grpc;

import io.minikafka.admin.v1.Quota;
import io.minikafka.admin.v1.QuotaService;
import io.minikafka.admin.v1.QuotaServiceListRequest;
import io.minikafka.admin.v1.QuotaServiceListResponse;
import io.minikafka.admin.v1.QuotaServiceSetRequest;
import io.minikafka.admin.v1.QuotaServiceSetResponse;
import io.minikafka.frontend.grpc.call.Calls;
import io.minikafka.frontend.http.BrokerAccess;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.RuleWarning;
import io.minikafka.security.RuleWarnings;
import io.minikafka.security.Security;
import io.minikafka.security.UnknownNames;
import io.minikafka.security.quota.Quotas;
import io.quarkus.grpc.GrpcService;
import io.smallrye.common.annotation.Blocking;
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
  @Blocking
  public Uni<QuotaServiceSetResponse> set(QuotaServiceSetRequest request) {
    return calls.ask(
        (controls, caller) -> {
          Security security = controls.security();
          Optional<String> unknown =
              new UnknownNames(security, security.access(caller))
                  .inUser(request.getUser().replaceFirst("^User:", ""));
          return change(request, security)
              .compose(change ->
                  security
                      .quotas()
                      .alter(caller, change, expected(request), request.getValidateOnly()))
              .thenApply(
                  result -> result.map(quota -> response(message(quota, security), unknown)));
        },
        response -> response);
  }

  private static Optional<Quotas.Rates> expected(QuotaServiceSetRequest request) {
    Quota shown = request.getExpectedQuota();
    return request.hasExpectedQuota()
        ? Optional.of(
            new Quotas.Rates(shown.getProduceBytesPerSecond(), shown.getFetchBytesPerSecond()))
        : Optional.empty();
  }

  /** A quota that is removed, or has a warning of its own, gets none about its user. */
  private static QuotaServiceSetResponse response(Quota quota, Optional<String> unknownUser) {
    var response = QuotaServiceSetResponse.newBuilder().setQuota(quota);
    boolean limits = quota.getProduceBytesPerSecond() > 0 || quota.getFetchBytesPerSecond() > 0;
    unknownUser
        .filter(_ -> limits && quota.getWarning().isEmpty())
        .ifPresent(response::addWarnings);
    return response.build();
  }

  private static Result<Quotas.Change> change(QuotaServiceSetRequest request, Security security) {
    String given = request.getUser();
    if (request.getIsDefault() != given.isEmpty()) {
      return Result.refused(Refusal.invalid("user", "Set either user or is_default"));
    }
    boolean removes =
        request.getProduceBytesPerSecond() == 0 && request.getFetchBytesPerSecond() == 0;
    // Kafka's API stores the prefix as part of the name, and such a quota must stay removable.
    boolean verbatim =
        removes
            && security.quotas().list().stream().anyMatch(quota -> quota.principal().equals(given));
    String user = verbatim ? given : given.replaceFirst("^User:", "");
    Optional<RuleWarning> invalid =
        new RuleWarnings(security)
            .inQuota(user)
            .filter(one -> one.severity() == RuleWarning.Severity.INVALID);
    if (!removes && invalid.isPresent()) {
      return Result.refused(
          Refusal.invalid("user", "The quota would never apply: " + invalid.get().reason()));
    }
    return Result.done(
        new Quotas.Change(
            request.getIsDefault() ? Optional.empty() : Optional.of(user),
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
        (controls, _) -> CompletableFuture.completedFuture(Result.done(controls.security())),
        security ->
            QuotaServiceListResponse.newBuilder()
                .addAllQuotas(
                    security.quotas().list().stream()
                        .map(quota -> message(quota, security))
                        .toList())
                .build());
  }

  private static Quota message(io.minikafka.security.quota.Quota quota, Security security) {
    return Quota.newBuilder()
        .setUser(quota.principal())
        .setIsDefault(quota.isDefault())
        .setProduceBytesPerSecond(quota.produceRate())
        .setFetchBytesPerSecond(quota.fetchRate())
        .setWarning(
            new RuleWarnings(security)
                .inQuota(quota.principal())
                .map(RuleWarning::reason)
                .orElse(""))
        .build();
  }
}
