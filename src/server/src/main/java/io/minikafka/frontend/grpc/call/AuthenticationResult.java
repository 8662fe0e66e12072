package io.minikafka.frontend.grpc.call;

import io.grpc.ServerCall;
import io.grpc.StatusRuntimeException;
import io.minikafka.caller.Caller;
import io.minikafka.caller.UserGroups;
import io.minikafka.frontend.http.RequestHeaders;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.login.Authenticator;
import io.minikafka.security.login.Login;
import io.vertx.core.Vertx;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The result of authenticating a call. Both components are null if it needs no authentication. */
public record AuthenticationResult(
    @Nullable Login login, @Nullable StatusRuntimeException refusal) {
  public static final AuthenticationResult OPEN = new AuthenticationResult(null, null);
  public static final String HEALTH_SERVICE = "grpc.health.v1.Health/";

  public static AuthenticationResult of(Result<Login> result) {
    return switch (result) {
      case Result.Done<Login>(Login verified) -> new AuthenticationResult(verified, null);
      case Result.Refused<Login>(Refusal why) -> new AuthenticationResult(null, Statuses.of(why));
    };
  }

  String principal() {
    return login == null ? Caller.ANONYMOUS : login.principal();
  }

  UserGroups groups() {
    return login == null ? UserGroups.LOCAL : login.groups();
  }

  /** Closes the call and returns true if it is not, or no longer, authenticated. */
  boolean refuses(ServerCall<?, ?> call) {
    if (refusal != null) {
      call.close(refusal.getStatus(), Objects.requireNonNull(refusal.getTrailers()));
      return true;
    }
    if (login != null && (login.isRevoked() || login.isExpired())) {
      Statuses.refuse(call, Refusal.of(BrokerError.UNAUTHENTICATED, login.whyEnded()));
      return true;
    }
    return false;
  }

  /** Ends a stream on revocation or expiry. A unary call that has started may finish. */
  void watch(ServerCall<?, ?> call, CompletableFuture<Void> over) {
    if (login != null && !call.getMethodDescriptor().getType().serverSendsOneMessage()) {
      var _ = over.thenRun(login.whenRevoked(() -> refuses(call)));
      var _ = over.thenRun(login.whenExpired(() -> refuses(call)));
    }
  }

  /** The result for the call that is starting on this thread. A call without one is refused. */
  static AuthenticationResult current(ServerCall<?, ?> call) {
    if (call.getMethodDescriptor().getFullMethodName().startsWith(HEALTH_SERVICE)) {
      return OPEN;
    }
    AuthenticationResult result = Vertx.currentContext().getLocal(AuthenticationResult.class);
    return result != null
        ? result
        : AuthenticationResult.of(
            Result.refused(
                BrokerError.UNAUTHENTICATED,
                Authenticator.whyRequired(null, RequestHeaders.CREDENTIALS)));
  }
}
