package io.minikafka.coordinator;

import io.minikafka.group.result.Answer;
import io.minikafka.group.result.GroupNews;
import io.minikafka.group.share.ShareResponse;
import io.minikafka.transaction.PartitionTask;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The responses and other effects of one round (a batch of events), which are released after its
 * fsync.
 */
final class Round {
  final List<Answer> answers = new ArrayList<>();
  final List<GroupNews> news = new ArrayList<>();
  final List<PartitionTask> tasks = new ArrayList<>();
  final List<CoordinatorEvent.Query> queries = new ArrayList<>();

  /** Responses that do not wait for the fsync; see {@link EarlyResponses}. */
  final List<Answer> early = new ArrayList<>();

  /**
   * Tasks that admit transactional producers to partitions before the fsync. They precede the early
   * responses.
   */
  final List<PartitionTask> earlyTasks = new ArrayList<>();

  /** The groups whose early responses this round delays. */
  final Set<String> changedGroups = new HashSet<>();

  /** Completes when the records are durable, or with the reason why they are not. Any thread. */
  final CompletableFuture<Optional<GroupReply.Failed>> flushed = new CompletableFuture<>();

  /**
   * The size of the first record batch that the round appends to the offsets log. Only a very large
   * round appends more than one.
   */
  int bytes;

  /** Set if a shutdown request has ended the round. */
  CoordinatorEvent.@Nullable Stop stop;

  /** The IDs of this round's requests. */
  final Set<Long> asked = new HashSet<>();

  /** The number of offset commit records. */
  int commits;

  /** The number of fetched offsets in this round's responses. */
  int fetchedOffsets;

  /** Whether the state machines ran in this round. */
  boolean stepped;

  /** The next deadline, as of the state machines' last step. */
  long nextDeadlineMs = Long.MAX_VALUE;

  /** Set if this round loaded the offsets log. Loading ends the round. */
  Status.@Nullable Loaded loaded;

  boolean hasFailed() {
    return flushed.getNow(Optional.empty()).isPresent();
  }

  /** Whether this round has no other effects than the responses to fetches and receipts. */
  boolean onlyAnswersWorkers() {
    return !hasFailed()
        && news.isEmpty()
        && tasks.isEmpty()
        && queries.isEmpty()
        && answers.stream()
            .map(Answer::result)
            .allMatch(one ->
                one instanceof ShareResponse.Fetched || one instanceof ShareResponse.Settled);
  }

  /** Whether nothing in this round has to wait for an fsync. */
  boolean isEmpty() {
    return bytes == 0
        && loaded == null
        && answers.isEmpty()
        && news.isEmpty()
        && tasks.isEmpty()
        && queries.isEmpty();
  }
}
