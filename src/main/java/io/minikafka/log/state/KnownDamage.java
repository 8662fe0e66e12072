package io.minikafka.log.state;

import io.minikafka.disk.DiskFullException;
import io.minikafka.disk.OpenFileLimitException;
import io.minikafka.disk.Replication;
import io.minikafka.log.file.DamageFile;
import io.minikafka.log.file.DamageRange;
import io.minikafka.log.file.DamageRanges;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.segment.LogSegment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Takes into the state of an open log what was found to be damaged, tells of it and writes it down,
 * so that the next start knows it too, until {@link #end}.
 *
 * <p>Any thread; blocks.
 */
public final class KnownDamage {
  private final OpenLog log;

  /** Guarded by this. */
  private boolean ended;

  KnownDamage(OpenLog log) {
    this.log = log;
  }

  /** Somebody has read what is not as it was written. */
  public void add(List<DamageRange> found) {
    note(now -> true, found, now -> now);
  }

  /**
   * Some bytes of a segment are not as they were written. Without effect if the segment is not in
   * the log any more.
   */
  public void add(LogSegment segment, List<DamageRange> found) {
    note(now -> now.holds(segment.file()), found, now -> now);
  }

  /**
   * The same by somebody who has read every byte of the segment up to a position: what is known to
   * be damaged from the same place on, but further, is good there.
   *
   * @param found with everything that is bad up to there
   */
  public Look addAll(LogSegment segment, List<DamageRange> found, int toPosition) {
    return note(now -> now.holds(segment.file()), found, now -> now.narrowed(found, toPosition));
  }

  /**
   * What a look at every byte has changed.
   *
   * @param fresh what was not known
   * @param narrowed whether less is damaged than was known
   */
  public record Look(List<DamageRange> fresh, boolean narrowed) {}

  private Look note(
      Predicate<LogState> counts, List<DamageRange> found, UnaryOperator<DamageRanges> narrowing) {
    long nowMs = log.context().wallClock().millis();
    if (!isInEveryCopy(found, nowMs)) {
      return new Look(List.of(), false);
    }
    List<DamageRange> fresh = new ArrayList<>();
    AtomicBoolean narrowed = new AtomicBoolean();
    log.update(
        now -> {
          fresh.clear();
          narrowed.set(false);
          if (!counts.test(now)) {
            return now;
          }
          DamageRanges left = narrowing.apply(now.damage());
          narrowed.set(left != now.damage());
          for (DamageRange range : found) {
            if (now.damage().widened(List.of(range), nowMs) != now.damage()) {
              fresh.add(range);
            }
          }
          return now.withDamage(left.widened(found, nowMs));
        });
    for (DamageRange range : fresh) {
      log.context().observer().onDamage(log.id(), range.from(), range.to(), range.what());
    }
    if (narrowed.get() || !fresh.isEmpty()) {
      writeDown();
    }
    return new Look(fresh, narrowed.get());
  }

  /** False if new corruption may be only in this broker's copy of a replicated segment. */
  private boolean isInEveryCopy(List<DamageRange> found, long nowMs) {
    Optional<Replication> replication = log.disk().replication();
    DamageRanges known = log.state().damage();
    if (replication.isEmpty() || known.widened(found, nowMs).equals(known)) {
      return true;
    }
    try {
      for (long base : found.stream().map(DamageRange::segmentBase).distinct().toList()) {
        replication.get().verifyLocalCopy(LogFiles.log(log.directory(), base));
      }
      return true;
    } catch (IOException e) {
      System.getLogger(KnownDamage.class.getName())
          .log(System.Logger.Level.DEBUG, "Cannot confirm the corrupt ranges", e);
      return false;
    }
  }

  private void writeDown() {
    try {
      // First: what stands behind damage is known to have been durable by the checkpoint alone.
      log.context().checkpoints().write();
      saveIfPossible();
    } catch (DiskFullException | OpenFileLimitException e) {
      warnNotSaved(e);
    } catch (IOException e) {
      // Told already, and final.
      System.getLogger(KnownDamage.class.getName())
          .log(System.Logger.Level.DEBUG, "Cannot save the corrupt ranges", e);
    }
  }

  /**
   * Writes down what is known to be damaged. A failure is final for the data directory, unless it
   * was for want of room or descriptors.
   */
  public synchronized void saveIfPossible() throws IOException {
    try {
      if (!ended) {
        log.forcing(() -> DamageFile.save(log.disk(), log.directory(), log.state().damage()));
      }
    } catch (DiskFullException | OpenFileLimitException e) {
      warnNotSaved(e);
    }
  }

  private void warnNotSaved(IOException e) {
    String message = "Cannot save the corrupt ranges of {0}; a later scan will update them: {1}";
    System.getLogger(KnownDamage.class.getName())
        .log(System.Logger.Level.WARNING, message, log.id(), e.getMessage());
  }

  /** The log is closed, and its directory may go: nothing is written there any more. */
  public synchronized void end() {
    ended = true;
  }
}
