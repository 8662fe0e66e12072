package io.minikafka.frontend.kafka.group;

import static io.minikafka.security.acl.Operation.DELETE;
import static io.minikafka.security.acl.Operation.DESCRIBE;
import static io.minikafka.security.acl.ResourceType.GROUP;

import io.minikafka.coordinator.Coordinator;
import io.minikafka.frontend.kafka.AuthorizedOperations;
import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaCall;
import io.minikafka.frontend.kafka.KafkaErrors;
import io.minikafka.group.Groups;
import io.minikafka.result.Echo;
import io.minikafka.result.Result;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.protocol.Errors;

/** DescribeGroups, ListGroups and DeleteGroups, for groups of every kind. */
final class GroupAdminHandler {
  private static final int DESCRIBE_REPORTS_UNKNOWN_GROUP = 6;

  private final KafkaBroker broker;
  private final Coordinator coordinator;

  GroupAdminHandler(KafkaBroker broker) {
    this.broker = broker;
    this.coordinator = broker.data().coordinator();
  }

  void describe(DescribeGroupsRequestData request, KafkaCall call) {
    List<String> names = request.groups().stream().distinct().toList();
    call.respond(
        coordinator
            .query(groups ->
                names.stream().map(name -> describe(groups, name, request, call)).toList())
            .exceptionally(failure -> {
              short error = call.noteError(unavailable(failure));
              return names.stream()
                  .map(name -> new DescribedGroup().setGroupId(name).setErrorCode(error))
                  .toList();
            })
            .thenApply(new DescribeGroupsResponseData()::setGroups));
  }

  private DescribedGroup describe(
      Groups groups, String name, DescribeGroupsRequestData request, KafkaCall call) {
    if (call.access().denies(DESCRIBE, GROUP, name)) {
      return new DescribedGroup()
          .setGroupId(name)
          .setErrorCode(call.noteError(Errors.GROUP_AUTHORIZATION_FAILED));
    }
    Optional<DescribedGroup> found = new GroupViews(broker, groups).describe(name);
    DescribedGroup group =
        found.orElseGet(() -> new DescribedGroup().setGroupId(name).setGroupState("Dead"));
    if (found.isEmpty() && call.version() >= DESCRIBE_REPORTS_UNKNOWN_GROUP) {
      return group
          .setErrorCode(call.noteError(Errors.GROUP_ID_NOT_FOUND))
          .setErrorMessage("Group %s not found.".formatted(Echo.of(name)));
    }
    return request.includeAuthorizedOperations()
        ? group.setAuthorizedOperations(AuthorizedOperations.group(call.access(), name))
        : group;
  }

  void list(ListGroupsRequestData request, KafkaCall call) {
    Predicate<String> states = filter(request.statesFilter());
    Predicate<String> types = filter(request.typesFilter());
    var response = new ListGroupsResponseData();
    call.respond(
        coordinator
            .query(groups ->
                new GroupViews(broker, groups)
                    .list()
                    .filter(group -> call.access().seesGroup(group.groupId()))
                    .filter(
                        group -> states.test(group.groupState()) && types.test(group.groupType()))
                    .toList())
            .thenApply(response::setGroups)
            .exceptionally(failure -> response.setErrorCode(unavailable(failure).code())));
  }

  private static Predicate<String> filter(List<String> values) {
    Set<String> accepted = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    values.forEach(value -> accepted.add(value.trim()));
    return value -> accepted.isEmpty() || accepted.contains(value);
  }

  void delete(DeleteGroupsRequestData request, KafkaCall call) {
    var deletions =
        request.groupsNames().stream().distinct().map(name -> delete(name, call)).toList();
    call.respond(
        CoordinatorCalls.all(deletions)
            .thenApply(results -> {
              var response = new DeleteGroupsResponseData();
              response.results().addAll(results);
              return response;
            }));
  }

  private CompletableFuture<DeletableGroupResult> delete(String name, KafkaCall call) {
    if (call.access().denies(DELETE, GROUP, name)) {
      return CompletableFuture.completedFuture(
          new DeletableGroupResult()
              .setGroupId(name)
              .setErrorCode(call.noteError(Errors.GROUP_AUTHORIZATION_FAILED)));
    }
    return broker
        .controls()
        .deletions()
        .group(call.caller(), name, "", false)
        .thenApply(result ->
            result instanceof Result.Refused<?>(var why)
                ? KafkaErrors.ofDeleteGroups(why.error())
                : Errors.NONE)
        .thenApply(error ->
            new DeletableGroupResult().setGroupId(name).setErrorCode(call.noteError(error)));
  }

  static Errors unavailable(Throwable failure) {
    return KafkaErrors.ofCoordinator(Coordinator.RefusedException.refusal(failure).error());
  }
}
