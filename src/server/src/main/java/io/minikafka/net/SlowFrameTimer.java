package io.minikafka.net;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Moves a frame to the spool if it arrives slowly while other frames wait for memory. A slow link
 * thus holds memory no longer than a fast one. Event loop only.
 *
 * <p>Only a produce request moves, and only after its client has logged in. Once it is complete, it
 * queues again with its original age.
 */
public final class SlowFrameTimer {
  /** Enough for a request of the default size on a local network. */
  public static final long GRACE_MS = 50;

  /** A pause of the broker, as under a CPU limit, uses up only one step of the grace period. */
  private static final int GRACE_STEPS = 5;

  private final FrameDecoder decoder;
  private final BooleanSupplier unreadInput;
  private final Consumer<Runnable> afterGrace;
  private boolean running;

  /**
   * @param unreadInput see {@link FrameReads#hasUnreadInput}
   * @param afterGrace see {@link #afterGrace}
   */
  SlowFrameTimer(FrameDecoder decoder, BooleanSupplier unreadInput, Consumer<Runnable> afterGrace) {
    this.decoder = decoder;
    this.unreadInput = unreadInput;
    this.afterGrace = afterGrace;
  }

  /**
   * Runs a task after {@link #GRACE_MS}. While others wait, that period counts the time in which
   * the event loop runs.
   */
  static void afterGrace(ScheduledExecutorService loop, boolean othersWait, Runnable task) {
    int steps = othersWait ? GRACE_STEPS : 1;
    afterSteps(loop, steps, GRACE_MS / steps, task);
  }

  private static void afterSteps(
      ScheduledExecutorService loop, int steps, long stepMs, Runnable task) {
    Runnable next = steps == 1 ? task : () -> afterSteps(loop, steps - 1, stepMs, task);
    var _ = loop.schedule(next, stepMs, TimeUnit.MILLISECONDS);
  }

  /** Call it after each burst of reads. */
  void start() {
    if (!running && decoder.maySpool()) {
      running = true;
      long frame = decoder.frameNumber();
      long receivedBytes = decoder.receivedBytes();
      afterGrace.accept(() -> expire(frame, receivedBytes));
    }
  }

  private void expire(long frame, long receivedBytes) {
    running = false;
    // If the broker is slower than the link, spooling would only add to its work.
    boolean brokerIsSlower = decoder.receivedBytes() > receivedBytes && unreadInput.getAsBoolean();
    if (frame == decoder.frameNumber()
        && decoder.maySpool()
        && decoder.othersWait()
        && !brokerIsSlower) {
      decoder.spool();
    } else {
      start();
    }
  }
}
