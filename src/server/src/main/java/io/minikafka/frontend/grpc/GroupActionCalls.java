package io.minikafka.frontend.grpc;

import static io.minikafka.security.acl.Operation.READ;
import static io.minikafka.security.acl.ResourceType.TOPIC;

import io.minikafka.admin.v1.GroupActions;
import io.minikafka.admin.v1.GroupServiceDeleteRequest;
import io.minikafka.admin.v1.GroupServiceUndoOffsetResetRequest;
import io.minikafka.broker.ControlPlane;
import io.minikafka.broker.groups.GroupReport;
import io.minikafka.caller.Caller;
import io.minikafka.frontend.grpc.call.GrpcRules;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * Finds out which calls on a group would be accepted, by validating them. It logs no denial,
 * because the caller has not attempted any of them. Never blocks.
 */
final class GroupActionCalls {
  private GroupActionCalls() {}

  /**
   * @param report with the topics that the caller may not describe
   */
  static CompletableFuture<GroupActions> find(
      ControlPlane controls, Caller caller, String group, GroupReport report) {
    Access access = controls.security().access(caller).quiet();
    var rules = new GrpcRules(access, controls);
    boolean readsAllTopics =
        report.lag().partitions().stream()
            .allMatch(one -> access.allows(READ, TOPIC, one.partition().topic()));
    CompletableFuture<Boolean> undo =
        rules.allows(GroupServiceUndoOffsetResetRequest.newBuilder().setGroup(group).build())
            ? isDone(
                controls.resets().undo(access, caller, group, OptionalLong.empty(), true, true))
            : CompletableFuture.completedFuture(false);
    CompletableFuture<Boolean> delete =
        rules.allows(GroupServiceDeleteRequest.newBuilder().setGroup(group).build())
            ? isDone(controls.deletions().group(caller, group, "", true))
            : CompletableFuture.completedFuture(false);
    CompletableFuture<Boolean> letters = controls.deadLetters().mayList(access, group);
    return CompletableFuture.allOf(undo, delete, letters)
        .thenApply(_ ->
            GroupActions.newBuilder()
                .setReadAllTopics(readsAllTopics)
                .setUndoOffsetReset(undo.join())
                .setDelete(delete.join())
                .setListDeadLetters(letters.join())
                .build());
  }

  private static <T> CompletableFuture<Boolean> isDone(CompletableFuture<Result<T>> call) {
    return call.thenApply(result -> result instanceof Result.Done<T>);
  }
}
