package io.minikafka.net;

import io.minikafka.codec.Blob;
import io.minikafka.codec.Bytes;
import io.minikafka.codec.Chain;
import io.minikafka.codec.Sink;
import io.minikafka.disk.FileSlice;
import io.minikafka.disk.LocalFile;
import io.minikafka.net.memory.NetMemory;
import io.minikafka.net.memory.PooledLoan;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes responses as a sequence of parts (buffers and file regions) for the socket. Small
 * responses share a buffer, and large runs of records are sent without a copy. If encoding a frame
 * fails, none of that frame is sent.
 *
 * <p>Event loop only. The caller must dispose of the output with {@link #writeTo} or {@link
 * #dropAll}.
 */
public final class ResponseEncoder implements Sink {

  private static final int BUFFER_BYTES = 512;

  /**
   * A buffer with this many bytes is not enlarged, which would copy them. The encoder starts
   * another buffer instead.
   */
  private static final int FULL_BYTES = 16 << 10;

  /** The minimum bytes sent between two progress callbacks of {@link #writeTo}. */
  private static final int PROGRESS_INTERVAL_BYTES = 16 << 10;

  private final ByteBufAllocator allocator;
  private final NetMemory memory;
  private final int sendfileMinBytes;

  /** The finished parts in order, each a {@link ByteBuf} or a {@link SliceRegion}. */
  private final List<Object> parts = new ArrayList<>();

  /** Buffers borrowed from a pool and sent without a copy. They are released once sent. */
  private List<Blob> loans = new ArrayList<>();

  /** The part being written to. */
  private @Nullable ByteBuf tail;

  private long bytes;
  private long copiedBytes;
  private long lentBytes;

  /** The number of blobs (buffers or file ranges) that the current frame has taken ownership of. */
  private int blobs;

  ResponseEncoder(ByteBufAllocator allocator, NetMemory memory, int sendfileMinBytes) {
    this.allocator = allocator;
    this.memory = memory;
    this.sendfileMinBytes = Math.max(1, sendfileMinBytes);
  }

  /** Bytes that wait for {@link #writeTo}. */
  long bytes() {
    return bytes;
  }

  /** Returns how many of the waiting bytes are in memory. */
  long memoryBytes() {
    return copiedBytes + lentBytes;
  }

  /** Returns the current size limit for a response that is built in memory. */
  public long room() {
    return memory.answerRoom();
  }

  /**
   * Appends one frame: a length, then what {@code content} writes.
   *
   * <p>If {@code content} throws, nothing is appended. The encoder then runs {@code content} a
   * second time, on a {@link DiscardingSink}, to release the blobs that the first run never
   * reached.
   *
   * @param order the byte order of the length field only; the sink's methods always write numbers
   *     little-endian
   * @throws UncheckedIOException if a file cannot be read
   */
  public void frame(ByteOrder order, Consumer<Sink> content) {
    ByteBuf head = room(Integer.BYTES);
    int headIndex = head.writerIndex();
    int partsBefore = parts.size();
    int loansBefore = loans.size();
    long bytesBefore = bytes;
    long copiedBefore = copiedBytes;
    long lentBefore = lentBytes;
    blobs = 0;
    try {
      u32(0);
      content.accept(this);
    } catch (RuntimeException | Error e) {
      rollBack(head.writerIndex(headIndex), partsBefore, loansBefore);
      bytes = bytesBefore;
      copiedBytes = copiedBefore;
      lentBytes = lentBefore;
      content.accept(new DiscardingSink(blobs));
      throw e;
    }
    int length = (int) (bytes - bytesBefore - Integer.BYTES);
    head.setInt(
        headIndex, order.equals(ByteOrder.BIG_ENDIAN) ? length : Integer.reverseBytes(length));
  }

  private void rollBack(ByteBuf start, int partsBefore, int loansBefore) {
    if (tail != null && tail != start) {
      tail.release();
    }
    for (Object part : parts.subList(partsBefore, parts.size())) {
      if (part != start) {
        ReferenceCountUtil.release(part);
      }
    }
    parts.subList(partsBefore, parts.size()).clear();
    List<Blob> taken = loans.subList(loansBefore, loans.size());
    taken.forEach(Blob::release);
    taken.clear();
    tail = start;
  }

  /**
   * Writes all appended frames to the socket, without flushing.
   *
   * @param onTaken called with the size of each piece of output that the socket accepts, except the
   *     last piece
   * @param sent completes when the socket has accepted everything, or the write has failed
   * @return the written output, which the caller releases when {@code sent} completes
   */
  PendingWrite writeTo(ChannelHandlerContext socket, LongConsumer onTaken, ChannelPromise sent) {
    sealTail();
    List<Object> output = List.copyOf(parts);
    var promises = new ChannelPromise[output.size()];
    long untold = 0;
    for (int i = 0; i < promises.length; i++) {
      untold += bytesOf(output.get(i));
      promises[i] = i == promises.length - 1 ? sent : socket.voidPromise();
      if (untold >= PROGRESS_INTERVAL_BYTES && promises[i].isVoid()) {
        promises[i] = reportingProgress(untold, onTaken, socket.newPromise());
        untold = 0;
      }
    }
    var pendingWrite = new PendingWrite(memory, bytes, copiedBytes, memoryBytes(), untold, loans);
    memory.addAnswers(copiedBytes);
    parts.clear();
    loans = new ArrayList<>();
    bytes = 0;
    copiedBytes = 0;
    lentBytes = 0;
    // The encoder must be empty by now, because a write that fails at once can call dropAll.
    for (int i = 0; i < promises.length; i++) {
      var _ = socket.write(output.get(i), promises[i]);
    }
    return pendingWrite;
  }

  private static ChannelPromise reportingProgress(
      long bytes, LongConsumer onTaken, ChannelPromise promise) {
    return promise.addListener(done -> {
      if (done.isSuccess()) {
        onTaken.accept(bytes);
      }
    });
  }

  static long bytesOf(Object part) {
    return part instanceof SliceRegion region ? region.count() : ((ByteBuf) part).readableBytes();
  }

  /**
   * The output that {@link #writeTo} has passed to the socket.
   *
   * @param untoldBytes the bytes after the last progress callback, which are not reported to {@code
   *     onTaken}
   */
  record PendingWrite(
      NetMemory memory,
      long bytes,
      long copiedBytes,
      long memoryBytes,
      long untoldBytes,
      List<Blob> loans) {
    void release() {
      memory.releaseAnswers(copiedBytes);
      loans.forEach(Blob::release);
    }
  }

  /** Discards the frames that still wait for {@link #writeTo}. */
  void dropAll() {
    sealTail();
    parts.forEach(ReferenceCountUtil::release);
    parts.clear();
    loans.forEach(Blob::release);
    loans.clear();
    bytes = 0;
    copiedBytes = 0;
    lentBytes = 0;
  }

  @Override
  public void u8(int value) {
    room(1).writeByte(value);
    count(1);
  }

  @Override
  public void u16(int value) {
    room(2).writeShortLE(value);
    count(2);
  }

  @Override
  public void u32(int value) {
    room(4).writeIntLE(value);
    count(4);
  }

  @Override
  public void u64(long value) {
    room(8).writeLongLE(value);
    count(8);
  }

  @Override
  public void raw(ByteBuffer source) {
    int length = source.remaining();
    room(length).writeBytes(source.duplicate());
    count(length);
  }

  @Override
  public void blob(Blob blob) {
    blobs++;
    send(blob);
  }

  private void send(Blob blob) {
    switch (blob) {
      case Chain chain -> sendAll(chain);
      case FileSlice slice
          when slice.file() instanceof LocalFile file
              && slice.length() >= (mayCopy() ? sendfileMinBytes : 1) -> {
        sealTail();
        parts.addAll(SliceRegion.of(file, slice));
        bytes += slice.length();
      }
      case PooledLoan loan when loan.length() >= sendfileMinBytes -> {
        sealTail();
        parts.add(loan.bytes().retainedDuplicate());
        loans.add(loan);
        bytes += loan.length();
        lentBytes += loan.length();
      }
      case Bytes inMemory -> raw(inMemory.buffer());
      case Blob other -> copy(other);
    }
  }

  /**
   * Whether a short file range may be copied into memory. Copying needs its own limit, because the
   * ranges of many partitions add up, and {@link NetMemory} does not count the copies until {@link
   * #writeTo}.
   */
  private boolean mayCopy() {
    return !memory.isShort() && copiedBytes < memory.room();
  }

  private void sendAll(Chain chain) {
    int sent = 0;
    try {
      for (Blob part : chain.parts()) {
        sent++;
        send(part);
      }
    } finally {
      // If a part failed, release the later ones, which have no other owner.
      chain.parts().subList(sent, chain.parts().size()).forEach(Blob::release);
    }
  }

  private void copy(Blob blob) {
    int length = blob.length();
    try {
      if (length > 0) {
        ByteBuf out = room(length);
        blob.copyTo(out.nioBuffer(out.writerIndex(), length));
        out.writerIndex(out.writerIndex() + length);
        count(length);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      blob.release();
    }
  }

  private void count(int length) {
    bytes += length;
    copiedBytes += length;
  }

  private ByteBuf room(int length) {
    ByteBuf out = tail;
    if (out != null && out.writableBytes() < length && out.readableBytes() >= FULL_BYTES) {
      sealTail();
      out = null;
    }
    if (out == null) {
      out = allocator.directBuffer(Math.max(length, BUFFER_BYTES));
      tail = out;
    }
    return out.ensureWritable(length);
  }

  private void sealTail() {
    if (tail != null) {
      if (tail.isReadable()) {
        parts.add(tail);
      } else {
        tail.release();
      }
      tail = null;
    }
  }
}
