package io.minikafka.frontend.grpc;

import io.minikafka.admin.v1.AclService;
import io.minikafka.admin.v1.AclServiceCreateRequest;
import io.minikafka.admin.v1.AclServiceCreateResponse;
import io.minikafka.admin.v1.AclServiceDeleteRequest;
import io.minikafka.admin.v1.AclServiceDeleteResponse;
import io.minikafka.admin.v1.AclServiceExplainRequest;
import io.minikafka.admin.v1.AclServiceExplainResponse;
import io.minikafka.admin.v1.AclServiceListRequest;
import io.minikafka.admin.v1.AclServiceListResponse;
import io.minikafka.broker.ControlPlane;
import io.minikafka.caller.Caller;
import io.minikafka.caller.UserGroups;
import io.minikafka.frontend.grpc.call.Calls;
import io.minikafka.frontend.http.BrokerAccess;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.RuleWarning;
import io.minikafka.security.RuleWarnings;
import io.minikafka.security.Security;
import io.minikafka.security.UnknownNames;
import io.minikafka.security.acl.Acl;
import io.minikafka.security.acl.Authorizer;
import io.minikafka.security.acl.Explanation;
import io.quarkus.grpc.GrpcService;
import io.smallrye.common.annotation.Blocking;
import io.smallrye.mutiny.Uni;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Manages ACLs over gRPC. */
@GrpcService
public class AclGrpcService implements AclService {
  private final Calls calls;

  AclGrpcService(BrokerAccess broker) {
    this.calls = new Calls("AclService", broker);
  }

  @Override
  @Blocking
  public Uni<AclServiceCreateResponse> create(AclServiceCreateRequest request) {
    var response = AclServiceCreateResponse.newBuilder();
    return ask(
        RuleWarnings::inNew,
        (authorizer, controls, caller) ->
            parse(request.getAclsList())
                .flatMap(acls -> rejectInvalid(acls, new RuleWarnings(controls.security())))
                .compose(acls -> {
                  response.addAllWarnings(unknownNames(controls, caller, acls));
                  return authorizer.create(caller, acls, request.getValidateOnly());
                }),
        acls -> response.addAllAcls(acls).build());
  }

  /** An ACL that has a warning of its own needs no second one. */
  private static List<String> unknownNames(ControlPlane controls, Caller caller, List<Acl> acls) {
    Security security = controls.security();
    var ruleWarnings = new RuleWarnings(security);
    return new UnknownNames(security, security.access(caller))
        .inAcls(
            acls.stream().filter(acl -> ruleWarnings.in(acl).isEmpty()).toList(),
            controls.topics().names());
  }

  @Override
  public Uni<AclServiceDeleteResponse> delete(AclServiceDeleteRequest request) {
    return ask(
        RuleWarnings::in,
        (authorizer, _, caller) ->
            parse(request.getAclsList())
                .compose(acls ->
                    authorizer.delete(
                        caller, Set.copyOf(acls)::contains, request.getValidateOnly())),
        acls -> AclServiceDeleteResponse.newBuilder().addAllAcls(acls).build());
  }

  @Override
  @Blocking
  public Uni<AclServiceListResponse> list(AclServiceListRequest request) {
    var response = AclServiceListResponse.newBuilder();
    return ask(
        RuleWarnings::in,
        (authorizer, _, _) -> {
          response.setStrict(authorizer.isStrict());
          return CompletableFuture.completedFuture(
              Result.done(
                  request.getUser().isEmpty()
                      ? authorizer.list()
                      : authorizer.list(request.getUser())));
        },
        acls -> response.addAllAcls(acls).build());
  }

  @Override
  public Uni<AclServiceExplainResponse> explain(AclServiceExplainRequest request) {
    UserGroups given =
        request.getGroupsCount() == 0
            ? UserGroups.LOCAL
            : UserGroups.ofToken(request.getGroupsList());
    UserGroups groups = request.getGroupsUnknown() ? UserGroups.UNKNOWN : given;
    Result<Acl> asked =
        Acl.parse(
            request.getPrincipal(),
            request.getHost().isEmpty() ? Acl.ANY : request.getHost(),
            request.getOperation(),
            request.getResourceType(),
            request.getResourceName(),
            false,
            false);
    return calls.ask(
        (controls, _) ->
            CompletableFuture.completedFuture(
                asked
                    .flatMap(acl -> Explanation.of(controls.security(), acl, groups))
                    .map(why -> message(why, new RuleWarnings(controls.security())))),
        response -> response);
  }

  private static AclServiceExplainResponse message(Explanation why, RuleWarnings ruleWarnings) {
    var response =
        AclServiceExplainResponse.newBuilder()
            .setAllowed(why.allowed())
            .setReason(why.reason())
            .addAllOtherAcls(messages(why.others(), ruleWarnings::in))
            .addAllNotes(why.notes());
    why.acl().ifPresent(acl -> response.setAcl(message(acl, ruleWarnings.in(acl))));
    return response.build();
  }

  private interface Action {
    CompletableFuture<Result<List<Acl>>> run(
        Authorizer authorizer, ControlPlane controls, Caller caller);
  }

  private <R> Uni<R> ask(
      BiFunction<RuleWarnings, Acl, Optional<RuleWarning>> check,
      Action action,
      Function<List<io.minikafka.admin.v1.Acl>, R> response) {
    return calls.ask(
        (controls, caller) -> {
          var ruleWarnings = new RuleWarnings(controls.security());
          return controls
              .security()
              .authorizer()
              .compose(authorizer -> action.run(authorizer, controls, caller))
              .thenApply(result ->
                  result.map(acls -> messages(acls, acl -> check.apply(ruleWarnings, acl))));
        },
        response);
  }

  private static Result<List<Acl>> rejectInvalid(List<Acl> acls, RuleWarnings ruleWarnings) {
    return acls.stream()
        .flatMap(acl -> ruleWarnings.in(acl).stream())
        .filter(warning -> warning.severity() == RuleWarning.Severity.INVALID)
        .findFirst()
        .map(warning ->
            Result.<List<Acl>>refused(
                Refusal.invalid("acls", "The ACL would never match: " + warning.reason())))
        .orElseGet(() -> Result.done(acls));
  }

  private static Result<List<Acl>> parse(List<io.minikafka.admin.v1.Acl> messages) {
    List<Acl> acls = new ArrayList<>();
    for (var sent : messages) {
      Result<Acl> parsed =
          Acl.parse(
              sent.getPrincipal(),
              sent.getHost().isEmpty() ? Acl.ANY : sent.getHost(),
              sent.getOperation(),
              sent.getResourceType(),
              sent.getResourceName(),
              sent.getPrefixed(),
              sent.getDeny());
      switch (parsed) {
        case Result.Done<Acl>(Acl acl) -> acls.add(acl);
        case Result.Refused<Acl>(Refusal why) -> {
          return Result.refused(why);
        }
      }
    }
    return Result.done(acls);
  }

  private static List<io.minikafka.admin.v1.Acl> messages(
      List<Acl> acls, Function<Acl, Optional<RuleWarning>> check) {
    return acls.stream().map(acl -> message(acl, check.apply(acl))).toList();
  }

  private static io.minikafka.admin.v1.Acl message(Acl acl, Optional<RuleWarning> warning) {
    return io.minikafka.admin.v1.Acl.newBuilder()
        .setPrincipal(acl.principal())
        .setHost(acl.host())
        .setOperation(acl.operation().name())
        .setResourceType(acl.type().name())
        .setResourceName(acl.name())
        .setPrefixed(acl.prefixed())
        .setDeny(acl.deny())
        .setWarning(warning.map(RuleWarning::reason).orElse(""))
        .setNeverMatches(warning.filter(RuleWarning::isCertain).isPresent())
        .build();
  }
}
