package io.minikafka.net;

import io.minikafka.net.WireProtocol.Framing;
import io.minikafka.net.socket.ForcedReads;
import io.minikafka.record.BatchMarker;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.nio.ByteOrder;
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
 * the socket and <em>holds</em> the undecoded input ({@link HeldInput}). {@link FrameReads} keeps
 * that input small when memory is short.
 *
 * <p><b>Slow frames.</b> {@link #spool} moves an incomplete frame to disk, and releases its memory.
 * The rest of the frame follows it there. The complete frame then asks for memory again, and is
 * read back. If the disk refuses a write, the frame returns early and continues in memory. The
 * decoder holds its input during each disk operation.
 *
 * <p><b>Disconnects.</b> If the protocol has one-way requests, which get no response, the decoder
 * continues after the client has closed the connection. It leaves waiting input in the socket
 * ({@link ForcedReads}). With other protocols, and after a reset, the input is dropped, except for
 * requests to leave a group ({@link PendingDepartures}).
 *
 * <p>Event loop only. The handler that receives a frame owns its buffer.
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
  private final FrameGate gate;
  private final HeldInput unread = new HeldInput();

  private @Nullable ChannelHandlerContext context;

  /** Whether reading is paused, for the gate or for the spool. */
  private boolean held;

  /** Whether the spooler's thread is using the frame or the held input. */
  private boolean awaitsSpool;

  private @Nullable Framing framing;
  private boolean decoding;
  private boolean ended;
  private boolean sentOneWayRequest;
  private boolean sentTwoWayRequest;

  /** Whether the client has closed its side. The socket may still have input. */
  private boolean disconnected;

  /** Whether the client's last input has left the socket. */
  private boolean endOfInput;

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

  FrameDecoder(int maxFrameBytes, FrameGate gate) {
    this.maxFrameBytes = maxFrameBytes;
    this.gate = gate;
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
    if (into == null || held || ended || oversized != null || into.writableBytes() < LARGE_BYTES) {
      return null;
    }
    ByteBuf given = into.retainedSlice(into.writerIndex(), into.writableBytes()).writerIndex(0);
    rest = given;
    return given;
  }

  boolean isDisconnected() {
    return disconnected;
  }

  /** See {@link Request#classify}. */
  void classify(boolean oneWay) {
    sentOneWayRequest |= oneWay;
    sentTwoWayRequest |= !oneWay;
  }

  /** Whether the client has sent one-way requests, or has yet to show what it sends. */
  boolean mayBeOneWayClient() {
    return hasOneWayRequests() && (sentOneWayRequest || !sentTwoWayRequest);
  }

  /** Whether {@link #spool} may be called. */
  boolean maySpool() {
    return frame != null
        && !held
        && !wasSpooled
        && !ended
        && gate.maySpool(content(frame).nioBuffer());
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
        awaitSpool(
            succeeded -> {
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
    hold(Objects.requireNonNull(context));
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

  /**
   * Passes each complete frame of the held input to {@code departures}, without asking the gate for
   * memory.
   */
  void offerHeldFrames(PendingDepartures departures) {
    if (unread.isEmpty() || decoding || framing == null) {
      return;
    }
    ByteBuf in = unread.retainedView();
    try {
      // Skip the rest of a partly decoded frame, which is too large to be a request to leave a
      // group.
      boolean whole = frame == null && spooled == null && oversized == null;
      int bytes = missingBytes();
      while (bytes <= in.readableBytes() && (!whole || bytes >= framing.minFrameBytes())) {
        ByteBuf next = in.readSlice(bytes);
        if (whole) {
          departures.offer(next);
        }
        if (!in.isReadable(Integer.BYTES)) {
          return;
        }
        whole = true;
        bytes = framing.order().equals(ByteOrder.BIG_ENDIAN) ? in.readInt() : in.readIntLE();
      }
    } finally {
      in.release();
    }
  }

  /** Ends decoding and drops what is held. */
  void end() {
    ended = true;
    // The buffers of a disk operation stay counted, or a stalled disk could exhaust the memory.
    if (!awaitsSpool) {
      release();
    }
    if (disconnected && context != null) {
      var _ = context.close();
    }
  }

  private void release() {
    unread.release();
    head = null;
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
  public void userEventTriggered(ChannelHandlerContext socket, Object event) {
    if (ForcedReads.isEndOfInput(event)) {
      onEndOfInput();
    } else {
      socket.fireUserEventTriggered(event);
    }
  }

  void onEndOfInput() {
    disconnected = true;
    endOfInput = true;
    if (!held || ended) {
      gate.clientGone();
    }
  }

  @Override
  public void handlerAdded(ChannelHandlerContext added) {
    context = added;
  }

  /** Asks the gate again, and continues decoding if it agrees. */
  void resume() {
    if (!held || awaitsSpool || decoding || ended || context == null) {
      return;
    }
    held = false;
    do {
      decodeOrKeep(context, unread.take());
    } while (!held && !ended && !unread.isEmpty());
    context.fireChannelReadComplete();
    if (!held && endOfInput) {
      gate.clientGone();
    } else if (!held && !ended) {
      ForcedReads.resume(context.channel());
      context.channel().config().setAutoRead(true);
    }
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
      endIfWhole(socket, frame);
    } else if (!held) {
      decodeOrKeep(socket, bytes);
    } else {
      unread.add(bytes);
      limitHeldInput(socket.channel());
    }
  }

  /**
   * Limits the input that arrives while reading is paused. Unless the client may send one-way
   * requests, the decoder takes all that fits, so that it finds departures if a reset follows.
   */
  private void limitHeldInput(Channel channel) {
    if (hasOneWayRequests()) {
      if (mayBeOneWayClient() || unread.isOverLimit()) {
        disconnected |= ForcedReads.stop(channel);
      }
    } else if (unread.isOverLimit()) {
      gate.clientGone();
      end();
    }
  }

  private boolean hasOneWayRequests() {
    return framing != null && framing.oneWay();
  }

  private void decodeOrKeep(ChannelHandlerContext socket, ByteBuf input) {
    ByteBuf in = head == null ? input : Unpooled.wrappedBuffer(head, input);
    head = null;
    decoding = true;
    boolean keep = false;
    try {
      decode(socket, in);
      keep = held && !ended && in.isReadable();
    } finally {
      decoding = false;
      if (!keep) {
        in.release();
      }
    }
    if (keep) {
      unread.putBack(in);
    }
  }

  /** Decodes until the input is used up or held. */
  private void decode(ChannelHandlerContext socket, ByteBuf in) {
    while (!ended && !held) {
      if (spooled != null && !spooled.isReceiving()) {
        readBack(socket, spooled);
      } else if ((lengthBytes < Integer.BYTES || framing == null) && !readLength(in)) {
        return;
      } else if ((frame == null && gate.refuses(length)) || !in.isReadable()) {
        return;
      } else if (spooled != null) {
        spooled.appendInput(in, awaitSpool(_ -> {}));
      } else if (frame != null && mustArriveWhole(frame, in)) {
        spool();
      } else if (frame != null) {
        consume(socket, in, frame);
      } else if (in.readableBytes() >= headBytes()) {
        admit(socket, in.readableBytes() >= length);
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
        && gate.maySpool(in.nioBuffer());
  }

  /** An oversized frame needs only its header, by which its filter may reject it at once. */
  private int headBytes() {
    int bytes = oversized == null ? HEAD_BYTES : Objects.requireNonNull(framing).minFrameBytes();
    return Math.min(bytes, missingBytes());
  }

  private void admit(ChannelHandlerContext socket, boolean complete) {
    if (gate.admit(length, complete)) {
      frame = gate.allocate(socket.alloc(), HEADROOM_BYTES + length).writerIndex(HEADROOM_BYTES);
    } else {
      hold(socket);
    }
  }

  /** Takes the next step in returning a spooled frame to memory. */
  private void readBack(ChannelHandlerContext socket, SpooledFrame from) {
    if (from.isReadBack()) {
      closeSpooled();
      if (frame != null && oversized == null) {
        endIfWhole(socket, frame);
      }
    } else if (frame == null) {
      admit(socket, from.missingBytes() == 0);
    } else if (from.input().isReadable()) {
      consume(socket, from.input(), frame);
    } else {
      from.read(
          frame,
          awaitSpool(
              succeeded -> {
                if (!succeeded) {
                  gate.spoolFailed();
                }
              }));
    }
  }

  private void consume(ChannelHandlerContext socket, ByteBuf in, ByteBuf into) {
    if (oversized != null) {
      filter(socket, in, into, oversized);
    } else {
      into.writeBytes(
          in, Math.min(in.readableBytes(), HEADROOM_BYTES + length - into.writerIndex()));
      endIfWhole(socket, into);
    }
  }

  /** Consumes input until it is used up, or the frame is complete or rejected. */
  private void filter(ChannelHandlerContext socket, ByteBuf in, ByteBuf into, OversizedFrame of) {
    into.writeBytes(of.prefix);
    while (true) {
      int bytes = Math.min(of.advance(in, into), in.readableBytes());
      if (bytes < 0) {
        end();
        gate.badLength(of.declaredBytes);
        return;
      } else if (of.isComplete() || of.isSplitting()) {
        deliver(socket, into);
        return;
      } else if (bytes == 0) {
        return;
      }
      into.writeBytes(in, bytes);
      of.kept(bytes);
    }
  }

  private void endIfWhole(ChannelHandlerContext socket, ByteBuf into) {
    if (into.writerIndex() - HEADROOM_BYTES == length) {
      deliver(socket, into);
    }
  }

  private void deliver(ChannelHandlerContext socket, ByteBuf into) {
    frame = null;
    lengthBytes = 0;
    wasSpooled = false;
    lastWasLarge = length >= LARGE_BYTES;
    socket.fireChannelRead(into.readerIndex(HEADROOM_BYTES));
    if (oversized != null && oversized.isSplitting()) {
      // Each part is admitted and timed like a frame.
      length = oversized.nextPart();
      lengthBytes = Integer.BYTES;
      framesBegun++;
    } else {
      oversized = null;
    }
  }

  private void hold(ChannelHandlerContext socket) {
    held = true;
    socket.channel().config().setAutoRead(false);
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
      framing = gate.framing(length, fifth);
      if (framing == null) {
        return false;
      }
    }
    length = framing.order().equals(ByteOrder.BIG_ENDIAN) ? length : Integer.reverseBytes(length);
    // A length above 2^31-1 is negative here.
    if (length < framing.minFrameBytes()
        || length - maxFrameBytes > OversizedFrame.MAX_EXCESS_BYTES) {
      end();
      gate.badLength(length);
      return false;
    }
    if (length > maxFrameBytes) {
      int maxKeptBytes = Math.min(length, maxFrameBytes + FrameFilter.EXTRA_BYTES);
      oversized = new OversizedFrame(length, maxKeptBytes, gate.oversizedFrameFilter());
      length = maxKeptBytes;
    }
    return true;
  }
}
