package io.minikafka.log.state;

import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.file.OffsetRange;
import io.minikafka.log.recovery.RecoveredLog;
import io.minikafka.log.remote.RemoteManifest;
import io.minikafka.log.remote.RemoteSegment;
import io.minikafka.log.remote.RemoteStore;
import io.minikafka.log.segment.ActiveSegment;
import io.minikafka.log.segment.HotBlocks;
import io.minikafka.log.segment.IndexFiles;
import io.minikafka.log.segment.LogSegment;
import io.minikafka.log.segment.OffloadedSegment;
import io.minikafka.log.segment.SealedSegment;
import io.minikafka.log.segment.SegmentFile;
import io.minikafka.log.segment.SegmentIndexes;
import io.minikafka.log.segment.SegmentOutput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Creates the segments of one log, and counts their open files and indexes against the broker-wide
 * limits. Any thread.
 */
public final class LogSegments {
  private final OpenLog log;
  private final IndexFiles indexFiles;

  LogSegments(OpenLog log) {
    this.log = log;
    this.indexFiles =
        new IndexFiles(
            log.disk(),
            log.directory(),
            () -> log.settings().indexIntervalBytes(),
            log::rules,
            () -> log.state().damage(),
            log.damage()::add,
            log.context().openSegments());
  }

  LogState.Content open(RecoveredLog recovered) throws IOException {
    List<SealedSegment> sealed = new ArrayList<>();
    recovered.remote().forEach(one -> sealed.add(remote(one)));
    for (RecoveredLog.Sealed one : recovered.sealed()) {
      sealed.add(
          sealed(new OffsetRange(one.baseOffset(), one.nextOffset()), one.bytes(), null, null));
    }
    RecoveredLog.Active last = recovered.active().orElse(null);
    ActiveSegment active = null;
    if (last != null) {
      Path file = LogFiles.log(log.directory(), last.baseOffset());
      active = active(last.baseOffset(), log.disk().open(file, Disk.Mode.WRITE), last.indexes());
    }
    return LogState.Content.of(
        List.copyOf(sealed),
        active,
        last == null ? 0 : last.bytes(),
        recovered.end(),
        recovered.lastMarkerCrc(),
        recovered.lastAppendTime());
  }

  public IndexFiles indexFiles() {
    return indexFiles;
  }

  /**
   * Creates a sealed segment for an already durable file. {@code open} and {@code indexes} are
   * given for a rewritten segment, and null for a recovered one.
   */
  public SealedSegment sealed(
      OffsetRange range, int bytes, @Nullable DiskFile open, @Nullable SegmentIndexes indexes) {
    return new SealedSegment(
        range, bytes, file(range.from(), open), hotBlocks(), indexFiles, indexes, true);
  }

  public SealedSegment remote(RemoteSegment stored) {
    RemoteStore store = log.context().bucket().orElseThrow().store();
    return new OffloadedSegment(
        stored, store, file(stored.baseOffset(), null), hotBlocks(), indexFiles);
  }

  /**
   * Durably replaces the list of remote segments. Call within {@link LogLocks#changeSegments}.
   * After an exception, either the file is unchanged or the log is offline.
   *
   * @param trimmed true if the change only drops segments below the checkpointed log start.
   *     Recovery would repeat such a change, so a crash may safely lose it.
   */
  public void saveManifest(List<SealedSegment> remote, boolean trimmed) throws IOException {
    assert log.locks().holdsSegments() : "needs the segments lock";
    var manifest =
        new RemoteManifest(
            log.state().epoch().number(),
            remote.stream().map(s -> Objects.requireNonNull(s.remote())).toList());
    // Offload and retention free a full disk, so they may use the reserved disk space.
    log.context()
        .reserve()
        .runMakingRoom(() -> log.forcing(() -> manifest.write(log.disk(), log.directory())));
    try {
      if (!trimmed || !log.disk().omitsOrderingFsyncs()) {
        log.context().forceDirectory(log.directory(), log.id().toString());
      }
    } catch (IOException e) {
      log.goOfflineUntilRecovery(
          "restart the broker to finish a change of its remote segments: " + e.getMessage());
      throw e;
    }
  }

  public ActiveSegment active(long baseOffset, DiskFile out, SegmentIndexes indexes) {
    var output = new SegmentOutput(out, log.context().timers());
    return new ActiveSegment(baseOffset, file(baseOffset, out), output, indexes, hotBlocks());
  }

  /** Call after using a segment's descriptor or indexes. */
  public void used(LogSegment segment) {
    if (segment instanceof SealedSegment sealed) {
      log.context().openSegments().used(sealed);
    }
  }

  /** Call for a segment that has left the log. Reads in flight can still finish. */
  public void retire(SealedSegment segment) {
    log.context().openSegments().forget(segment);
    segment.retire();
  }

  public void accountActiveIndexes() {
    ActiveSegment active = log.state().content().active();
    if (active != null) {
      log.context().activeIndexes().update(log.id(), active.indexes());
    }
  }

  private SegmentFile file(long baseOffset, @Nullable DiskFile open) {
    return new SegmentFile(log.disk(), log.directory(), baseOffset, log.context().pins(), open);
  }

  private HotBlocks hotBlocks() {
    return new HotBlocks(log.context().accessedBytes());
  }
}
