package io.minikafka.log.backup;

import io.minikafka.PartitionId;
import io.minikafka.log.remote.RemoteManifest;
import io.minikafka.log.remote.RemoteSegment;
import io.minikafka.log.state.LogState;
import io.minikafka.log.state.OpenLog;
import io.minikafka.partition.Retention;
import java.io.IOException;
import java.util.List;
import java.util.Objects;

/**
 * What a snapshot holds of one partition.
 *
 * @param lastAppendMs of the newest batch; {@code Long.MIN_VALUE} if there is none
 */
public record LogSummary(
    PartitionId id,
    String topic,
    Retention retention,
    long start,
    long durable,
    long end,
    long lastAppendMs,
    List<RemoteSegment> remote,
    SinceOpen sinceOpen) {

  /**
   * What only this process knows about the log.
   *
   * @param openOffset the log end when its epoch began
   * @param assumedStart the start that recovery took from the files, because no checkpoint had one;
   *     otherwise 0
   * @param requestedStart the highest offset of a DeleteRecords request
   * @param retentionLoweredMs when the retention was last lowered; otherwise {@code Long.MIN_VALUE}
   */
  public record SinceOpen(
      long openOffset,
      long assumedStart,
      long requestedStart,
      long retentionLoweredMs,
      boolean offline) {}

  /** Kafka Streams deletes the consumed records of such a topic twice a minute. */
  public static boolean isPurgedByStreams(String topic) {
    return topic.endsWith("-repartition");
  }

  public LogSummary withDurable(long offset) {
    return new LogSummary(
        id, topic, retention, start, offset, end, lastAppendMs, remote, sinceOpen);
  }

  static LogSummary of(String topic, OpenLog log, LogState state) {
    return new LogSummary(
        log.id(),
        topic,
        Retention.of(log.settings()),
        state.start(),
        state.durable(),
        state.end(),
        state.content().lastAppendTime(),
        remoteSegments(log, state),
        new SinceOpen(
            state.epoch().openOffset(),
            log.checkpoint().assumedStart(),
            log.checkpoint().requestedStart(),
            log.checkpoint().retentionLoweredMs(),
            state.isOffline()));
  }

  private static List<RemoteSegment> remoteSegments(OpenLog log, LogState state) {
    if (state.readable()) {
      return state.content().remote().stream()
          .map(one -> Objects.requireNonNull(one.remote()))
          .toList();
    }
    try {
      return RemoteManifest.load(log.context().disk(), log.directory()).segments();
    } catch (IOException e) {
      // A restore cannot read that list either, and the snapshot reports the log as offline.
      return List.of();
    }
  }
}
