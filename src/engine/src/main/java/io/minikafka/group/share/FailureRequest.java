package io.minikafka.group.share;

import io.minikafka.PartitionId;
import io.minikafka.group.EventContext;
import io.minikafka.group.FailedRecords;
import io.minikafka.group.GroupEvent.Effect;
import io.minikafka.group.GroupRequest;
import io.minikafka.group.record.FailedRange;
import io.minikafka.group.record.GroupRecord.FailedPage;
import io.minikafka.group.result.GroupResult;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A change of a share group's {@link FailedRecords}. Its archived pages come from the offsets log.
 * Immutable.
 */
public sealed interface FailureRequest extends GroupRequest {
  /**
   * Adds the positions of the group's dead letters.
   *
   * @param written applied in the same event, so that the failed count does not drop in between
   */
  record AddLetters(
      PartitionId partition,
      List<FailedRange> letters,
      Optional<ShareRequest.DeadLettersWritten> written)
      implements FailureRequest {}

  /**
   * Dismisses failed records or dead letters, which then cannot be sent back. It also ends the
   * group's count of forgotten failures.
   *
   * @param offsets ascending. With dead letters, all earlier ones are dismissed too.
   * @param archived the pages that overlap the offsets
   */
  record Dismiss(Map<PartitionId, List<OffsetRange>> offsets, List<FailedPage> archived)
      implements FailureRequest {}

  /**
   * Replaces archived pages with one that lacks their reruns and their offsets below {@code from}.
   * The jobs that a reset has queued again get a second page, so that each page counts exactly.
   */
  record Merge(PartitionId partition, List<FailedPage> archived, long from)
      implements FailureRequest {}

  @Override
  default void handle(EventContext context, long ticket, String group) {
    if (!(context.table.group(group).orElse(null) instanceof ShareGroup share)) {
      // The letters of a deleted group need no confirmation.
      context.answer(
          ticket, this instanceof AddLetters ? new GroupResult.Done() : RedriveRules.MOVED);
      return;
    }
    var rules = new RedriveRules(context, share);
    context.answer(
        ticket,
        switch (this) {
          case AddLetters add -> rules.on(add);
          case Dismiss dismiss -> rules.on(dismiss);
          case Merge merge -> rules.on(merge);
        });
  }

  @Override
  default Effect effect() {
    return Effect.WRITE;
  }
}
