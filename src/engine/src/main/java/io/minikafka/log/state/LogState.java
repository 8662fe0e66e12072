package io.minikafka.log.state;

import io.minikafka.log.file.DamageRange;
import io.minikafka.log.file.DamageRanges;
import io.minikafka.log.segment.ActiveSegment;
import io.minikafka.log.segment.Floor;
import io.minikafka.log.segment.LogSegment;
import io.minikafka.log.segment.SealedSegment;
import io.minikafka.log.segment.SegmentFile;
import io.minikafka.partition.PartitionStore;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One consistent, immutable state of a log. The log publishes each by one volatile write; whoever
 * reads, measures or deletes works on the one it took and needs no lock.
 *
 * @param durable all below it is on stable storage
 * @param damage what is known to be damaged
 * @param offline empty, or why nothing can be appended any more
 * @param readable false if nothing can be read either
 */
public record LogState(
    Content content,
    Epoch epoch,
    long start,
    long durable,
    DamageRanges damage,
    String offline,
    boolean readable) {

  /**
   * What is in the log.
   *
   * @param sealed oldest first
   * @param sealedBytes of these together
   * @param active null as long as nothing was ever written
   * @param endPosition where in the active segment the log ends
   * @param end log end offset
   * @param lastMarkerCrc of the last batch in the active segment; 0 if that is empty
   * @param lastAppendTime of the newest batch, ms; {@code Long.MIN_VALUE} if there is none
   */
  public record Content(
      List<SealedSegment> sealed,
      long sealedBytes,
      @Nullable ActiveSegment active,
      int endPosition,
      long end,
      int lastMarkerCrc,
      long lastAppendTime) {

    public static Content of(
        List<SealedSegment> sealed,
        @Nullable ActiveSegment active,
        int endPosition,
        long end,
        int lastMarkerCrc,
        long lastAppendTime) {
      long bytes = sealed.stream().mapToLong(SealedSegment::bytes).sum();
      return new Content(sealed, bytes, active, endPosition, end, lastMarkerCrc, lastAppendTime);
    }

    public Content withSealed(List<SealedSegment> remaining) {
      return of(remaining, active, endPosition, end, lastMarkerCrc, lastAppendTime);
    }

    /** With one segment in place of some that followed each other. */
    public Content replacing(List<SealedSegment> originals, SealedSegment fresh) {
      // Without originals, it replaces a missing file before the first local one.
      int at = originals.isEmpty() ? remoteCount() : sealed.indexOf(originals.getFirst());
      List<SealedSegment> changed = new ArrayList<>(sealed);
      changed.subList(at, at + originals.size()).clear();
      changed.add(at, fresh);
      return withSealed(List.copyOf(changed));
    }

    /** With an end that moved, and segments that were sealed on the way. */
    public Content extended(
        List<SealedSegment> justSealed,
        ActiveSegment segment,
        int position,
        long offset,
        int markerCrc,
        long appendTime) {
      return justSealed.isEmpty()
          ? new Content(sealed, sealedBytes, segment, position, offset, markerCrc, appendTime)
          : of(joined(justSealed), segment, position, offset, markerCrc, appendTime);
    }

    /** With an empty active segment; the end stays. */
    public Content rolled(SealedSegment justSealed, ActiveSegment next) {
      return of(joined(List.of(justSealed)), next, 0, end, 0, lastAppendTime);
    }

    private List<SealedSegment> joined(List<SealedSegment> justSealed) {
      return Stream.concat(sealed.stream(), justSealed.stream()).toList();
    }

    /** Bytes of all segments. */
    public long bytes() {
      return sealedBytes + endPosition;
    }

    /** The remote segments precede the local ones. */
    public int remoteCount() {
      return sealed.isEmpty() || sealed.getFirst().remote() == null
          ? 0
          : 1 + Floor.ordinal(sealed.size(), i -> sealed.get(i).remote() == null ? 1 : 0, 0);
    }

    public List<SealedSegment> remote() {
      return sealed.subList(0, remoteCount());
    }

    /** The sealed segments that are not in the bucket. */
    public List<SealedSegment> local() {
      return sealed.subList(remoteCount(), sealed.size());
    }

    /** The offset after the last remote segment; -1 if there is none. */
    public long remoteEnd() {
      int count = remoteCount();
      return count == 0 ? -1 : sealed.get(count - 1).nextOffset();
    }

    /** Including the active segment. */
    public long localBytes() {
      return remoteCount() == 0
          ? bytes()
          : endPosition + local().stream().mapToLong(SealedSegment::bytes).sum();
    }

    /** Base offset of the oldest segment; the end of the log if there is none. */
    public long firstBase() {
      if (!sealed.isEmpty()) {
        return sealed.getFirst().baseOffset();
      }
      return active == null ? end : active.baseOffset();
    }

    public int segments() {
      return sealed.size() + (active == null ? 0 : 1);
    }
  }

  /**
   * @param number the log epoch
   * @param openOffset the log end when it began
   */
  public record Epoch(int number, long openOffset) {}

  public long end() {
    return content.end;
  }

  public boolean isOffline() {
    return !offline.isEmpty();
  }

  public PartitionStore.Snapshot snapshot() {
    return new PartitionStore.Snapshot(
        epoch.number, start, durable, content.end, content.lastAppendTime, offline, readable);
  }

  LogState withContent(Content changed) {
    return new LogState(changed, epoch, start, durable, damage, offline, readable);
  }

  LogState withEpoch(Epoch changed) {
    return new LogState(content, changed, start, durable, damage, offline, readable);
  }

  LogState withDurable(long risen) {
    return new LogState(content, epoch, start, risen, damage, offline, readable);
  }

  LogState withStart(long risen, Content changed) {
    DamageRanges left = damage.from(risen, changed.firstBase());
    return new LogState(changed, epoch, risen, durable, left, offline, readable);
  }

  LogState withDamage(DamageRanges changed) {
    return new LogState(content, epoch, start, durable, changed, offline, readable);
  }

  LogState withOffline(String reason) {
    return new LogState(content, epoch, start, durable, damage, reason, readable);
  }

  /** What of the damage a reader could meet; the rest only lies in segments that hold more. */
  public List<DamageRange> damageInReach() {
    return damage.ranges().stream().filter(range -> range.to() > start).toList();
  }

  /** Whether a segment with that file is in the log. */
  public boolean holds(SegmentFile file) {
    ActiveSegment active = content.active;
    return (active != null && active.file() == file)
        || content.sealed.stream().anyMatch(segment -> segment.file() == file);
  }

  /** A segment with how far it reaches in this state. */
  public record View(LogSegment segment, long nextOffset, int bytes) {}

  /** All segments, oldest first. */
  public Stream<View> views() {
    return IntStream.range(0, viewCount()).mapToObj(this::view);
  }

  /** How many segments {@link #view} knows. */
  public int viewCount() {
    return content.segments();
  }

  /**
   * @param ordinal 0 is the oldest
   */
  public View view(int ordinal) {
    if (ordinal < content.sealed.size()) {
      SealedSegment segment = content.sealed.get(ordinal);
      return new View(segment, segment.nextOffset(), segment.bytes());
    }
    ActiveSegment active = content.active;
    if (active == null) {
      throw new IndexOutOfBoundsException(ordinal);
    }
    return new View(active, content.end, content.endPosition);
  }

  /**
   * Ordinal of the segment that holds {@code offset}, which lies in the log or is its end; −1 if
   * the file that held it is missing and none before it is there.
   */
  public int ordinalOf(long offset) {
    return Floor.ordinal(viewCount(), i -> view(i).segment().baseOffset(), offset);
  }
}
