package io.minikafka.broker.records.scan;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.records.scan.Skipped.Reason;
import io.minikafka.codec.Bytes;
import io.minikafka.record.BatchCheck;
import io.minikafka.record.BatchMarker;
import io.minikafka.record.CheckedBatch;
import io.minikafka.record.EntriesHash;
import io.minikafka.record.Entry;
import io.minikafka.record.Header;
import io.minikafka.record.RecordView;
import io.minikafka.result.Result;
import java.lang.foreign.SegmentAllocator;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Views of a record's bytes, which can be larger than the free heap. Those of a stored record are
 * valid only while it is visited.
 */
public record RawRecord(
    long timestamp, @Nullable ByteBuffer key, @Nullable ByteBuffer value, Headers headers) {
  private static final int READ_BYTES = 64 << 10;

  /** Not a list, because a record can have millions. */
  public interface Headers {
    void forEach(HeaderVisitor visitor);

    static Headers of(List<Header> headers) {
      return visitor ->
          headers.forEach(header ->
              visitor.visit(
                  UTF_8.encode(header.key()), header.value().map(Bytes::buffer).orElse(null)));
    }
  }

  /** Must not move the positions of the buffers. */
  public interface HeaderVisitor {
    void visit(ByteBuffer name, @Nullable ByteBuffer value);
  }

  /** Returns whether to go on. */
  public interface Visitor {
    boolean visit(long offset, RawRecord record);
  }

  public static RawRecord of(RecordView record) {
    var in = new RecordFields();
    in.setNative(record.buffer(), record.at());
    return of(in, in.timestamp);
  }

  public static RawRecord of(RecordFields in, long timestamp) {
    return new RawRecord(
        timestamp,
        in.slice(in.keyAt, in.keyLength),
        in.slice(in.valueAt, in.valueLength),
        visitor -> {
          in.rewindHeaders();
          while (in.nextHeader()) {
            visitor.visit(
                in.buffer.slice(in.nameAt, in.nameLength),
                in.slice(in.headerValueAt, in.headerValueLength));
          }
        });
  }

  /** Refused with OFFSET_OUT_OF_RANGE if the offset has no record. Blocks. */
  public static <T> Result<T> read(Target target, long offset, Function<RawRecord, T> reader) {
    return OffsetReader.readOne(target, offset, in -> reader.apply(of(in, in.timestamp)));
  }

  /** Reads the records at the offsets, in that order. Ascending ones share their reads. Blocks. */
  public static void readEach(
      Target target, List<Long> offsets, RecordReceiver<RawRecord> receiver) {
    OffsetReader.readEach(
        target,
        offsets,
        (index, record) -> receiver.accept(index, record.map(in -> of(in, in.timestamp))));
  }

  /** Visits the records of one read, and returns the offset at which to go on. Blocks. */
  public static long scan(
      Target target, long from, long to, Visitor visitor, Consumer<Skipped> onSkipped) {
    var scanner = new LogScanner(Visibility.ALL);
    scanner.scan(target, from, to, READ_BYTES, adapt(visitor, onSkipped));
    return scanner.position();
  }

  /** Visits all readable records from {@code from} to before {@code to}. Blocks. */
  public static void scanAll(
      Target target, long from, long to, BiConsumer<Long, RawRecord> receiver) {
    Visitor all =
        (offset, record) -> {
          receiver.accept(offset, record);
          return true;
        };
    for (long next = from, before = -1; next < to && next > before; ) {
      before = next;
      next = scan(target, next, to, all, _ -> {});
    }
  }

  /**
   * Like {@link #scan}, for the committed records. It passes deleted offsets, and is refused at
   * those that cannot be read.
   *
   * @param to at most the last stable offset
   */
  public static Result<Long> scanCommitted(
      Target target, long from, long to, int maxBytes, Visitor visitor) {
    List<Skipped> skipped = new ArrayList<>();
    var scanner = new LogScanner(new Visibility(false, false));
    scanner.scan(target, from, to, maxBytes, adapt(visitor, skipped::add));
    skipped.removeIf(range -> range.reason() == Reason.DELETED || range.reason() == Reason.LOST);
    return skipped.isEmpty()
        ? Result.done(scanner.position())
        : Result.refused(scanner.refusal(skipped.getFirst()));
  }

  private static LogScanner.Visitor adapt(Visitor visitor, Consumer<Skipped> onSkipped) {
    return new LogScanner.Visitor() {
      @Override
      public boolean visit(RecordFields in) {
        return visitor.visit(in.offset, of(in, in.timestamp));
      }

      @Override
      public void skipped(Skipped range) {
        onSkipped.accept(range);
      }
    };
  }

  /** Encodes a native batch of this one record. The memory must be zeroed. */
  public BatchCheck toBatch(SegmentAllocator memory) {
    int at = BatchMarker.BYTES;
    long bytes = entryBytes();
    if (bytes - Entry.HEADER_BYTES > Entry.MAX_PAYLOAD_BYTES) {
      return new BatchCheck.Refused("the record exceeds 16 MiB without compression");
    }
    ByteBuffer out = memory.allocate(at + bytes).asByteBuffer().order(ByteOrder.LITTLE_ENDIAN);
    writeEntry(out.position(at));
    long hash = EntriesHash.add(EntriesHash.start(1), out.getLong(at + Entry.LENGTH));
    BatchMarker.produced(timestamp, (int) bytes, 1, EntriesHash.finish(hash)).write(out, 0);
    return BatchCheck.version1(Bytes.of(out.flip()));
  }

  /** Encodes a native entry for {@link #join}. The memory must be zeroed. */
  public ByteBuffer toEntry(SegmentAllocator memory) {
    ByteBuffer entry = memory.allocate(entryBytes()).asByteBuffer().order(ByteOrder.LITTLE_ENDIAN);
    writeEntry(entry);
    return entry.flip();
  }

  /**
   * Joins native entries into one batch. It is not validated like a native producer's batch,
   * because Kafka allows any bytes in header names.
   *
   * @param entries little-endian, each from index 0 to its limit
   */
  public static CheckedBatch join(List<ByteBuffer> entries, SegmentAllocator memory) {
    int bytes = entries.stream().mapToInt(ByteBuffer::limit).sum();
    ByteBuffer out = memory.allocate(BatchMarker.BYTES + bytes).asByteBuffer();
    out.order(ByteOrder.LITTLE_ENDIAN).position(BatchMarker.BYTES);
    long hash = EntriesHash.start(entries.size());
    long latestMs = Long.MIN_VALUE;
    for (ByteBuffer entry : entries) {
      hash = EntriesHash.add(hash, entry.getLong(Entry.LENGTH));
      latestMs = Math.max(latestMs, Entry.timestamp(entry, 0));
      out.put(entry);
    }
    BatchMarker.produced(latestMs, bytes, entries.size(), EntriesHash.finish(hash)).write(out, 0);
    return new CheckedBatch(
        out.clear(), 0, out.capacity(), entries.size(), latestMs, -1, -1, (short) -1, -1);
  }

  /** The size of this record as a native entry. */
  public long entryBytes() {
    var size = new HeaderSize();
    headers.forEach(size);
    boolean plain = value != null && size.count == 0;
    return Entry.BODY + (plain ? 0 : 2 * Integer.BYTES) + size.bytes + bytes(key) + bytes(value);
  }

  /** Writes the native entry at the position of a zeroed, little-endian buffer. */
  public void writeEntry(ByteBuffer out) {
    var size = new HeaderSize();
    headers.forEach(size);
    int flags =
        (value == null ? Entry.FLAG_NULL_VALUE : 0) | (size.count > 0 ? Entry.FLAG_HEADERS : 0);
    int at = out.position();
    out.position(at + Entry.TIMESTAMP).putLong(timestamp);
    if (flags == 0) {
      out.putInt(length(key));
    } else {
      out.putInt(Entry.kwordOf(Entry.KIND_ATTRIBUTED, flags));
      out.putInt(length(key)).putInt((int) size.bytes);
    }
    put(out, key);
    if (size.count > 0) {
      out.putInt(size.count);
      headers.forEach((name, content) -> {
        put(out.putInt(length(name)), name);
        put(out.putInt(length(content)), content);
      });
    }
    put(out, value);
    out.putInt(at + Entry.LENGTH, out.position() - at - Entry.HEADER_BYTES);
    Entry.stampChecksum(out, at);
  }

  private static final class HeaderSize implements HeaderVisitor {
    int count;
    long bytes;

    @Override
    public void visit(ByteBuffer name, @Nullable ByteBuffer value) {
      // The count precedes the first header.
      bytes += (count++ == 0 ? 3L : 2L) * Integer.BYTES + bytes(name) + bytes(value);
    }
  }

  private static int length(@Nullable ByteBuffer field) {
    return field == null ? -1 : field.remaining();
  }

  private static int bytes(@Nullable ByteBuffer field) {
    return Math.max(0, length(field));
  }

  private static void put(ByteBuffer out, @Nullable ByteBuffer field) {
    if (field != null) {
      out.put(field.duplicate());
    }
  }
}
