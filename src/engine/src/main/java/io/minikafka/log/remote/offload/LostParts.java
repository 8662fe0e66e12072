package io.minikafka.log.remote.offload;

import io.minikafka.bucket.Bucket;
import io.minikafka.log.file.OffsetRange;
import io.minikafka.log.remote.ObjectRange;
import io.minikafka.log.remote.RemoteSegment;
import io.minikafka.log.segment.Footer;
import io.minikafka.log.segment.GapEntry;
import io.minikafka.log.segment.OffsetIndex;
import io.minikafka.log.segment.Part;
import io.minikafka.log.segment.TimeIndex;
import io.minikafka.record.Crc32c;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Replaces the lost parts of a remote segment with gaps, which consumers pass as they do after a
 * repair. It only adds objects, so earlier versions of the segment are unchanged.
 */
public final class LostParts {
  private LostParts() {}

  /**
   * Stores one part for each range, and a new footer after the last of them. Blocks.
   *
   * @param lost at least one range of whole parts, ascending; all offsets if the footer is lost
   */
  public static RemoteSegment replace(
      Bucket bucket, RemoteSegment segment, List<OffsetRange> lost, Supplier<UUID> newIds)
      throws IOException {
    Footer footer = withGaps(stored(bucket, segment, lost), lost, newIds);
    ByteBuffer encoded = footer.encode(segment.id()).slice();
    for (OffsetRange range : lost) {
      ByteBuffer suffix = encoded.slice(0, range.equals(lost.getLast()) ? encoded.limit() : 0);
      bucket.put(
          RemoteSegment.key(segment.id(), footer.partByOffset(range.from()).range().part()),
          ByteBuffer.allocate(GapEntry.BYTES + suffix.limit()).put(gap(range)).put(suffix).array());
    }
    UUID lastGap = footer.partByOffset(lost.getLast().from()).range().part();
    boolean empty = footer.parts().size() == lost.size();
    return new RemoteSegment(
        segment.id(),
        segment.baseOffset(),
        segment.nextOffset(),
        footer.parts().getLast().end(),
        footer.parts().size(),
        range(lastGap, GapEntry.BYTES, encoded),
        empty ? Long.MIN_VALUE : segment.maxTimestamp(),
        empty ? Long.MIN_VALUE : segment.firstAppendTime(),
        empty ? Long.MIN_VALUE : segment.lastAppendTime());
  }

  private static Footer stored(Bucket bucket, RemoteSegment segment, List<OffsetRange> lost)
      throws IOException {
    long base = segment.baseOffset();
    if (lost.contains(new OffsetRange(base, segment.nextOffset()))) {
      Part whole = new Part(segment.footer(), 0, base, segment.nextOffset());
      return new Footer(List.of(whole), new OffsetIndex(base), new TimeIndex(base));
    }
    return StoredParts.footer(bucket, segment)
        .orElseThrow(
            () -> new IOException(bucket + " is still losing objects; check its lifecycle rules"));
  }

  private static Footer withGaps(Footer old, List<OffsetRange> lost, Supplier<UUID> newIds) {
    List<Part> parts = new ArrayList<>();
    for (Part part : old.parts()) {
      int position = parts.isEmpty() ? 0 : parts.getLast().end();
      if (isKept(part.firstOffset(), lost)) {
        parts.add(new Part(part.range(), position, part.firstOffset(), part.nextOffset()));
      }
      for (OffsetRange range : lost) {
        if (range.from() == part.firstOffset()) {
          parts.add(
              new Part(range(newIds.get(), 0, gap(range)), position, range.from(), range.to()));
        }
      }
    }
    long base = old.offsets().baseOffset();
    Footer footer = new Footer(parts, new OffsetIndex(base), new TimeIndex(base));
    for (int i = 0; i < old.offsets().count(); i++) {
      long offset = old.offsets().offset(i);
      if (isKept(offset, lost)) {
        int shift = footer.partByOffset(offset).position() - old.partByOffset(offset).position();
        footer.offsets().addIfRising(offset, old.offsets().position(i) + shift);
      }
    }
    TimeIndex times = old.times();
    for (int i = 0; i < times.count(); i++) {
      if (isKept(times.offset(i), lost)) {
        footer.times().add(times.maxTimestamp(i), times.appendTime(i), times.offset(i));
      }
    }
    return footer;
  }

  private static boolean isKept(long offset, List<OffsetRange> lost) {
    return lost.stream().noneMatch(range -> range.holds(offset));
  }

  private static ByteBuffer gap(OffsetRange range) {
    ByteBuffer gap = ByteBuffer.allocate(GapEntry.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    GapEntry.writeLost(gap, 0, range.from(), Math.toIntExact(range.to() - range.from()));
    return gap.clear();
  }

  private static ObjectRange range(UUID part, int position, ByteBuffer bytes) {
    return new ObjectRange(part, position, bytes.limit(), Crc32c.of(bytes, 0, bytes.limit()));
  }
}
