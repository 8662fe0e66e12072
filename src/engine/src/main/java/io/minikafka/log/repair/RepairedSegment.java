package io.minikafka.log.repair;

import io.minikafka.disk.DiskFile;
import io.minikafka.log.file.DamageRange;
import io.minikafka.log.file.DamageRanges;
import io.minikafka.log.file.OffsetRange;
import io.minikafka.log.segment.ClosingGap;
import io.minikafka.log.segment.GapEntry;
import io.minikafka.log.segment.SegmentScan;
import io.minikafka.log.segment.Window;
import io.minikafka.log.state.OpenLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Optional;

/**
 * The file of a segment with a gap in the place of damage: written from front to back, then forced
 * and read whole. One thread; whoever made the file closes it or gives it away.
 */
final class RepairedSegment {
  private final OpenLog log;
  private final Window window;
  private final DamageRange range;
  private final DiskFile out;
  private int bytes;

  /**
   * @param window for it alone
   * @param range what is repaired
   * @param out empty
   */
  RepairedSegment(OpenLog log, Window window, DamageRange range, DiskFile out) {
    this.log = log;
    this.window = window;
    this.range = range;
    this.out = out;
  }

  int bytes() {
    return bytes;
  }

  void copy(DiskFile in, int from, int to) throws IOException {
    in.copyTo(out, from, to, bytes);
    bytes += Math.max(0, to - from);
  }

  /** In the place of the damage. */
  void gap() throws IOException {
    ByteBuffer gap = ByteBuffer.allocate(GapEntry.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    for (long offset = range.from(); offset < range.to(); ) {
      int span = (int) Math.min(Integer.MAX_VALUE, range.to() - offset);
      GapEntry.writeLost(gap, 0, offset, span);
      out.write(gap.clear(), bytes);
      bytes += GapEntry.BYTES;
      offset += span;
    }
  }

  /**
   * Forces what was written and reads it. If the log ends with a batch without its last records it
   * gets a {@link ClosingGap}.
   *
   * @param offsets what the segment holds now
   * @param isEnd whether the log ends there, which it cannot with damage
   * @return what was found, other damage too
   * @throws IOException if the range that was repaired is not good now
   */
  SegmentScan checked(OffsetRange offsets, boolean isEnd) throws IOException {
    log.forcing(out::force);
    int interval = log.settings().indexIntervalBytes();
    window.open(out, bytes);
    SegmentScan check =
        new SegmentScan(window, log.rules(), offsets.from(), offsets.to(), 0, interval).run();
    check.indexes().finishTimes();
    for (DamageRange bad : check.damage()) {
      if (bad.overlaps(range) || (isEnd && bad.to() == offsets.to())) {
        throw new IOException(
            "the repaired segment is corrupt from offset %d to %d (%s); nothing was changed"
                .formatted(bad.from(), bad.last(), bad.what()));
      }
    }
    Optional<ClosingGap> closing =
        isEnd ? ClosingGap.of(window, check.lastGoodPosition()) : Optional.empty();
    if (closing.isPresent()) {
      bytes = closing.get().write(out);
      return checked(offsets, true);
    }
    return check;
  }

  /** What is damaged in it, each since it was found. */
  List<DamageRange> left(SegmentScan check) {
    return new DamageRanges(check.damage(), false)
        .notedSince(log.state().damage(), log.context().wallClock().millis())
        .ranges();
  }
}
