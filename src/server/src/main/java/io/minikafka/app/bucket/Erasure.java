package io.minikafka.app.bucket;

import io.minikafka.Counted;
import io.minikafka.PartitionId;
import io.minikafka.log.DirectoryErasure;
import io.minikafka.log.recoverypoint.BucketBackup;
import io.minikafka.log.recoverypoint.PartMonitor;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.topic.Topics;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionException;

/**
 * Removes every copy of deleted records. After a failure or a crash, it can be repeated.
 *
 * <ol>
 *   <li>Read all live records, and refuse if any are corrupt or missing.
 *   <li>Rewrite the segments that begin with deleted records.
 *   <li>Store a point without deleted bytes, check its objects, and drop all other points.
 *   <li>Remove the copies in the journal, the cache and a cluster's ledgers.
 * </ol>
 */
final class Erasure {
  private static final int MAX_NAMED_PARTITIONS = 20;
  private static final Refusal STALE =
      Refusal.sincePreview(
          "a topic or records were deleted, retention was lowered or the broker restarted");

  private final BucketBackup backup;
  private final PartMonitor parts;
  private final DirectoryErasure directory;
  private final Topics topics;

  Erasure(BucketBackup backup, PartMonitor parts, DirectoryErasure directory, Topics topics) {
    this.backup = backup;
    this.parts = parts;
    this.directory = directory;
    this.topics = topics;
  }

  /**
   * Returns the places that may still hold deleted records. Blocks.
   *
   * @param onPointsDropped runs after step 3
   */
  synchronized Result<List<String>> run(
      OptionalLong expectedDeletions, boolean validateOnly, Runnable onPointsDropped) {
    parts.checkNow().join();
    if (backup.status().problems() > 0 || !parts.missing().isEmpty()) {
      return Result.refused(BrokerError.NOT_POSSIBLE, BucketBackup.HISTORY_NEEDED);
    }
    try {
      if (validateOnly) {
        return Result.done(directory.uncovered());
      }
      Optional<PartitionId> corrupt = directory.findCorruptLog();
      if (corrupt.isPresent()) {
        return Result.refused(
            BrokerError.NOT_POSSIBLE,
            "%s-%d has corrupt or unreadable records, and the history may have the only copy; run 'minikafka log verify'"
                .formatted(
                    topics
                        .nameOf(corrupt.get().topicId())
                        .orElse(corrupt.get().topicId().toString()),
                    corrupt.get().partition()));
      }
      // Steps 1 and 2 can take long, so the precondition is checked after each.
      if (isStale(expectedDeletions)) {
        return Result.refused(STALE);
      }
      List<String> remaining = describe(directory.rewriteFirstSegments());
      if (isStale(expectedDeletions)) {
        return Result.refused(STALE);
      }
      backup.eraseHistory().join();
      onPointsDropped.run();
      directory.eraseCopies();
      remaining.addAll(directory.uncovered());
      return Result.done(remaining);
    } catch (CompletionException e) {
      return BucketMonitor.result(List.of(), e);
    } catch (IOException e) {
      return Result.refused(
          BrokerError.STORAGE_FAILED,
          "copies of deleted records remain: %s; fix that and repeat the command"
              .formatted(e.getMessage()));
    }
  }

  private boolean isStale(OptionalLong expectedDeletions) {
    return expectedDeletions.stream().anyMatch(expected -> expected != topics.deletions());
  }

  private List<String> describe(Map<PartitionId, String> failures) {
    List<String> all = new ArrayList<>();
    failures.forEach((id, why) ->
        topics
            .nameOf(id.topicId())
            .ifPresent(topic ->
                all.add(
                    "the deleted records of %s-%d: %s; fix that and repeat the command"
                        .formatted(topic, id.partition(), why))));
    Collections.sort(all);
    int unnamed = all.size() - MAX_NAMED_PARTITIONS;
    if (unnamed > 0) {
      all.subList(MAX_NAMED_PARTITIONS, all.size()).clear();
      all.add("the deleted records of " + Counted.of(unnamed, "more partition"));
    }
    return all;
  }
}
