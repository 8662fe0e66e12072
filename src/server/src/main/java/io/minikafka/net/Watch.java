package io.minikafka.net;

import io.minikafka.net.memory.FrameRoom;
import io.netty.channel.ChannelOutboundBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides in periodic checks whether a client's delay closes its connection. Event loop only.
 *
 * <p>Only the client's own delay counts: for a sender, an interval in which the broker never
 * stopped reading and has emptied the socket; for a reader, one that ends with a full socket. The
 * configured timeouts always apply. While others wait for memory, a minimum rate applies too.
 *
 * <p>A request that waits for memory is not read, so its client may have stalled unnoticed. Finding
 * such clients one at a time could take minutes. As a last resort, a waiting request is therefore
 * closed if the queue stays {@linkplain FrameRoom#queueProgress without progress}.
 */
final class Watch {
  /** A small broker's receive buffer allows this rate up to a round trip of three seconds. */
  private static final long MIN_SEND_BYTES_PER_S = 64 << 10;

  private static final long MIN_READ_BYTES_PER_S = 16 << 10;

  /** A sender below this rate is reported as paused instead of slow. */
  private static final long PAUSED_BYTES_PER_S = 16 << 10;

  /** Closing a reader that holds less would not help the waiting clients. */
  private static final long MIN_HELD_BYTES = 16 << 10;

  private static final long MAX_SLOW_MS = 1000;

  /** For a request whose first parts are stored, which the client's retry would duplicate. */
  private static final long MAX_SLOW_BETWEEN_PARTS_MS = 10_000;

  private static final long MAX_BLOCKED_MS = 8000;

  private static final String SENDER_ADVICE =
      ("While others waited for memory, it sent a request at less than %d KiB/s, or too slowly for"
              + " minikafka.net.frame-timeout-ms. Check the client and its network, or give the"
              + " broker more memory.")
          .formatted(MIN_SEND_BYTES_PER_S >> 10);
  private static final String TIMEOUT_ADVICE =
      "It did not send its request within minikafka.net.frame-timeout-ms. Check the client and its"
          + " network, send smaller requests, or raise that setting.";
  private static final String READER_ADVICE =
      ("It read a response at less than %d KiB/s while others waited for memory. Check the client"
              + " and its network, lower its fetch size, or give the broker more memory.")
          .formatted(MIN_READ_BYTES_PER_S >> 10);
  private static final String BLOCKED_ADVICE =
      ("Its request waited %d s for memory behind stalled clients, and may have stalled too. See"
              + " minikafka_connections_refused_total, or give the broker more memory.")
          .formatted(MAX_BLOCKED_MS / 1000);

  private final NetSettings settings;
  private final FrameDecoder decoder;
  private final FrameRoom room;

  // At the previous check. The first interval is not idle, as it began before the connection.
  private long requestCount = -1;
  private long readPeriod;
  private long receivedBytes;
  private long admittedFrame;
  private long queueProgress;
  private boolean hadUnsent;
  private long takenBytes;

  // How long each condition has lasted.
  private long idleMs;
  private long frameMs;
  private long slowSenderMs;
  private long blockedMs;
  private long stalledReaderMs;
  private long slowReaderMs;

  /**
   * The state of a connection at a check.
   *
   * @param busy requests or responses are in flight
   * @param unreadInput the socket may hold input that the broker had no time to read
   * @param unsent what the socket has not taken
   * @param sentBytes what it has taken in total, without the current part of {@code unsent}
   * @param heldBytes memory of its requests and responses
   * @param memoryContended others wait for memory
   */
  record Seen(
      boolean busy,
      long requestCount,
      boolean unreadInput,
      @Nullable ChannelOutboundBuffer unsent,
      long sentBytes,
      long heldBytes,
      boolean memoryContended) {}

  /**
   * @param advice for the log; empty if this close is not logged
   */
  record Close(CloseReason reason, String advice) {}

  Watch(NetSettings settings, FrameDecoder decoder, FrameRoom room) {
    this.settings = settings;
    this.decoder = decoder;
    this.room = room;
  }

  /**
   * @param intervalMs the time that counts since the previous check
   */
  Optional<Close> check(long intervalMs, Seen seen) {
    long bytesPerS = (decoder.receivedBytes() - receivedBytes) * 1000 / intervalMs;
    receivedBytes = decoder.receivedBytes();
    timeSender(intervalMs, bytesPerS, seen.unreadInput);
    timeWait(intervalMs);
    timeReader(intervalMs, seen);
    idleMs = seen.busy || seen.requestCount != requestCount ? 0 : idleMs + intervalMs;
    requestCount = seen.requestCount;

    if (settings.idleTimeoutMs() > 0 && idleMs >= settings.idleTimeoutMs()) {
      return close(CloseReason.IDLE, "");
    }
    if (frameMs >= settings.frameTimeoutMs()) {
      return close(CloseReason.FRAME_TIMEOUT, TIMEOUT_ADVICE);
    }
    if (stalledReaderMs >= settings.sendTimeoutMs()) {
      return close(CloseReason.SEND_TIMEOUT, "");
    }
    if (!seen.memoryContended) {
      return Optional.empty();
    }
    if (decoder.awaitsPart()) {
      return slowSenderMs >= MAX_SLOW_BETWEEN_PARTS_MS
          ? close(CloseReason.SLOW_SENDER, SENDER_ADVICE)
          : Optional.empty();
    }
    if (slowSenderMs >= MAX_SLOW_MS) {
      boolean paused = bytesPerS < PAUSED_BYTES_PER_S;
      return close(paused ? CloseReason.PAUSED : CloseReason.SLOW_SENDER, SENDER_ADVICE);
    }
    if (blockedMs >= MAX_BLOCKED_MS) {
      return close(CloseReason.SLOW_SENDER, BLOCKED_ADVICE);
    }
    return slowReaderMs >= MAX_SLOW_MS && seen.heldBytes >= MIN_HELD_BYTES
        ? close(CloseReason.SLOW_READER, READER_ADVICE)
        : Optional.empty();
  }

  private static Optional<Close> close(CloseReason reason, String advice) {
    return Optional.of(new Close(reason, advice));
  }

  private void timeSender(long intervalMs, long bytesPerS, boolean unreadInput) {
    long period = decoder.readPeriod();
    if (period == 0 || period != readPeriod) {
      readPeriod = period;
      frameMs = 0;
      slowSenderMs = 0;
      return;
    }
    if (unreadInput) {
      slowSenderMs = 0;
    } else {
      frameMs += intervalMs;
      slowSenderMs = slowMsAfter(intervalMs, bytesPerS);
    }
    room.reportRate(slowSenderMs > 0);
  }

  /**
   * A sender that would miss the frame timeout at its rate only delays the others until then. That
   * rate can be high, and a healthy sender can dip below it, so such an interval counts half.
   */
  private long slowMsAfter(long intervalMs, long bytesPerS) {
    if (bytesPerS < MIN_SEND_BYTES_PER_S) {
      return slowSenderMs + intervalMs;
    }
    long neededMs = decoder.missingBytes() * 1000L / bytesPerS;
    return frameMs + neededMs > settings.frameTimeoutMs()
        ? slowSenderMs + Math.ceilDiv(intervalMs, 2)
        : 0;
  }

  private void timeWait(long intervalMs) {
    long frame = decoder.admittedFrame();
    long progress = room.queueProgress();
    if (frame == 0 || frame != admittedFrame || progress != queueProgress) {
      blockedMs = 0;
    } else if (room.waitsForAnotherSender()) {
      blockedMs += intervalMs;
    }
    admittedFrame = frame;
    queueProgress = progress;
  }

  private void timeReader(long intervalMs, Seen seen) {
    ChannelOutboundBuffer unsent = seen.unsent;
    boolean hasUnsent = unsent != null && !unsent.isEmpty();
    long taken = seen.sentBytes + (unsent == null ? 0 : unsent.currentProgress());
    boolean slow =
        hadUnsent && hasUnsent && (taken - takenBytes) * 1000 / intervalMs < MIN_READ_BYTES_PER_S;
    slowReaderMs = slow ? slowReaderMs + intervalMs : 0;
    stalledReaderMs = slow && taken == takenBytes ? stalledReaderMs + intervalMs : 0;
    hadUnsent = hasUnsent;
    takenBytes = taken;
  }
}
