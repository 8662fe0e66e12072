package io.minikafka.net;

import io.minikafka.net.WireProtocol.Framing;
import io.minikafka.net.memory.NetMemory;
import io.minikafka.net.memory.Reservation;
import io.minikafka.security.Authentication;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a connection may receive its next frame, and reserves that frame's memory. A frame
 * waits while the connection has too much in flight, or no memory is free. Event loop only.
 */
final class Admission implements FrameGate {
  private final NetSettings settings;
  private final NetMemory memory;
  private final Spooler spooler;
  private final Client client;

  private boolean held;

  /** The current frame's request for memory, whether it is granted or waits. */
  private @Nullable Reservation reservation;

  /** Replaced when a reservation is cancelled, because its grant can still arrive. */
  private AtomicBoolean granted = new AtomicBoolean();

  /** The current frame's place in the order of arrival, which outlasts its time in the spool. */
  private long arrival;

  /** The connection. */
  interface Client extends Executor {
    /** Whether the connection accepts no frame now, even if memory is free. */
    boolean takesNone();

    /** See {@link FrameGate#maySpool}. */
    boolean maySpool(ByteBuffer frame);

    /**
     * Closes the connection and returns true if the client has yet to authenticate and the frame is
     * too large for that stage.
     */
    boolean refusesUnauthenticated(int frameBytes);

    /** Returns the bytes of in-flight requests and unsent responses. */
    long busyBytes();

    /** Called when reading is paused or resumed. */
    void held(boolean held);

    void close(CloseReason reason);

    /** See {@link FrameGate#framing}. */
    @Nullable Framing framing(int firstFour, int fifth);

    /** See {@link WireProtocol#oversizedFrameFilter}. */
    FrameFilter oversizedFrameFilter();

    /** Logs that a frame exceeds the limit. */
    void logOversized(long frameBytes);

    /** Lets the decoder ask again. */
    void resumeLater();
  }

  Admission(NetSettings settings, NetMemory memory, Spooler spooler, Client client) {
    this.settings = settings;
    this.memory = memory;
    this.spooler = spooler;
    this.client = client;
  }

  @Override
  public @Nullable Framing framing(int firstFour, int fifth) {
    return client.framing(firstFour, fifth);
  }

  @Override
  public boolean refuses(int frameBytes) {
    // Do not refuse the frame while the connection is paused: an earlier request may still
    // authenticate the client.
    return frameBytes > Authentication.MAX_FRAME_BYTES
        && !client.takesNone()
        && client.refusesUnauthenticated(frameBytes);
  }

  @Override
  public boolean admit(int frameBytes, boolean complete) {
    if (reservation == null && hasRoomFor(frameBytes)) {
      arrival = arrival == 0 ? memory.nextArrival() : arrival;
      long bytes = (long) frameBytes + Request.OVERHEAD_BYTES;
      reservation = new Reservation(bytes, arrival, onGranted(granted));
      if (memory.reserve(reservation, complete)) {
        return hold(true);
      }
    }
    return hold(granted.getAndSet(false));
  }

  /** Any thread may run the result. */
  private Runnable onGranted(AtomicBoolean flag) {
    return () -> {
      flag.set(true);
      client.execute(client::resumeLater);
    };
  }

  /** Completes the frame, and returns the bytes to pass to {@link NetMemory#releaseFrame}. */
  long handOver() {
    long bytes = Objects.requireNonNull(reservation).bytes();
    reservation = null;
    arrival = 0;
    return bytes;
  }

  @Override
  public void release(@Nullable ByteBuf frame) {
    if (frame != null) {
      memory.recycle(frame);
    }
    if (reservation != null) {
      memory.cancel(reservation);
      reservation = null;
      granted = new AtomicBoolean();
    }
    hold(true);
  }

  private boolean hasRoomFor(int frameBytes) {
    long bytes = (long) frameBytes + Request.OVERHEAD_BYTES;
    long used = client.busyBytes();
    long limit = settings.connectionInFlightBytes();
    // A nearly idle connection may exceed the limit. Otherwise a frame larger than the limit would
    // never be admitted.
    return !client.takesNone() && (used + bytes <= limit || used <= limit / 16);
  }

  @Override
  public ByteBuf allocate(ByteBufAllocator forSmall, int bytes) {
    return memory.allocate(forSmall, bytes);
  }

  private boolean hold(boolean admitted) {
    if (admitted == held) {
      held = !admitted;
      memory.connectionPaused(held);
      client.held(held);
    }
    return admitted;
  }

  @Override
  public boolean maySpool(ByteBuffer frame) {
    return client.maySpool(frame);
  }

  @Override
  public SpooledFrame newSpooledFrame(int bufferBytes, int totalBytes) {
    return new SpooledFrame(spooler, client, bufferBytes, totalBytes);
  }

  @Override
  public void spoolFailed() {
    client.close(CloseReason.FAILED);
  }

  @Override
  public boolean isMuchHeapRetained() {
    return memory.heap().isMuchRetained();
  }

  @Override
  public boolean isMemoryShort() {
    return memory.isShort() || memory.hasManyPaused(FrameReads.MOST_BYTES);
  }

  @Override
  public boolean othersWait() {
    return memory.isContended();
  }

  @Override
  public FrameFilter oversizedFrameFilter() {
    return client.oversizedFrameFilter();
  }

  @Override
  public void badLength(int frameBytes) {
    if (frameBytes < 0 || frameBytes > settings.maxFrameBytes()) {
      client.logOversized(Integer.toUnsignedLong(frameBytes));
      client.close(CloseReason.FRAME_TOO_LONG);
    } else {
      client.close(CloseReason.FRAME_TOO_SHORT);
    }
  }
}
