package io.minikafka.app;

import io.minikafka.app.bucket.BucketRuntime;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.group.Groups;
import io.minikafka.log.LogDirectory;
import io.minikafka.log.RestoreState;
import io.minikafka.log.StartKind;
import io.minikafka.log.recoverypoint.CleanStop;
import io.minikafka.text.LossAdvice;
import io.minikafka.topic.Topic;
import io.minikafka.topic.Topics;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a start does about records that a restore or crash may have lost: epochs, gaps and fencing.
 * The engine calls the three steps in order. Blocks.
 */
record LossRecovery(LogDirectory logs, @Nullable BucketRuntime bucket) {
  private static final System.Logger LOG = System.getLogger(LossRecovery.class.getName());

  /** Decides the {@link StartKind}; see {@link CleanStop}. */
  void beforeLogsOpen() {
    if (!hasCleanStopState()) {
      return;
    }
    RestoreState restore = logs.restoreState();
    boolean lossless =
        restore.hasNewLeaderEpoch()
            && CleanStop.wasLossless(logs.meta(), restore.leaderEpochs().orElseThrow().current());
    if (lossless) {
      LOG.log(Level.INFO, "The restore has lost nothing, so groups and transactions continue");
    }
    restore.decideKind(lossless, CleanStop.isPublished(logs.meta()) && !revokeCleanStop());
  }

  void afterLogsRecovered(Topics topics, int offsetGap, boolean isCluster) {
    logs.startGaps(offsetGap, id -> topics.topic(id).map(Topic::isConsumable).orElse(true));
    if (logs.restoreState().followsLossyRestore()) {
      LOG.log(Level.INFO, "The restore may have lost records. " + LossAdvice.TEXT);
    }
    logs.crashLosses().startEpoch(isCluster ? Optional.empty() : BootId.read());
  }

  void afterGroupsLoaded(Coordinator coordinator) {
    logs.crashLosses()
        .finish(
            () -> coordinator.query(Groups::loweredCommits).exceptionally(_ -> Set.of()).join(),
            lost -> coordinator.recordsLost(lost).join());
    // Otherwise it has fenced nobody, and the next start must.
    if (coordinator.hasServed()) {
      markComplete();
    }
  }

  private boolean revokeCleanStop() {
    Optional<String> error =
        bucket == null
            ? Optional.of("no bucket is set")
            : bucket.handover().revokeCleanStop(logs.meta());
    error.ifPresent(reason ->
        LOG.log(
            Level.WARNING,
            "Fencing transactional producers and group members, because this start cannot be recorded in the bucket: {0}",
            reason));
    return error.isEmpty();
  }

  private void markComplete() {
    try {
      logs.restoreState().clearRestoredFlag();
      if (hasCleanStopState() && CleanStop.isPublished(logs.meta())) {
        CleanStop.forget(logs.meta());
      }
    } catch (IOException e) {
      LOG.log(
          Level.WARNING, "The next start may fence transactional producers: {0}", e.getMessage());
    }
  }

  /** Keeps a broker that never had a bucket from loading the bucket's classes. */
  private boolean hasCleanStopState() {
    try {
      return logs.meta().read(CleanStop.META_NAME).isPresent();
    } catch (IOException corrupt) {
      return true;
    }
  }
}
