package io.minikafka.log.remote.offload;

import io.minikafka.log.file.DamageRange;
import io.minikafka.log.remote.RemoteSegment;
import io.minikafka.log.segment.SealedSegment;
import io.minikafka.log.state.LogState;
import io.minikafka.partition.Retention;
import io.minikafka.partition.StoreSettings;
import io.minikafka.partition.Tiering;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides which local segments move to the bucket, and which of them share a remote segment. */
final class OffloadRules {
  /** One offload takes further segments up to this size. */
  private static final int MAX_UPLOAD_BYTES = 64 << 20;

  /** Each is open during the upload. Small segments share the requests and fsyncs of one. */
  private static final int MAX_UPLOAD_SEGMENTS = 64;

  /** Objects are deleted by whole segments, so they can outlive retention by this fraction. */
  private static final int RETENTION_FRACTION = 8;

  /**
   * One offload.
   *
   * @param extended the remote segment that grows; null to begin a new one
   */
  record Plan(@Nullable SealedSegment extended, List<SealedSegment> sources) {
    List<SealedSegment> originals() {
      return Stream.concat(Stream.ofNullable(extended), sources.stream()).toList();
    }
  }

  private OffloadRules() {}

  /** The oldest local sealed segments, as far as they are past their local retention. May block. */
  static List<SealedSegment> due(LogState state, StoreSettings settings, long nowMs)
      throws IOException {
    Tiering tiering = settings.tiering();
    // Startup reads the internal logs, and must not need the bucket.
    if (!tiering.enabled() || settings.internal()) {
      return List.of();
    }
    List<SealedSegment> local = state.content().local();
    long maxMs = tiering.localRetentionMs();
    long maxBytes = tiering.localRetentionBytes();
    if (local.isEmpty() || (maxMs == Tiering.NO_DELAY && maxBytes == Tiering.NO_DELAY)) {
      return local;
    }
    long remaining = state.content().localBytes();
    int count = 0;
    for (SealedSegment segment : local) {
      remaining -= segment.bytes();
      if (!(maxBytes >= 0 && remaining >= maxBytes)
          && !(maxMs >= 0 && segment.lastAppendTime() <= nowMs - maxMs)) {
        break;
      }
      count++;
    }
    return local.subList(0, count);
  }

  /** The offset of the first corrupt segment that is not in the bucket. No offload passes it. */
  static long firstCorrupt(LogState state) {
    long remoteEnd = state.content().remoteEnd();
    return state.damage().ranges().stream()
        .mapToLong(DamageRange::segmentBase)
        .filter(base -> base >= remoteEnd)
        .findFirst()
        .orElse(Long.MAX_VALUE);
  }

  /**
   * May block.
   *
   * @param ready at least one segment, beginning with the oldest local one
   */
  static Plan plan(
      LogState state, StoreSettings settings, List<SealedSegment> ready, boolean mayExtend)
      throws IOException {
    List<SealedSegment> remote = state.content().remote();
    SealedSegment extended =
        mayExtend
                && !remote.isEmpty()
                && isExtensible(remote.getLast(), state, settings)
                && fits(remote.getLast(), remote.getLast().bytes(), ready.getFirst(), settings)
            ? remote.getLast()
            : null;
    SealedSegment first = extended == null ? ready.getFirst() : extended;
    long before = extended == null ? 0 : extended.bytes();
    long added = ready.getFirst().bytes();
    int count = 1;
    while (count < Math.min(ready.size(), MAX_UPLOAD_SEGMENTS)
        && added + ready.get(count).bytes() <= MAX_UPLOAD_BYTES
        && fits(first, before + added, ready.get(count), settings)) {
      added += ready.get(count++).bytes();
    }
    return new Plan(extended, ready.subList(0, count));
  }

  /** Compaction merges segments itself, and would have to begin again if one grew. */
  private static boolean isExtensible(
      SealedSegment segment, LogState state, StoreSettings settings) {
    return !settings.cleanup().compacts()
        && Objects.requireNonNull(segment.remote()).parts() < RemoteSegment.MAX_PARTS
        && segment.baseOffset() >= state.start()
        && state.damage().in(segment.baseOffset()).isEmpty();
  }

  /** Whether a remote segment that begins like {@code first} and has this size can take another. */
  private static boolean fits(
      SealedSegment first, long bytes, SealedSegment next, StoreSettings settings)
      throws IOException {
    long maxBytes =
        settings.cleanup().compacts() ? settings.segmentBytes() : RemoteSegment.MAX_BYTES;
    if (settings.retentionBytes() >= 0) {
      maxBytes = Math.min(maxBytes, settings.retentionBytes() / RETENTION_FRACTION);
    }
    long limitMs =
        Math.min(
            settings.retentionMs() < 0 ? Long.MAX_VALUE : settings.retentionMs(),
            Retention.of(settings).finishedMs());
    return bytes + next.bytes() <= maxBytes
        && next.nextOffset() - first.baseOffset() <= Integer.MAX_VALUE
        && (limitMs == Long.MAX_VALUE
            || next.lastAppendTime() <= first.firstAppendTime() + limitMs / RETENTION_FRACTION);
  }
}
