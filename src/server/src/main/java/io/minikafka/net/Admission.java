package io.minikafka.net;

import io.minikafka.net.memory.NetMemory;
import io.minikafka.net.memory.Reservation;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a connection may receive its next frame, and reserves that frame's memory. A frame
 * waits while the connection has too much in flight, or no memory is free. Event loop only.
 */
final class Admission implements FrameGate {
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
    /** Announces a frame. Returns whether the connection accepts it now, if memory is free. */
    boolean tryAccept(long frameBytes);

    /** Called when reading is paused or resumed. */
    void held(boolean held);

    /** Lets the decoder ask again. */
    void resumeLater();
  }

  Admission(NetMemory memory, Spooler spooler, Client client) {
    this.memory = memory;
    this.spooler = spooler;
    this.client = client;
  }

  @Override
  public boolean admit(int frameBytes, boolean complete) {
    long bytes = (long) frameBytes + Request.OVERHEAD_BYTES;
    if (reservation == null && client.tryAccept(bytes)) {
      arrival = arrival == 0 ? memory.nextArrival() : arrival;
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
  public SpooledFrame newSpooledFrame(int bufferBytes, int totalBytes) {
    return new SpooledFrame(spooler, client, bufferBytes, totalBytes);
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
}
