package io.minikafka.log.segment;

import io.minikafka.disk.DiskFile;
import io.minikafka.record.BatchMarker;
import io.minikafka.record.Entry;
import io.minikafka.record.Entry.Problem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * The cursor over the entries in a segment file. One thread.
 *
 * <p>Lookups use {@link #read} on a file, which loads little more than headers. Scans use {@link
 * #next} on a {@link Window}, which loads whole entries. Both check lengths against the limit;
 * offsets and checksums are left to the caller. An entry of an unknown kind can be passed, as the
 * format promises, but {@link #isRecord} refuses to interpret it.
 */
public final class EntryCursor {
  /** Bytes read at once while entries are small. */
  public static final int CHUNK_BYTES = 4096;

  /** Enough for a marker, and for the head of anything else. */
  private static final int HEAD_BYTES = BatchMarker.BYTES;

  private final DiskFile file;
  private @Nullable Window window;
  private final int limit;
  private final int chunkBytes;

  private ByteBuffer buffer = ByteBuffer.allocate(0);
  private int bufferPosition;
  private int expectedBytes;

  // The entry under the cursor, after read().
  private int position;
  private int at;
  private int bytes;
  private int span;
  private Problem problem = Problem.NONE;

  /**
   * @param limit bytes of the file that may be looked at; an entry boundary
   * @param chunkBytes at least {@link #CHUNK_BYTES}
   */
  public EntryCursor(DiskFile file, int limit, int chunkBytes) {
    this.file = file;
    this.limit = limit;
    this.chunkBytes = chunkBytes;
  }

  /** Starts before the entry at {@code from}. */
  public EntryCursor(Window window, int from, int limit) {
    this(window.file(), limit, CHUNK_BYTES);
    this.window = window;
    this.position = from;
  }

  /**
   * Goes to an entry boundary.
   *
   * @param expectBytes how much is likely to be walked from there; more than two chunks mean that
   *     the entry itself is large
   */
  public void seek(int toPosition, int expectBytes) {
    position = toPosition;
    expectedBytes = Math.max(expectBytes, 0);
    bytes = 0;
  }

  /**
   * Looks at the entry at the cursor.
   *
   * @return false at the limit
   * @throws BadEntryException if there is no possible entry
   */
  public boolean read() throws IOException {
    if (position == limit) {
      return false;
    }
    if (!peek()) {
      throw new BadEntryException(position, problem.text());
    }
    if (!isMarker() && (span < 1 || offset() < 0 || offset() > Long.MAX_VALUE - span)) {
      throw new BadEntryException(position, "invalid offset or span");
    }
    return true;
  }

  /** Loads the header at the cursor; false if no entry of a valid length is there. */
  boolean peek() throws IOException {
    int room = limit - position;
    if (room < Entry.BODY) {
      return stop(room == 0 ? Problem.NONE : Problem.SHORT);
    }
    load(Math.min(HEAD_BYTES, room));
    int payload = Entry.payloadBytes(buffer, at);
    if (payload < Entry.leastPayloadBytes(kind())
        || payload > Entry.MAX_PAYLOAD_BYTES
        || (isMarker() && payload != BatchMarker.PAYLOAD_BYTES)) {
      return stop(Problem.LENGTH);
    }
    if (payload > room - Entry.HEADER_BYTES) {
      return stop(Problem.SHORT);
    }
    span = Entry.span(buffer, at);
    bytes = Entry.HEADER_BYTES + payload;
    return true;
  }

  /** Loads the rest of the entry after {@link #peek}; false if it is malformed. Needs a window. */
  boolean loadWhole() throws IOException {
    load(bytes);
    Problem found = Entry.problem(buffer, at, at + bytes);
    return found == Problem.NONE || stop(found);
  }

  /** Advances to the next well-formed entry. After false, {@link #problem} tells why it stopped. */
  boolean next() throws IOException {
    position += bytes;
    return peek() && loadWhole();
  }

  /** Advances within a batch that was already verified, where stopping early would lose records. */
  public boolean nextVerified() throws IOException {
    boolean found = next();
    if (problem != Problem.NONE) {
      throw new BadEntryException(position, problem.text());
    }
    return found;
  }

  private boolean stop(Problem found) {
    problem = found;
    return false;
  }

  Problem problem() {
    return problem;
  }

  /** Holds the entry at {@link #index} until the cursor or its window moves. */
  public ByteBuffer buffer() {
    return buffer;
  }

  public int index() {
    return at;
  }

  /** The word that the entries hash of a batch covers. */
  public long lengthAndCrc() {
    return buffer.getLong(at + Entry.LENGTH);
  }

  /**
   * @throws BadEntryException for an unknown kind, which may hold records
   */
  public boolean isRecord() throws BadEntryException {
    return switch (kind()) {
      case Entry.PLAIN, Entry.KIND_ATTRIBUTED -> true;
      case Entry.KIND_MARKER, Entry.KIND_GAP -> false;
      default -> throw new BadEntryException(position, "unknown entry kind " + kind());
    };
  }

  /** Whether this is a gap left by a repair. */
  public boolean isLostGap() {
    return isGap() && (Entry.flags(Entry.kword(buffer, at)) & Entry.FLAG_LOST) != 0;
  }

  /** The whole entry must be loaded. */
  boolean checksumHolds() {
    return Entry.checksumHolds(buffer, at);
  }

  /** Moves behind the entry that was read. */
  public void advance() {
    position += bytes;
    expectedBytes = bytes > chunkBytes ? Integer.MAX_VALUE : chunkBytes;
  }

  public int position() {
    return position;
  }

  /** Bytes of the whole entry. */
  public int bytes() {
    return bytes;
  }

  public int endPosition() {
    return position + bytes;
  }

  public long offset() {
    return Entry.offset(buffer, at);
  }

  /** Offsets it takes: 0 for a marker. */
  int span() {
    return span;
  }

  public long nextOffset() {
    return offset() + span;
  }

  public long timestamp() {
    return Entry.timestamp(buffer, at);
  }

  public boolean isMarker() {
    return kind() == Entry.KIND_MARKER;
  }

  /** Of a marker: whether its batch lost records to compaction. */
  public boolean isOfCompacted() {
    return BatchMarker.isCompacted(buffer, at);
  }

  /** Callers of {@link #isRecord} handle this kind first. */
  public boolean isKafkaBatch() {
    return kind() == Entry.KIND_KAFKA_BATCH;
  }

  public boolean isGap() {
    return kind() == Entry.KIND_GAP;
  }

  /** Whether the checksum of a gap, all of which is in memory, is right. */
  public boolean checkGap() {
    return bytes == GapEntry.BYTES && Entry.checksumHolds(buffer, at);
  }

  /** Whether the entry is a marker in every respect; all of it is in memory. */
  public BatchMarker.Check checkMarker() {
    return BatchMarker.check(buffer, at, buffer.limit());
  }

  /** All fields of a marker that {@link #checkMarker} found good. */
  public BatchMarker marker() {
    return BatchMarker.read(buffer, at);
  }

  private int kind() {
    return Entry.kind(Entry.kword(buffer, at));
  }

  private void load(int need) throws IOException {
    Window source = window;
    if (source != null) {
      at = source.index(position, need);
      buffer = source.buffer();
      return;
    }
    at = position - bufferPosition;
    if (at >= 0 && at <= buffer.limit() - need) {
      return;
    }
    // A gap of an interval and a small entry comes whole; more than two chunks are a large entry.
    int want =
        expectedBytes > 2 * chunkBytes ? 0 : Math.min(expectedBytes, chunkBytes + HEAD_BYTES);
    want = Math.min(want + HEAD_BYTES, limit - position);
    if (buffer.capacity() < want) {
      buffer = ByteBuffer.allocate(want).order(ByteOrder.LITTLE_ENDIAN);
    }
    buffer.clear().limit(want);
    if (file.read(buffer, position) < want) {
      throw new BadEntryException(position, "unexpected end of file");
    }
    buffer.flip();
    bufferPosition = position;
    at = 0;
  }
}
