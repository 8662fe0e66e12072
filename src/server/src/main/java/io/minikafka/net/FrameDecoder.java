package io.minikafka.net;

import io.minikafka.net.WireProtocol.Framing;
import io.minikafka.record.BatchMarker;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Splits a socket's input into length-prefixed frames. Each frame gets its own buffer, which starts
 * with {@link #HEADROOM_BYTES} of free space. Version 0 of the native protocol needs that space to
 * add a batch header. Once a large frame has begun, socket reads can go directly into its buffer;
 * see {@link #restOfLargeFrame}.
 *
 * <p><b>Size.</b> The decoder validates a frame's length before it allocates. A frame over {@code
 * maxFrameBytes} ({@link OversizedFrame}) goes through a filter, which keeps only some of the
 * frame's bytes and may split it into smaller requests, called parts.
 *
 * <p><b>Back-pressure.</b> Once a frame's first bytes have arrived, the decoder asks the {@link
 * FrameGate} for the memory of the whole frame. While the gate refuses, the decoder stops reading
 * the socket and <em>holds</em> the undecoded input. {@link FrameReads} keeps that input small when
 * memory is short.
 *
 * <p><b>Slow frames.</b> {@link #spool} moves an incomplete frame to disk, and releases its memory.
 * The rest of the frame follows it there. The complete frame then asks for memory again, and is
 * read back. If the disk refuses a write, the frame returns early and continues in memory. The
 * decoder holds its input during each disk operation.
 *
 * <p><b>Draining.</b> After {@link #drain}, the decoder delivers only one-way requests, and skips
 * other frames without memory. It continues with its held input after the channel has closed.
 *
 * <p><b>States.</b> {@link #decode} derives the state from the fields. A hold can interrupt any.
 *
 * <pre>{@code
 * State         Field                      Next
 * Length        lengthBytes < 4            Head
 * Head          frame == null              Body, or Skipping if the frame is not wanted
 * Body          frame != null              Length, Head of the next part, or Spooling
 * Spooling      spooled.isReceiving()      Reading back
 * Reading back  any other spooled != null  Body, or Length if the frame is complete
 * Skipping      skipBytes > 0              Length. A drain can also lead here from the three above.
 * }</pre>
 *
 * <p>Event loop only.
 */
final class FrameDecoder extends ChannelInboundHandlerAdapter {
  static final int HEADROOM_BYTES = BatchMarker.BYTES;

  /**
   * The minimum size of a read directly into a frame's buffer. Below this size, a copy is cheaper
   * than a separate read.
   */
  static final int LARGE_BYTES = 32 << 10;

  /**
   * A frame asks for memory only when this much of it has arrived. A client that only announces a
   * frame thus takes no memory, and neither does a heartbeat on a slow link. This much fits into
   * the smallest read.
   */
  static final int HEAD_BYTES = 1000;

  private final int maxFrameBytes;
  private final Rules rules;
  private final FrameGate gate;
  private final Receiver receiver;

  /** The held input. That is a few socket reads, which no memory limit counts. */
  private final Deque<ByteBuf> unread = new ArrayDeque<>();

  private @Nullable ChannelHandlerContext context;

  /** Whether reading is paused, for the gate or for the spool. */
  private boolean held;

  /** Whether the spooler's thread is using the frame or the held input. */
  private boolean awaitsSpool;

  private @Nullable Framing framing;
  private boolean decoding;
  private boolean ended;
  private Wanted wanted = Wanted.ALL;

  /** Whether the current frame may be a one-way request. Valid once its head has arrived. */
  private boolean oneWay;

  /** How much of a skipped frame is still to come. */
  private int skipBytes;

  /** How many bytes of the length field have arrived. */
  private int lengthBytes;

  /** The frame's length or, for an oversized frame, the maximum number of bytes to keep. */
  private int length;

  private @Nullable OversizedFrame oversized;

  /** The frame's first bytes, while they are too few to ask for memory. */
  private @Nullable ByteBuf head;

  /** The frame's buffer, while the frame has memory. */
  private @Nullable ByteBuf frame;

  private @Nullable SpooledFrame spooled;

  /** A frame is spooled at most once, so that it completes on a full disk. */
  private boolean wasSpooled;

  /** The slice of {@link #frame} that a direct socket read is filling. */
  private @Nullable ByteBuf rest;

  private boolean lastWasLarge;
  private long framesBegun;
  private long receivedBytes;

  private enum Wanted {
    ALL,
    ONE_WAY,
    NONE
  }

  /** What the client's protocol and login allow. */
  interface Rules {
    /**
     * Returns the framing of a connection that starts with these bytes. Null means that the
     * connection has closed, or that the fifth byte is needed.
     *
     * @param firstFour big-endian
     * @param fifth -1 if it has not arrived
     */
    @Nullable Framing framing(int firstFour, int fifth);

    /** Closes the connection and returns true if its client may not send such a long frame. */
    default boolean refuses(int frameBytes) {
      return false;
    }

    /** Whether a frame that starts with these bytes may be written to disk. */
    boolean maySpool(ByteBuffer frame);

    /** See {@link WireProtocol#mayBeOneWay}. */
    boolean mayBeOneWay(ByteBuffer head);

    /** See {@link WireProtocol#oversizedFrameFilter}. */
    default FrameFilter oversizedFrameFilter() {
      return _ -> new FrameFilter.Reject();
    }

    /** Called when a frame declares an invalid length. Decoding ends. */
    void badLength(int frameBytes);
  }

  /** The decoder calls it directly, because a closed channel has no pipeline. */
  interface Receiver {
    /**
     * The receiver owns the buffer.
     *
     * @param oneWay the result of {@link Rules#mayBeOneWay}
     */
    void onFrame(ByteBuf frame, boolean oneWay);

    /** Called when the decoder has used up its input, or holds the rest. */
    void onBurstEnd();

    /** Gets each skipped frame that is small enough for a departure. The buffer is borrowed. */
    void onSkipped(ByteBuf frame);

    /** Called when decoding the held input has failed. */
    void onError(Throwable cause);

    void close(CloseReason reason);
  }

  FrameDecoder(int maxFrameBytes, Rules rules, FrameGate gate, Receiver receiver) {
    this.maxFrameBytes = maxFrameBytes;
    this.rules = rules;
    this.gate = gate;
    this.receiver = receiver;
  }

  /** Identifies the current frame or part. Returns 0 between frames. */
  long frameNumber() {
    return lengthBytes > 0 ? framesBegun : 0;
  }

  /** Whether an incomplete frame has memory. */
  boolean holdsMemory() {
    return frame != null;
  }

  /** Whether the frame's next bytes will go to the spool. */
  boolean isSpooling() {
    return spooled != null && spooled.isReceiving();
  }

  /** What the client still has to send of a frame whose length is known, held input included. */
  int missingBytes() {
    if (spooled != null) {
      return spooled.missingBytes();
    }
    if (oversized != null) {
      return oversized.unreadBytes();
    }
    return length - (frame == null ? 0 : content(frame).readableBytes());
  }

  private static ByteBuf content(ByteBuf frame) {
    return frame.slice(HEADROOM_BYTES, frame.writerIndex() - HEADROOM_BYTES);
  }

  /** Returns the total bytes received on this connection. */
  long receivedBytes() {
    return receivedBytes;
  }

  /** Whether reading is paused, with or without held input. */
  boolean isHeld() {
    return held;
  }

  /** See {@link FrameGate#isMemoryShort}. */
  boolean isMemoryShort() {
    return gate.isMemoryShort();
  }

  /** See {@link FrameGate#othersWait}. */
  boolean othersWait() {
    return gate.othersWait();
  }

  /** The frame that is being received or delivered, if it is oversized. */
  @Nullable OversizedFrame oversized() {
    return oversized;
  }

  /** Whether an oversized frame is being delivered in parts, and a part is still to come. */
  boolean awaitsPart() {
    return !ended && oversized != null && (oversized.isSplitting() || oversized.isLaterPart());
  }

  boolean lastWasLarge() {
    return lastWasLarge;
  }

  /**
   * Returns the free space of the current frame's buffer, for the next socket read. The caller
   * passes it to {@link #channelRead} or releases it.
   *
   * @return null if no frame is being read, the frame is oversized, or its buffer has too little
   *     space left
   */
  @Nullable ByteBuf restOfLargeFrame() {
    ByteBuf into = frame;
    rest = null;
    if (into == null
        || held
        || !isWanted()
        || oversized != null
        || into.writableBytes() < LARGE_BYTES) {
      return null;
    }
    ByteBuf given = into.retainedSlice(into.writerIndex(), into.writableBytes()).writerIndex(0);
    rest = given;
    return given;
  }

  /** Whether {@link #spool} may be called. */
  boolean maySpool() {
    return frame != null
        && !held
        && !wasSpooled
        && !ended
        && rules.maySpool(content(frame).nioBuffer());
  }

  /** Moves the incomplete frame to the spool. If the disk refuses it, the frame stays. */
  void spool() {
    ByteBuf content = content(Objects.requireNonNull(frame));
    int keptBytes = content.readableBytes();
    SpooledFrame moved =
        gate.newSpooledFrame(oversized == null ? length : keptBytes, keptBytes + missingBytes());
    wasSpooled = true;
    moved.append(
        content,
        awaitSpool(succeeded -> {
          if (succeeded) {
            spooled = moved;
            gate.release(frame);
            frame = null;
          } else {
            moved.close();
          }
        }));
  }

  /** Pauses decoding until the returned callback has run. */
  private Consumer<Boolean> awaitSpool(Consumer<Boolean> then) {
    awaitsSpool = true;
    hold();
    return succeeded -> {
      awaitsSpool = false;
      then.accept(succeeded);
      if (ended) {
        release();
      } else {
        resume();
      }
    };
  }

  /** Skips all frames but one-way requests from now on. Held input waits for {@link #resume}. */
  void drain() {
    wanted = wanted == Wanted.ALL ? Wanted.ONE_WAY : wanted;
  }

  /** Skips the held input, and ends decoding. */
  void end() {
    wanted = Wanted.NONE;
    if (mayResume()) {
      decodeHeld();
    }
    ended = true;
    // The buffers of a disk operation stay counted, or a stalled disk could exhaust the memory.
    if (!awaitsSpool) {
      release();
    }
  }

  private void release() {
    unread.forEach(ByteBuf::release);
    unread.clear();
    head = null;
    releaseFrame();
  }

  private void releaseFrame() {
    closeSpooled();
    gate.release(frame);
    frame = null;
  }

  private void closeSpooled() {
    if (spooled != null) {
      spooled.close();
      spooled = null;
    }
  }

  @Override
  public void handlerAdded(ChannelHandlerContext added) {
    context = added;
  }

  /** Asks the gate again, and continues decoding if it agrees. */
  void resume() {
    if (!mayResume()) {
      return;
    }
    try {
      decodeHeld();
      receiver.onBurstEnd();
    } catch (RuntimeException | Error e) {
      receiver.onError(e);
    }
    if (!held && !ended) {
      setAutoRead(true);
    }
  }

  private boolean mayResume() {
    return held && !awaitsSpool && !decoding && !ended;
  }

  private void decodeHeld() {
    held = false;
    do {
      decodeOrKeep(Objects.requireNonNullElse(unread.poll(), Unpooled.EMPTY_BUFFER));
    } while (!held && !ended && !unread.isEmpty());
  }

  @Override
  public void channelRead(ChannelHandlerContext socket, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    receivedBytes += bytes.readableBytes();
    if (ended) {
      bytes.release();
    } else if (bytes == rest && frame != null) {
      rest = null;
      int read = bytes.readableBytes();
      bytes.release();
      frame.writerIndex(frame.writerIndex() + read);
      endIfWhole(frame);
    } else if (!held) {
      decodeOrKeep(bytes);
    } else {
      unread.add(bytes);
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext socket) {
    receiver.onBurstEnd();
  }

  private void decodeOrKeep(ByteBuf input) {
    ByteBuf in = head == null ? input : Unpooled.wrappedBuffer(head, input);
    head = null;
    decoding = true;
    boolean keep = false;
    try {
      decode(in);
      keep = held && !ended && in.isReadable();
    } finally {
      decoding = false;
      if (!keep) {
        in.release();
      }
    }
    if (keep) {
      unread.addFirst(in);
    }
  }

  /** Decodes until the input is used up or held. */
  private void decode(ByteBuf in) {
    while (!ended && !held) {
      if (skipBytes > 0) {
        if (!skip(in)) {
          return;
        }
      } else if (!isWanted() && (frame != null || spooled != null || awaitsPart())) {
        skipFrame();
      } else if (spooled != null && !spooled.isReceiving()) {
        readBack(spooled);
      } else if ((lengthBytes < Integer.BYTES || framing == null) && !readLength(in)) {
        return;
      } else if ((frame == null && rules.refuses(length)) || !in.isReadable()) {
        return;
      } else if (spooled != null) {
        spooled.appendInput(in, awaitSpool(_ -> {}));
      } else if (frame != null && mustArriveWhole(frame, in)) {
        spool();
      } else if (frame != null) {
        consume(in, frame);
      } else if (in.readableBytes() >= headBytes()) {
        begin(in);
      } else {
        head = Unpooled.wrappedBuffer(ByteBufUtil.getBytes(in));
        return;
      }
    }
  }

  /**
   * A request that is stored in parts keeps their results on the heap until its last part has
   * arrived. Once such results take much heap, further requests arrive completely before their
   * first part is stored.
   */
  private boolean mustArriveWhole(ByteBuf into, ByteBuf in) {
    return oversized != null
        && !oversized.isLaterPart()
        && !wasSpooled
        && into.writerIndex() == HEADROOM_BYTES
        && gate.isMuchHeapRetained()
        && rules.maySpool(in.nioBuffer());
  }

  private int headBytes() {
    if (wanted != Wanted.ALL) {
      return Math.min(PendingDepartures.MAX_FRAME_BYTES, missingBytes());
    }
    // An oversized frame needs only its header, by which its filter may reject it at once.
    int bytes = oversized == null ? HEAD_BYTES : Objects.requireNonNull(framing).minFrameBytes();
    return Math.min(bytes, missingBytes());
  }

  /** Admits or skips the frame or part whose head is in the input. */
  private void begin(ByteBuf in) {
    if (!awaitsPart()) {
      int bytes = Math.min(in.readableBytes(), Math.min(length, HEAD_BYTES));
      oneWay = rules.mayBeOneWay(in.nioBuffer(in.readerIndex(), bytes));
    }
    if (isWanted()) {
      admit(in.readableBytes() >= length);
      return;
    }
    if (oversized == null && length <= PendingDepartures.MAX_FRAME_BYTES) {
      receiver.onSkipped(in.slice(in.readerIndex(), length));
    }
    skipFrame();
  }

  private boolean isWanted() {
    return wanted == Wanted.ALL || (wanted == Wanted.ONE_WAY && oneWay);
  }

  private void skipFrame() {
    skipBytes = missingBytes();
    releaseFrame();
    oversized = null;
    lengthBytes = 0;
    wasSpooled = false;
  }

  /** Returns whether the skipped frame has ended. */
  private boolean skip(ByteBuf in) {
    int bytes = Math.min(skipBytes, in.readableBytes());
    in.skipBytes(bytes);
    skipBytes -= bytes;
    return skipBytes == 0;
  }

  private void admit(boolean complete) {
    if (gate.admit(length, complete)) {
      var allocator = Objects.requireNonNull(context).alloc();
      frame = gate.allocate(allocator, HEADROOM_BYTES + length).writerIndex(HEADROOM_BYTES);
    } else {
      hold();
    }
  }

  /** Takes the next step in returning a spooled frame to memory. */
  private void readBack(SpooledFrame from) {
    if (from.isReadBack()) {
      closeSpooled();
      if (frame != null && oversized == null) {
        endIfWhole(frame);
      }
    } else if (frame == null) {
      admit(from.missingBytes() == 0);
    } else if (from.input().isReadable()) {
      consume(from.input(), frame);
    } else {
      from.read(
          frame,
          awaitSpool(succeeded -> {
            if (!succeeded) {
              receiver.close(CloseReason.FAILED);
            }
          }));
    }
  }

  private void consume(ByteBuf in, ByteBuf into) {
    if (oversized != null) {
      filter(in, into, oversized);
    } else {
      into.writeBytes(
          in, Math.min(in.readableBytes(), HEADROOM_BYTES + length - into.writerIndex()));
      endIfWhole(into);
    }
  }

  /** Consumes input until it is used up, or the frame is complete or rejected. */
  private void filter(ByteBuf in, ByteBuf into, OversizedFrame of) {
    into.writeBytes(of.prefix);
    while (true) {
      int bytes = Math.min(of.advance(in, into), in.readableBytes());
      if (bytes < 0) {
        end();
        rules.badLength(of.declaredBytes);
        return;
      } else if (of.isComplete() || of.isSplitting()) {
        deliver(into);
        return;
      } else if (bytes == 0) {
        return;
      }
      into.writeBytes(in, bytes);
      of.kept(bytes);
    }
  }

  private void endIfWhole(ByteBuf into) {
    if (into.writerIndex() - HEADROOM_BYTES == length) {
      deliver(into);
    }
  }

  private void deliver(ByteBuf into) {
    frame = null;
    lengthBytes = 0;
    wasSpooled = false;
    lastWasLarge = length >= LARGE_BYTES;
    receiver.onFrame(into.readerIndex(HEADROOM_BYTES), oneWay);
    if (oversized != null && oversized.isSplitting()) {
      // Each part is admitted and timed like a frame.
      length = oversized.nextPart();
      lengthBytes = Integer.BYTES;
      framesBegun++;
    } else {
      oversized = null;
    }
  }

  private void hold() {
    held = true;
    setAutoRead(false);
  }

  private void setAutoRead(boolean autoRead) {
    Objects.requireNonNull(context).channel().config().setAutoRead(autoRead);
  }

  /** Returns whether the length field is complete and valid. */
  private boolean readLength(ByteBuf in) {
    if (lengthBytes == 0) {
      length = 0;
      framesBegun += in.isReadable() ? 1 : 0;
    }
    while (lengthBytes < Integer.BYTES && in.isReadable()) {
      length = length << 8 | in.readUnsignedByte();
      lengthBytes++;
    }
    if (lengthBytes < Integer.BYTES) {
      return false;
    }
    if (framing == null) {
      int fifth = in.isReadable() ? in.getUnsignedByte(in.readerIndex()) : -1;
      framing = rules.framing(length, fifth);
      if (framing == null) {
        return false;
      }
    }
    length = framing.order().equals(ByteOrder.BIG_ENDIAN) ? length : Integer.reverseBytes(length);
    // A length above 2^31-1 is negative here.
    if (length < framing.minFrameBytes()
        || length - maxFrameBytes > OversizedFrame.MAX_EXCESS_BYTES) {
      end();
      rules.badLength(length);
      return false;
    }
    if (length > maxFrameBytes) {
      int maxKeptBytes = Math.min(length, maxFrameBytes + FrameFilter.EXTRA_BYTES);
      oversized = new OversizedFrame(length, maxKeptBytes, rules.oversizedFrameFilter());
      length = maxKeptBytes;
    }
    return true;
  }
}
