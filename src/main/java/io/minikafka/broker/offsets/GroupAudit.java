package io.minikafka.broker.offsets;

import io.minikafka.Caller;
import io.minikafka.broker.groups.GroupRefusals;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.coordinator.GroupReply;
import io.minikafka.group.GroupError;
import io.minikafka.group.GroupEvent;
import io.minikafka.group.GroupResult;
import io.minikafka.topic.Result;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * What is done to groups from outside: what the coordinator made of it, and the line in the
 * broker's log. Stateless.
 */
final class GroupAudit {
  private static final System.Logger LOG = System.getLogger(GroupAudit.class.getName());

  /** A line names no more partitions. */
  private static final int NAMED_PARTITIONS = 10;

  private GroupAudit() {}

  /**
   * One line: who did what to a group from where, and to which partitions.
   *
   * @param what for example {@code "offsets of group 'g' were set"}
   */
  static void log(Caller caller, String what, List<String> partitions) {
    Supplier<String> line =
        () ->
            "%s by %s at %s: %s%s"
                .formatted(
                    what,
                    caller.principal(),
                    caller.host().isEmpty() ? "the broker" : caller.host(),
                    partitions.isEmpty()
                        ? "no partition"
                        : String.join(
                            ", ",
                            partitions.subList(0, Math.min(NAMED_PARTITIONS, partitions.size()))),
                    partitions.size() > NAMED_PARTITIONS
                        ? " and %d more".formatted(partitions.size() - NAMED_PARTITIONS)
                        : "");
    LOG.log(Level.INFO, line);
  }

  static String inWords(PartitionReset reset) {
    return "%s-%d %s → %s"
        .formatted(
            reset.topic(),
            reset.partition(),
            reset.oldOffset().isPresent() ? reset.oldOffset().getAsLong() : "none",
            reset.newOffset().isPresent() ? reset.newOffset().getAsLong() : "none");
  }

  /** Sends an administrative event to the coordinator. */
  static <T> CompletableFuture<Result<T>> ask(
      Coordinator coordinator, Class<T> expected, LongFunction<GroupEvent> event) {
    CompletableFuture<GroupReply> reply = new CompletableFuture<>();
    coordinator.ask(0, event, reply::complete);
    return reply.thenApply(got -> result(got).map(expected::cast));
  }

  /** What the coordinator answered, or why it refused. */
  private static Result<GroupResult> result(GroupReply reply) {
    return switch (reply) {
      case GroupReply.Failed failed -> Result.refused(GroupRefusals.of(failed));
      case GroupReply.Answered(GroupResult.Refused(GroupError error, String message)) ->
          Result.refused(GroupRefusals.of(error, message));
      case GroupReply.Answered(GroupResult result) -> Result.done(result);
    };
  }
}
