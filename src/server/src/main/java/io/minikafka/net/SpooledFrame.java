package io.minikafka.net;

import io.minikafka.disk.Spool;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * A frame that has left memory while it arrives. The spool holds the content of its buffer,
 * followed by the rest of the frame as the client sent it. Once that is complete, or a write has
 * failed, the decoder reads it all back. The body of an HTTP send is spooled in the same way.
 *
 * <p>Event loop only. One operation runs at a time, and its buffer must stay untouched until {@code
 * done} receives its outcome.
 */
public final class SpooledFrame {
  /** No limit counts the buffer for an oversized frame's input, so it is small. */
  private static final int INPUT_BYTES = 32 << 10;

  private final Spooler spooler;
  private final Spool.Entry entry;
  private final Executor eventLoop;
  private int missingBytes;
  private int unreadBytes;
  private int heldBytes;
  private boolean writeFailed;
  private ByteBuf input = Unpooled.EMPTY_BUFFER;

  /** How many of the unread bytes go straight back into the frame's buffer. */
  private int bufferBytes;

  /**
   * @param bufferBytes how many of the first bytes need no {@link FrameFilter}
   * @param totalBytes how many bytes will be appended
   */
  SpooledFrame(Spooler spooler, Executor eventLoop, int bufferBytes, int totalBytes) {
    this.spooler = spooler;
    this.entry = spooler.spool.newEntry();
    this.eventLoop = eventLoop;
    this.bufferBytes = bufferBytes;
    this.missingBytes = totalBytes;
  }

  /** Whether the socket's next bytes go to the spool. */
  boolean isReceiving() {
    return missingBytes > 0 && !writeFailed;
  }

  /** What the client still has to send. */
  int missingBytes() {
    return missingBytes;
  }

  /** Like {@link #append}, for a socket's read buffer, which no other limit counts. */
  void appendInput(ByteBuf in, Consumer<Boolean> done) {
    hold(in.capacity());
    append(in, done);
  }

  private void hold(int bytes) {
    spooler.addHeldBytes(bytes - heldBytes);
    heldBytes = bytes;
  }

  /** Consumes those of the readable bytes that belong to this frame, or none if the write fails. */
  public void append(ByteBuf from, Consumer<Boolean> done) {
    int bytes = Math.min(from.readableBytes(), missingBytes);
    ByteBuffer content = from.nioBuffer(from.readerIndex(), bytes);
    run(
        () -> entry.append(content),
        succeeded -> {
          writeFailed = !succeeded;
          if (succeeded) {
            hold(0);
            from.skipBytes(bytes);
            missingBytes -= bytes;
            unreadBytes += bytes;
          }
          done.accept(succeeded);
        });
  }

  /** Reads the next bytes back: first into the frame's buffer, and then into {@link #input}. */
  public void read(ByteBuf frame, Consumer<Boolean> done) {
    if (bufferBytes == 0 && input.capacity() == 0) {
      input = frame.alloc().directBuffer(INPUT_BYTES);
    }
    ByteBuf into = bufferBytes > 0 ? frame : input.clear();
    int bytes = Math.min(unreadBytes, bufferBytes > 0 ? bufferBytes : INPUT_BYTES);
    bufferBytes = 0;
    ByteBuffer space = into.nioBuffer(into.writerIndex(), bytes);
    run(
        () -> entry.read(space),
        succeeded -> {
          into.writerIndex(into.writerIndex() + bytes);
          unreadBytes -= bytes;
          done.accept(succeeded);
        });
  }

  /** The bytes of an oversized frame that were read back, and have yet to pass its filter. */
  ByteBuf input() {
    return input;
  }

  boolean isReadBack() {
    return unreadBytes == 0 && !input.isReadable();
  }

  public void close() {
    hold(0);
    input.release();
    spooler.submit(entry::close, _ -> {});
  }

  private void run(Spooler.Io io, Consumer<Boolean> done) {
    spooler.submit(io, succeeded -> eventLoop.execute(() -> done.accept(succeeded)));
  }
}
