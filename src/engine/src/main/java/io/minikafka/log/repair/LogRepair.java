package io.minikafka.log.repair;

import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.disk.DiskFullException;
import io.minikafka.disk.OpenFileLimitException;
import io.minikafka.log.compact.GroupCleaning;
import io.minikafka.log.compact.LogCompactor;
import io.minikafka.log.compact.SegmentReplacement;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.file.OffsetRange;
import io.minikafka.log.file.SegmentSwap;
import io.minikafka.log.flush.LogFlusher;
import io.minikafka.log.repair.RepairPlan.Outcome;
import io.minikafka.log.repair.RepairPlan.Piece;
import io.minikafka.log.segment.ActiveSegment;
import io.minikafka.log.segment.LogSegment;
import io.minikafka.log.segment.OffloadedSegment;
import io.minikafka.log.segment.SealedSegment;
import io.minikafka.log.segment.SegmentScan;
import io.minikafka.log.segment.Window;
import io.minikafka.log.state.IoSupplier;
import io.minikafka.log.state.OpenLog;
import io.minikafka.log.write.LogWriter;
import io.minikafka.partition.admin.RepairAction;
import io.minikafka.partition.admin.RepairResult;
import io.minikafka.result.BrokerError;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Removes a corrupt range from an open log. There are two kinds of repair: a skip discards only
 * that range, and a truncation also discards everything after it.
 *
 * <p>A repair first copies the bytes to be discarded to the quarantine directory. It then writes
 * and verifies a replacement segment without them. Finally, a skip commits with one rename, and a
 * truncation with a checkpoint of the new log end (see {@link NewEnd}).
 *
 * <p>A failure before the commit leaves the records unchanged, although a corrupt active segment
 * may have been rolled. A failure after the commit takes the log offline, and a restart completes
 * the repair.
 *
 * <p>Thread-safe; blocks. Only one repair or compaction of a log runs at a time.
 */
public final class LogRepair {
  private static final RepairResult.Refused CLOSED =
      new RepairResult.Refused(BrokerError.UNKNOWN_TOPIC, "the partition was closed");

  private static final RepairResult.Refused GIVEN_UP =
      new RepairResult.Refused(BrokerError.NOT_DAMAGED, "retention has deleted the segment");

  private final OpenLog log;
  private final LogWriter writer;
  private final LogFlusher flusher;
  private final LogCompactor compactor;

  /** Runs after the end of the log has changed, before the next append. */
  private final Runnable onNewEnd;

  public LogRepair(
      OpenLog log,
      LogWriter writer,
      LogFlusher flusher,
      LogCompactor compactor,
      Runnable onNewEnd) {
    this.onNewEnd = onNewEnd;
    this.log = log;
    this.writer = writer;
    this.flusher = flusher;
    this.compactor = compactor;
  }

  public RepairResult run(RepairAction action, long offset, boolean validateOnly)
      throws IOException {
    RepairResult result;
    try {
      result = validateOnly ? plan(action, offset) : repair(action, offset);
    } catch (NoSuchFileException e) {
      if (log.isClosed()) {
        return CLOSED;
      }
      if (log.state().damage().at(offset).isEmpty()) {
        return gone();
      }
      throw e;
    }
    if (!validateOnly && result instanceof RepairResult.Done(var repair)) {
      boolean cut = repair.action() == RepairAction.CUT;
      log.context().observer().onRepaired(log.id(), repair.lostFrom(), repair.lostTo(), cut);
    }
    return result;
  }

  private RepairResult plan(RepairAction action, long offset) throws IOException {
    try (Window window = new Window()) {
      return switch (new RepairPlanner(log, window).plan(action, offset)) {
        case Outcome.Refused(RepairResult.Refused why) -> why;
        case Outcome.Planned(RepairPlan plan) -> new RepairResult.Done(plan.described());
      };
    }
  }

  private RepairResult repair(RepairAction action, long offset) throws IOException {
    try (Window window = new Window()) {
      RepairPlanner planner = new RepairPlanner(log, window);
      return compactor.exclusively(
          CLOSED,
          () ->
              switch (planner.plan(action, offset)) {
                case Outcome.Refused(RepairResult.Refused why) -> why;
                case Outcome.Planned(RepairPlan plan) ->
                    plan.way() == RepairPlan.Way.NEW_END
                        ? replaceTail(planner, window, action, offset)
                        : swap(window, plan);
              });
    }
  }

  // Repairs that replace a segment.

  private RepairResult swap(Window window, RepairPlan plan) throws IOException {
    try {
      List<SealedSegment> originals = new ArrayList<>();
      if (plan.segment().isPresent()) {
        SealedSegment sealed = sealed(plan.segment().get());
        if (sealed == null) {
          return log.isClosed()
              ? CLOSED
              : new RepairResult.Refused(
                  BrokerError.NOT_POSSIBLE, "the segment changed during the repair; try again");
        }
        originals.add(sealed);
      }
      RepairResult result = withCopies(plan, () -> putInPlace(window, plan, originals));
      if (result instanceof RepairResult.Done) {
        log.damage().saveIfPossible();
      }
      return result;
    } catch (DiskFullException | OpenFileLimitException e) {
      return noRoom(e);
    }
  }

  private @Nullable SealedSegment sealed(LogSegment segment) throws IOException {
    return switch (segment) {
      case SealedSegment sealed -> {
        log.forcing(() -> force(sealed));
        yield sealed;
      }
      case ActiveSegment active -> {
        SealedSegment sealed = writer.seal(active).orElse(null);
        if (sealed != null) {
          sealed.saveIndexes();
          log.forcing(flusher::flush);
        }
        yield sealed;
      }
    };
  }

  /** A recently sealed segment may not be fsynced yet. */
  private void force(SealedSegment sealed) throws IOException {
    if (!sealed.isForced()) {
      flusher.flush();
    }
  }

  private boolean putInPlace(Window window, RepairPlan plan, List<SealedSegment> originals)
      throws IOException {
    OffsetRange range =
        originals.isEmpty()
            ? new OffsetRange(plan.range().from(), plan.range().to())
            : new OffsetRange(originals.getFirst().baseOffset(), originals.getFirst().nextOffset());
    compactor.forget();
    SegmentSwap swap =
        new SegmentSwap(log.disk(), log.directory(), range, log.disk()::forceDirectory);
    DiskFile out = swap.create();
    boolean given = false;
    try {
      RepairedSegment fresh = new RepairedSegment(log, window, plan.range(), out);
      if (!originals.isEmpty()) {
        SealedSegment original = originals.getFirst();
        try (var lease = original.file().use()) {
          fresh.copy(lease.file(), 0, plan.range().fromPosition());
          fresh.gap();
          fresh.copy(lease.file(), plan.range().toPosition(), original.bytes());
        }
      } else {
        fresh.gap();
      }
      SegmentScan check = fresh.checked(range, false);
      given = true;
      return new SegmentReplacement(log, originals, range, Optional.of(fresh.left(check)))
          .putInPlace(new GroupCleaning.Result.Written(out, fresh.bytes(), check.indexes(), 0));
    } finally {
      if (!given) {
        out.close();
        swap.abort();
      }
    }
  }

  // Repairs that replace the log's tail.

  private RepairResult replaceTail(
      RepairPlanner planner, Window window, RepairAction action, long offset) throws IOException {
    RepairResult result;
    try (var _ = log.locks().changeSegments();
        var _ = log.locks().changeEnd()) {
      result =
          flusher.afterFlush(() -> {
            // Plan again, now that the locks keep the log from changing.
            return switch (planner.plan(action, offset)) {
              case Outcome.Refused(RepairResult.Refused why) -> why;
              case Outcome.Planned(RepairPlan plan) -> replaceTail(window, plan);
            };
          });
      onNewEnd.run();
    } catch (DiskFullException | OpenFileLimitException e) {
      return noRoom(e);
    }
    if (result instanceof RepairResult.Done(var repair)) {
      log.listener().onRepaired(repair.end());
      log.context().checkpoints().soon();
    }
    return result;
  }

  private RepairResult replaceTail(Window window, RepairPlan plan) throws IOException {
    if (plan.way() != RepairPlan.Way.NEW_END) {
      return new RepairResult.Refused(
          BrokerError.NOT_POSSIBLE, "the log changed during the repair; try again");
    }
    return withCopies(
        plan,
        () -> {
          compactor.forget();
          return new NewEnd(log, window, plan).make();
        });
  }

  // Quarantine copies.

  /**
   * Copies the affected bytes to the quarantine directory, and then runs {@code change}, which
   * returns false if nothing is left to repair.
   */
  private RepairResult withCopies(RepairPlan plan, IoSupplier<Boolean> change) throws IOException {
    List<Path> copies = new ArrayList<>();
    String offlineBefore = log.state().offline();
    boolean changed = false;
    try {
      for (Piece piece : plan.pieces()) {
        copies.add(copy(plan, piece));
      }
      changed = change.run();
    } catch (DiskFullException | OpenFileLimitException e) {
      return noRoom(e);
    } finally {
      boolean asBefore =
          log.state().offline().equals(offlineBefore) && !log.context().failure().hasOccurred();
      if (!changed && asBefore) {
        forget(copies);
      }
    }
    if (!changed) {
      return gone();
    }
    Path data = log.context().data();
    return new RepairResult.Done(
        plan.described()
            .withCopies(copies.stream().map(copy -> data.relativize(copy).toString()).toList()));
  }

  private RepairResult gone() {
    return log.isClosed() ? CLOSED : GIVEN_UP;
  }

  private Path copy(RepairPlan plan, Piece piece) throws IOException {
    if (plan.segment().orElse(null) instanceof OffloadedSegment remote) {
      try (var lease = remote.file().use()) {
        return log.context()
            .quarantine()
            .keep(log.id(), piece.base(), lease.file(), piece.from(), piece.to());
      }
    }
    Path file = LogFiles.log(log.directory(), piece.base());
    try (DiskFile in = log.disk().open(file, Disk.Mode.READ)) {
      return log.context().quarantine().keep(log.id(), piece.base(), in, piece.from(), piece.to());
    }
  }

  private void forget(List<Path> copies) {
    for (Path copy : copies) {
      try {
        log.context().quarantine().forget(copy);
      } catch (IOException e) {
        System.getLogger(LogRepair.class.getName())
            .log(System.Logger.Level.DEBUG, "Cannot delete an unused quarantine copy", e);
      }
    }
  }

  private static RepairResult noRoom(IOException cause) {
    return new RepairResult.Refused(
        BrokerError.DISK_FULL, "not enough disk space for the repair: " + cause.getMessage());
  }
}
