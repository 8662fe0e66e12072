package io.minikafka.frontend.grpc;

import io.minikafka.admin.v1.UserService;
import io.minikafka.admin.v1.UserServiceCreateRequest;
import io.minikafka.admin.v1.UserServiceCreateResponse;
import io.minikafka.admin.v1.UserServiceDeleteRequest;
import io.minikafka.admin.v1.UserServiceDeleteResponse;
import io.minikafka.admin.v1.UserServiceListRequest;
import io.minikafka.admin.v1.UserServiceListResponse;
import io.minikafka.admin.v1.UserServiceSetGroupsRequest;
import io.minikafka.admin.v1.UserServiceSetGroupsResponse;
import io.minikafka.admin.v1.UserServiceSetPasswordRequest;
import io.minikafka.admin.v1.UserServiceSetPasswordResponse;
import io.minikafka.caller.Caller;
import io.minikafka.caller.UserGroups;
import io.minikafka.frontend.grpc.call.Calls;
import io.minikafka.frontend.http.BrokerAccess;
import io.minikafka.protocol.Authenticate;
import io.minikafka.result.Result;
import io.minikafka.security.Security;
import io.minikafka.security.login.User;
import io.minikafka.security.login.Users;
import io.quarkus.grpc.GrpcService;
import io.smallrye.mutiny.Uni;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** Implements {@code minikafka.admin.v1.UserService}. Calls start on event loops. */
@GrpcService
public class UserGrpcService implements UserService {
  private final Calls calls;

  UserGrpcService(BrokerAccess broker) {
    this.calls = new Calls("UserService", broker);
  }

  @Override
  public Uni<UserServiceCreateResponse> create(UserServiceCreateRequest request) {
    return calls.ask(
        (controls, caller) ->
            controls
                .security()
                .users()
                .create(
                    caller,
                    request.getName(),
                    request.getPassword(),
                    Set.copyOf(request.getGroupsList()),
                    request.getValidateOnly()),
        _ ->
            UserServiceCreateResponse.newBuilder()
                .addAllGroups(new TreeSet<>(request.getGroupsList()))
                .build());
  }

  @Override
  public Uni<UserServiceSetGroupsResponse> setGroups(UserServiceSetGroupsRequest request) {
    return calls.ask(
        (controls, caller) ->
            controls
                .security()
                .users()
                .setGroups(
                    caller,
                    request.getName(),
                    request.hasExpectedGroups()
                        ? Optional.of(Set.copyOf(request.getExpectedGroups().getNamesList()))
                        : Optional.empty(),
                    Set.copyOf(request.getGroupsList()),
                    request.getValidateOnly()),
        _ -> UserServiceSetGroupsResponse.getDefaultInstance());
  }

  @Override
  public Uni<UserServiceSetPasswordResponse> setPassword(UserServiceSetPasswordRequest request) {
    return calls.ask(
        (controls, caller) -> replacePassword(controls.security().users(), caller, request),
        unchanged -> UserServiceSetPasswordResponse.newBuilder().setUnchanged(unchanged).build());
  }

  /** Compares only a password that the caller could replace, so never that of a built-in user. */
  private static CompletableFuture<Result<Boolean>> replacePassword(
      Users users, Caller caller, UserServiceSetPasswordRequest request) {
    var change =
        users.setPassword(
            caller, request.getName(), request.getPassword(), request.getValidateOnly());
    if (!request.getValidateOnly()) {
      return change.thenApply(result -> result.map(_ -> false));
    }
    return change.thenCompose(result ->
        result.compose(
            name -> users.hasPassword(name, request.getPassword()).thenApply(Result::done)));
  }

  @Override
  public Uni<UserServiceDeleteResponse> delete(UserServiceDeleteRequest request) {
    return calls.ask(
        (controls, caller) ->
            controls
                .security()
                .users()
                .delete(caller, request.getName(), request.getValidateOnly()),
        _ -> UserServiceDeleteResponse.getDefaultInstance());
  }

  @Override
  public Uni<UserServiceListResponse> list(UserServiceListRequest request) {
    return calls.ask(
        (controls, caller) ->
            CompletableFuture.completedFuture(Result.done(listing(controls.security(), caller))),
        response -> response);
  }

  private static UserServiceListResponse listing(Security security, Caller caller) {
    Set<String> groups =
        caller.groups().equals(UserGroups.LOCAL)
            ? security.users().find(caller.principal()).map(User::groups).orElse(Set.of())
            : caller.groups().names();
    var response =
        UserServiceListResponse.newBuilder()
            .setCaller(caller.principal())
            .addAllCallerGroups(new TreeSet<>(groups))
            .setCallerGroupsUnknown(caller.groups().equals(UserGroups.UNKNOWN))
            .setCallerUnrestricted(security.access(caller).isUnrestricted());
    for (User user : security.users().list()) {
      response
          .addUsersBuilder()
          .setName(user.name())
          .setBuiltIn(security.users().isBuiltIn(user.name()))
          .setSuperuser(security.isSuperUser(user.name()))
          .addAllGroups(user.sortedGroups())
          .addMechanisms(Authenticate.PLAIN)
          .addAllMechanisms(
              user.credentials().stream()
                  .map(credential -> credential.scram().mechanism())
                  .sorted()
                  .toList());
    }
    return response.build();
  }
}
