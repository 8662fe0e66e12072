package io.minikafka.frontend.grpc;

import io.minikafka.admin.v1.AuditService;
import io.minikafka.admin.v1.AuditServiceListRequest;
import io.minikafka.admin.v1.AuditServiceListResponse;
import io.minikafka.frontend.grpc.call.Calls;
import io.minikafka.frontend.grpc.convert.AuditMessages;
import io.minikafka.frontend.http.BrokerAccess;
import io.quarkus.grpc.GrpcService;
import io.smallrye.mutiny.Uni;
import java.util.function.Function;

/** Implements {@code minikafka.admin.v1.AuditService}. Calls start on event loops. */
@GrpcService
public class AuditGrpcService implements AuditService {
  private final Calls calls;

  AuditGrpcService(BrokerAccess broker) {
    this.calls = new Calls("AuditService", broker);
  }

  @Override
  public Uni<AuditServiceListResponse> list(AuditServiceListRequest request) {
    return calls.ask(
        (controls, _) -> AuditMessages.list(controls.auditTrail().get(), request),
        Function.identity());
  }
}
