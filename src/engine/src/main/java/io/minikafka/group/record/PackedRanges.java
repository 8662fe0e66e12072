package io.minikafka.group.record;

import io.minikafka.group.record.DeliveredRange.Claim;
import io.minikafka.group.record.DeliveredRange.Failure;
import java.io.ByteArrayOutputStream;
import java.util.AbstractList;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * An immutable list of ranges that takes about 6 bytes for each, where an object takes 48. This
 * form exists only in memory. Iterate or copy the list, because {@link #get} decodes it from the
 * start.
 *
 * <p>A range is its count, its flags and then signed varints: its distance from the previous range,
 * its length, and, if it has them, the change of the release time and its claim.
 */
public final class PackedRanges extends AbstractList<DeliveredRange> {
  private static final List<Failure> FAILURE_CODES = List.of(Failure.values());
  private static final int HAS_TIME = 1;
  private static final int HAS_CLAIM = 2;

  /** The range does not refer to the previous one, so lists can be joined without decoding them. */
  private static final int IS_FIRST = 4;

  private static final int FAILURE_SHIFT = 3;

  private final byte[] bytes;
  private final int size;

  private PackedRanges(byte[] bytes, int size) {
    this.bytes = bytes;
    this.size = size;
  }

  public static PackedRanges of(List<DeliveredRange> ranges) {
    if (ranges instanceof PackedRanges packed) {
      return packed;
    }
    var out = new Writer();
    ranges.forEach(out::add);
    return new PackedRanges(out.toByteArray(), ranges.size());
  }

  public static PackedRanges join(List<PackedRanges> parts) {
    var bytes = new byte[parts.stream().mapToInt(part -> part.bytes.length).sum()];
    int length = 0;
    for (PackedRanges part : parts) {
      System.arraycopy(part.bytes, 0, bytes, length, part.bytes.length);
      length += part.bytes.length;
    }
    return new PackedRanges(bytes, parts.stream().mapToInt(PackedRanges::size).sum());
  }

  private static final class Writer extends ByteArrayOutputStream {
    private long end;
    private long timeMs;

    void add(DeliveredRange range) {
      int flags =
          (count == 0 ? IS_FIRST : 0)
              | (range.releasedAtMs() == 0 ? 0 : HAS_TIME)
              | (range.claim() == null ? 0 : HAS_CLAIM)
              | (FAILURE_CODES.indexOf(range.failure()) << FAILURE_SHIFT);
      write(range.count());
      write(flags);
      writeVarint(range.first() - end);
      writeVarint(range.length());
      end = range.end();
      if (range.releasedAtMs() != 0) {
        writeVarint(range.releasedAtMs() - timeMs);
        timeMs = range.releasedAtMs();
      }
      if (range.claim() instanceof Claim(UUID token, long sinceMs, int durationMs)) {
        writeVarint(token.getMostSignificantBits());
        writeVarint(token.getLeastSignificantBits());
        writeVarint(sinceMs);
        writeVarint(durationMs);
      }
    }

    private void writeVarint(long value) {
      long rest = (value << 1) ^ (value >> 63);
      for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
        write((int) rest | 0x80);
      }
      write((int) rest);
    }
  }

  private final class Reader implements Iterator<DeliveredRange> {
    private int at;
    private long end;
    private long timeMs;

    @Override
    public boolean hasNext() {
      return at < bytes.length;
    }

    @Override
    public DeliveredRange next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      int count = Byte.toUnsignedInt(bytes[at++]);
      int flags = bytes[at++];
      if ((flags & IS_FIRST) != 0) {
        end = 0;
        timeMs = 0;
      }
      long first = end + readVarint();
      end = first + readVarint();
      boolean hasTime = (flags & HAS_TIME) != 0;
      timeMs += hasTime ? readVarint() : 0;
      Claim claim =
          (flags & HAS_CLAIM) == 0
              ? null
              : new Claim(new UUID(readVarint(), readVarint()), readVarint(), (int) readVarint());
      Failure failure = FAILURE_CODES.get(flags >> FAILURE_SHIFT);
      return new DeliveredRange(first, end, count, failure, hasTime ? timeMs : 0, claim);
    }

    private long readVarint() {
      long value = 0;
      for (int shift = 0; ; shift += 7) {
        byte next = bytes[at++];
        value |= (next & 0x7fL) << shift;
        if (next >= 0) {
          return (value >>> 1) ^ -(value & 1);
        }
      }
    }
  }

  @Override
  public Iterator<DeliveredRange> iterator() {
    return new Reader();
  }

  @Override
  public DeliveredRange get(int index) {
    Objects.checkIndex(index, size);
    return stream().skip(index).findFirst().orElseThrow();
  }

  @Override
  public int size() {
    return size;
  }

  /** The inherited method would call {@link #get} for each element. */
  @Override
  public boolean equals(@Nullable Object other) {
    if (!(other instanceof List<?> list) || list.size() != size) {
      return false;
    }
    Iterator<?> others = list.iterator();
    return stream().allMatch(range -> range.equals(others.next()));
  }

  @Override
  public int hashCode() {
    return super.hashCode();
  }
}
