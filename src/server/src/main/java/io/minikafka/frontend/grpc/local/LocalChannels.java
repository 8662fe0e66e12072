package io.minikafka.frontend.grpc.local;

import com.google.protobuf.Message;
import io.grpc.Attributes;
import io.grpc.BindableService;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptors;
import io.grpc.ServerMethodDefinition;
import io.minikafka.audit.AuditAction;
import io.minikafka.audit.EventDraft;
import io.minikafka.broker.ControlPlane;
import io.minikafka.caller.Caller;
import io.minikafka.caller.UserGroups;
import io.minikafka.frontend.grpc.call.AuthenticationResult;
import io.minikafka.frontend.grpc.call.CallContext;
import io.minikafka.frontend.grpc.call.GrpcRules;
import io.minikafka.frontend.grpc.call.Statuses;
import io.minikafka.frontend.grpc.call.StreamLimit;
import io.minikafka.frontend.http.BrokerAccess;
import io.minikafka.frontend.http.ClientOrigin;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.Security;
import io.minikafka.security.acl.Access;
import io.minikafka.security.login.Authenticator;
import io.minikafka.security.login.Login;
import io.quarkus.grpc.GrpcService;
import io.vertx.core.Context;
import io.vertx.core.http.HttpServerRequest;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Singleton;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Gives the web console channels to the admin services of this process. A call passes the same
 * interceptors as one from the network, with the visitor's identity and address. A loopback
 * connection would hide the address from ACLs and the client certificate from authentication.
 *
 * <p>Use it on threads that may block. Failures are {@link io.grpc.StatusRuntimeException}s.
 */
@Singleton
public class LocalChannels {
  private static final String BEARER = "Bearer ";

  private final BrokerAccess broker;
  private final Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();

  LocalChannels(
      BrokerAccess broker,
      @GrpcService Instance<BindableService> services,
      CallContext context,
      StreamLimit streamLimit) {
    this.broker = broker;
    for (BindableService service : services) {
      ServerInterceptors.intercept(service, streamLimit, context)
          .getMethods()
          .forEach(method -> methods.put(method.getMethodDescriptor().getFullMethodName(), method));
    }
  }

  /**
   * The identity in a request's bearer token, which an authenticating proxy may add, or in its
   * client certificate. Empty if the request needs a password.
   */
  public Optional<Identity> identify(HttpServerRequest request, CompletableFuture<Void> over) {
    if (!broker.requiresAuthentication()) {
      return Optional.of(Identity.ANONYMOUS);
    }
    String header = Objects.requireNonNullElse(request.getHeader("authorization"), "");
    return header.regionMatches(true, 0, BEARER, 0, BEARER.length())
        ? Optional.of(
            await(
                authenticator()
                    .token(source(request, over), header.substring(BEARER.length()).strip())))
        : client(request).subject().flatMap(authenticator()::certificateSubject).map(Identity::new);
  }

  /** Checks a password. Failures are delayed, counted and logged like those of a gRPC call. */
  public Identity logIn(
      HttpServerRequest request, CompletableFuture<Void> over, String user, String password) {
    return await(authenticator().password(source(request, over), user, password));
  }

  /** The identity of an account that the console's identity provider has authenticated. */
  public Identity singleSignOn(String account, UserGroups groups, Identity.Profile profile) {
    return new Identity(orThrow(authenticator().singleSignOn(account, groups)), profile);
  }

  /** The groups whose allows apply to a visitor, in order. */
  public List<String> groups(Identity identity) {
    Set<String> names =
        identity.groups().equals(UserGroups.LOCAL)
            ? security().users().groups(identity.name())
            : identity.groups().names();
    return names.stream().sorted().toList();
  }

  /** Counts and logs a failure that the console has detected itself. */
  public void reportFailedLogin(HttpServerRequest request, String message) {
    var _ = authenticator().refuse(source(request, new CompletableFuture<>()), message);
  }

  /** Waits for the audit event, as the next method does. */
  public void recordLogin(Identity identity, HttpServerRequest request) {
    String groups = String.join(",", groups(identity));
    record(
        AuditAction.CONSOLE_LOGIN,
        identity,
        request,
        event ->
            event
                .detail("name", identity.profile().name())
                .detail("email", identity.profile().email())
                .detail("groups", groups)
                .detail(
                    "groupsUnknown", identity.groups().equals(UserGroups.UNKNOWN) ? "true" : ""));
  }

  public void recordLogout(Identity identity, HttpServerRequest request) {
    record(AuditAction.CONSOLE_LOGOUT, identity, request, _ -> {});
  }

  private void record(
      AuditAction action,
      Identity identity,
      HttpServerRequest request,
      Consumer<EventDraft> describe) {
    if (broker.state() instanceof BrokerAccess.State.Serving(ControlPlane controls)) {
      var caller = new Caller(0, identity.name(), "console", client(request).host());
      controls.security().audit().access(caller, action, "", describe).join();
    }
  }

  /** The visitor's address, also if a standby has relayed the request. */
  public String host(HttpServerRequest request) {
    return client(request).host();
  }

  private ClientOrigin client(HttpServerRequest request) {
    return ClientOrigin.of(request, broker).orElseThrow();
  }

  private Authenticator.Source source(HttpServerRequest request, CompletableFuture<Void> over) {
    return new Authenticator.Source("grpc", client(request).host(), over);
  }

  private static Identity await(CompletableFuture<Result<Login>> check) {
    return new Identity(orThrow(check.join()));
  }

  private static Login orThrow(Result<Login> result) {
    return switch (result) {
      case Result.Done<Login>(Login login) -> login;
      case Result.Refused<Login>(Refusal why) -> throw Statuses.of(why);
    };
  }

  private Authenticator authenticator() {
    return security().authenticator();
  }

  private Security security() {
    return controls().security();
  }

  private ControlPlane controls() {
    return switch (broker.state()) {
      case BrokerAccess.State.Serving(ControlPlane controls) -> controls;
      case BrokerAccess.State.Unavailable unavailable -> throw Statuses.of(unavailable);
    };
  }

  /** What the calls of this visitor will be allowed to do, so that a page offers nothing else. */
  public Access access(Identity identity, HttpServerRequest request) {
    return identity.isAnonymous()
        ? Access.UNRESTRICTED
        : security()
            .access(new Caller(0, identity.name(), "", client(request).host(), identity.groups()));
  }

  /** Tells whether a call with this access would be authorized, without logging a denial. */
  public Predicate<Message> rules(Access access) {
    return access.isUnrestricted() ? _ -> true : new GrpcRules(access, controls())::allows;
  }

  /**
   * A channel for unary and server-streaming calls on behalf of an HTTP request.
   *
   * @param loop the request's Vert.x context
   * @param over cancels the open calls when it completes
   */
  public Channel open(
      Identity identity, HttpServerRequest request, Context loop, CompletableFuture<Void> over) {
    var peer = client(request).address();
    var origin =
        new LocalCall.Origin(
            new AuthenticationResult(identity.login, null),
            Attributes.newBuilder().set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, peer).build(),
            loop,
            over);
    return new Channel() {
      @Override
      public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
        return new LocalCall<>(method, options, handler(method), origin);
      }

      @Override
      public String authority() {
        return "local";
      }
    };
  }

  @SuppressWarnings("unchecked") // Stubs and services are generated from the same definition.
  private <Q, A> ServerCallHandler<Q, A> handler(MethodDescriptor<Q, A> method) {
    return (ServerCallHandler<Q, A>)
        Objects.requireNonNull(methods.get(method.getFullMethodName())).getServerCallHandler();
  }
}
