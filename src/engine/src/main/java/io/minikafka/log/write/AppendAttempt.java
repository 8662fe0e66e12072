package io.minikafka.log.write;

import io.minikafka.log.file.LogFiles;
import io.minikafka.log.segment.ActiveSegment;
import io.minikafka.log.segment.SealedSegment;
import io.minikafka.log.state.LogState;
import io.minikafka.log.state.OpenLog;
import io.minikafka.partition.StampedBatch;
import io.minikafka.record.Entry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Appends batches to a log so that readers see all of them or none. A write can fail halfway, for
 * example on a full disk, so writing and publishing are separate steps:
 *
 * <ol>
 *   <li>{@link #write} assigns each batch to a segment. If the batch does not fit in the active
 *       segment, or that segment is too old, the log rolls to a new file, named after the batch's
 *       base offset. All new files are created before any batch is written. Readers never pass the
 *       published log end, so they see nothing yet.
 *   <li>{@link #publish} indexes the batches, seals the rolled segments, and advances the log end
 *       atomically.
 *   <li>If the write failed, the caller calls {@link #undo} instead.
 * </ol>
 *
 * <p>The batches already have their offsets. They are fsynced later, according to the flush policy.
 *
 * <p>The caller holds the log's end lock, which excludes other writers. Each attempt uses a new
 * instance.
 */
final class AppendAttempt {
  private final OpenLog log;
  private final LogWriter writer;
  private final ActiveSegment active;
  private final int startPosition;
  private final List<StampedBatch> batches;

  /** The {@link #batches}, grouped by target segment. */
  private final List<Run> runs = new ArrayList<>(1);

  private final List<ActiveSegment> newSegments = new ArrayList<>(1);
  private boolean wrote;

  /**
   * The batches from index {@code from} to {@code to} − 1, written to one segment at {@code
   * position}.
   */
  private record Run(ActiveSegment segment, int position, int from, int to, int endPosition) {}

  AppendAttempt(OpenLog log, LogWriter writer, List<StampedBatch> batches) {
    this.log = log;
    this.writer = writer;
    LogState.Content before = log.state().content();
    this.active = Objects.requireNonNull(before.active());
    this.startPosition = before.endPosition();
    this.batches = batches;
  }

  void write() throws IOException {
    plan();
    long stamp = log.context().reserve().beginAppend();
    try {
      if (newSegments.isEmpty()) {
        Run only = runs.getFirst();
        writer.padding().prepare(only.segment, only.position, only.endPosition);
      }
      for (Run run : runs) {
        wrote |= run.to > run.from;
        log.context()
            .batchWriter()
            .write(run.segment.out(), batches, run.from, run.to, run.position);
      }
    } finally {
      log.context().reserve().endAppend(stamp);
    }
  }

  private void plan() throws IOException {
    ActiveSegment segment = active;
    int position = startPosition;
    int runPosition = position;
    int from = 0;
    for (int i = 0; i < batches.size(); i++) {
      StampedBatch batch = batches.get(i);
      if (writer.mustRoll(segment, position, batch)) {
        // This run is empty if the first batch causes the roll. It is added anyway, so that
        // publish() seals its segment.
        runs.add(new Run(segment, runPosition, from, i, position));
        segment = writer.newSegment(batch.baseOffset());
        newSegments.add(segment);
        position = 0;
        runPosition = 0;
        from = i;
      }
      position += batch.bytes();
    }
    runs.add(new Run(segment, runPosition, from, batches.size(), position));
  }

  /**
   * Makes the written batches part of the log, and returns the newly sealed segments, oldest first.
   */
  List<SealedSegment> publish() {
    List<SealedSegment> sealed = new ArrayList<>(newSegments.size());
    for (int i = 0; i < runs.size(); i++) {
      Run run = runs.get(i);
      int position = run.position;
      for (int b = run.from; b < run.to; b++) {
        run.segment.accept(batches.get(b), position);
        position += batches.get(b).bytes();
      }
      if (i + 1 < runs.size()) {
        ActiveSegment next = runs.get(i + 1).segment;
        sealed.add(
            run.segment.seal(next.baseOffset(), run.endPosition, log.segments().indexFiles()));
      }
    }
    Run last = runs.getLast();
    StampedBatch newest = batches.getLast();
    int crc = Entry.crc(newest.buffer(), newest.markerAt());
    log.advanceEnd(
        sealed, last.segment, last.endPosition, newest.nextOffset(), crc, newest.appendTime());
    return sealed;
  }

  /**
   * Rolls back a failed write: truncates the active segment and deletes the new segments. If the
   * rollback fails, the log goes offline.
   *
   * <p>If rejected bytes may have reached the disk, this also increments a counter, the log epoch,
   * and fsyncs the rollback. Each batch header stores its epoch, so recovery recognizes those bytes
   * as stale if they reappear after a crash.
   */
  void undo() {
    try {
      boolean cut = cutActive();
      for (ActiveSegment segment : newSegments) {
        segment.file().retire();
        log.disk().delete(LogFiles.log(log.directory(), segment.baseOffset()));
        log.sync().directoryChanged();
        cut |= wrote;
      }
      if (cut) {
        log.beginEpoch();
        force();
      }
    } catch (IOException e) {
      log.goOfflineUntilRecovery("cannot roll back a failed append: " + e.getMessage());
    }
  }

  private boolean cutActive() throws IOException {
    active.setPaddedTo(0);
    if (active.out().size() <= startPosition) {
      return false;
    }
    active.out().truncate(startPosition);
    return true;
  }

  private void force() throws IOException {
    if (!newSegments.isEmpty()) {
      log.context().forceDirectory(log.directory(), log.id().toString());
    }
    try {
      log.sync().force(active.file());
    } catch (IOException e) {
      log.fsyncFailed(e);
    }
  }
}
