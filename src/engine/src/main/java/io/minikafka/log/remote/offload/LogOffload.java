package io.minikafka.log.remote.offload;

import io.minikafka.bucket.BucketException;
import io.minikafka.log.remote.RemoteSegment;
import io.minikafka.log.remote.offload.RemoteSegmentWriter.CorruptSourceException;
import io.minikafka.log.remote.offload.RemoteSegmentWriter.Source;
import io.minikafka.log.segment.SealedSegment;
import io.minikafka.log.segment.SegmentFile;
import io.minikafka.log.state.LogState;
import io.minikafka.log.state.OpenLog;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;

/** Offloads the segments of one log. Any thread, with one {@link #run} at a time. */
final class LogOffload {
  private final OpenLog log;

  /** When each waiting segment was first seen, by its next offset. Guarded by this. */
  private final NavigableMap<Long, Long> waitingSinceMs = new TreeMap<>();

  /** Whether an offload is queued or running. */
  final AtomicBoolean busy = new AtomicBoolean();

  final Backoff backoff = new Backoff();

  /** False after the last remote segment's footer turned out to be missing. */
  private volatile boolean mayExtend = true;

  /** The bytes that should be in the bucket by now, and how long the oldest have waited. */
  record Lag(long bytes, long ms) {}

  LogOffload(OpenLog log) {
    this.log = log;
  }

  OpenLog log() {
    return log;
  }

  /** May block. */
  List<SealedSegment> due(LogState state) throws IOException {
    try {
      // Append times in the future would keep segments local, and an early offload loses nothing.
      long nowMs =
          log.appendMarks().isEmpty() ? log.context().wallClock().millis() : Long.MAX_VALUE;
      return OffloadRules.due(state, log.settings(), nowMs);
    } catch (NoSuchFileException e) {
      if (log.isClosed() || !state.equals(log.state())) {
        return List.of();
      }
      throw e;
    }
  }

  synchronized Lag lag(List<SealedSegment> due, long nowMs) {
    if (due.isEmpty()) {
      waitingSinceMs.clear();
      return new Lag(0, 0);
    }
    waitingSinceMs.headMap(due.getFirst().baseOffset(), true).clear();
    waitingSinceMs.putIfAbsent(due.getLast().nextOffset(), nowMs);
    return new Lag(
        due.stream().mapToLong(SealedSegment::bytes).sum(),
        nowMs - waitingSinceMs.firstEntry().getValue());
  }

  /** The first of the due segments that are durable, stable and intact. */
  List<SealedSegment> ready(LogState state, List<SealedSegment> due) {
    if (log.isClosed() || state.isOffline()) {
      return List.of();
    }
    long limit =
        Math.min(
            Math.min(state.durable(), log.transactions().firstUnstableOffset()),
            OffloadRules.firstCorrupt(state));
    return due.stream().takeWhile(s -> s.isForced() && s.nextOffset() <= limit).toList();
  }

  /** Startup replays producer state from here on, and must not need the bucket for that. */
  long savedProducersEnd() {
    return log.context().producers().hasSnapshot() ? log.producers().savedEnd() : Long.MAX_VALUE;
  }

  /** The next offload, if a segment is ready and covered by the saved snapshots. Blocks. */
  Optional<OffloadRules.Plan> plan(LogState state) throws IOException {
    long producersEnd = savedProducersEnd();
    List<SealedSegment> ready = below(producersEnd, ready(state, due(state)));
    if (!ready.isEmpty() && log.transactions().inUse()) {
      if (log.transactions().savedEnd() < ready.getLast().nextOffset()) {
        log.transactions().save();
      }
      ready = below(log.transactions().savedEnd(), ready);
    }
    return ready.isEmpty()
        ? Optional.empty()
        : Optional.of(OffloadRules.plan(state, log.settings(), ready, mayExtend));
  }

  private static List<SealedSegment> below(long offset, List<SealedSegment> segments) {
    return segments.stream().takeWhile(segment -> segment.nextOffset() <= offset).toList();
  }

  /**
   * Returns the bytes that moved; 0 if the log has changed since the plan was made. Blocks.
   *
   * @param planned the state that the plan is based on
   */
  long run(LogState planned, OffloadRules.Plan plan) throws IOException {
    List<SegmentFile.Lease> leases = new ArrayList<>();
    SealedSegment extended = plan.extended();
    try (var upload = new RemoteUpload(log, extended == null ? null : extended.remote())) {
      List<Source> sources = new ArrayList<>();
      for (SealedSegment segment : plan.sources()) {
        leases.add(segment.file().use());
        Path path = log.context().mode().evictsSegments() ? null : segment.file().path();
        sources.add(
            new Source(
                leases.getLast().file(),
                path,
                segment.baseOffset(),
                segment.nextOffset(),
                segment.bytes()));
      }
      RemoteSegment uploaded = upload.upload(sources, false);
      try (var _ = log.locks().changeSegments()) {
        if (!isUnchanged(planned, plan)) {
          return 0;
        }
        // Recovery expects a segment to begin where the remote ones end.
        log.context().orderNames(log.directory(), log.id().toString());
        upload.commit(plan.originals(), uploaded, List.of());
      }
      mayExtend = true;
      return sources.stream().mapToLong(Source::bytes).sum();
    } catch (CorruptSourceException e) {
      plan.sources().stream()
          .filter(segment -> segment.baseOffset() == e.baseOffset())
          .forEach(segment -> log.damage().add(segment, e.damage()));
      throw e;
    } catch (BucketException e) {
      mayExtend = mayExtend && e.kind() != BucketException.Kind.MISSING;
      throw e;
    } finally {
      leases.forEach(SegmentFile.Lease::close);
      plan.sources().forEach(log.segments()::used);
    }
  }

  /** False after retention, compaction or a repair has interfered, or corruption was found. */
  private boolean isUnchanged(LogState planned, OffloadRules.Plan plan) {
    LogState now = log.state();
    return !log.isClosed()
        && !now.isOffline()
        && now.epoch().equals(planned.epoch())
        && now.damage().equals(planned.damage())
        && now.content().sealed().containsAll(plan.originals());
  }
}
