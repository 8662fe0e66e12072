package io.minikafka.net;

import io.netty.channel.ChannelOutboundBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides in periodic checks whether to close the connection of a slow or idle client. Event loop
 * only.
 *
 * <p>A client is a <em>sender</em> while it sends a request, and a <em>reader</em> while it
 * receives a response. The configured timeouts always apply. While other clients wait for memory, a
 * reader must also keep a minimum rate, averaged by {@link RateDeficit}. A sender needs no minimum
 * rate, because a slow request moves to the spool. One that cannot move must not stall.
 *
 * <p>These rules count only delays that the client causes. The interval between two checks counts
 * against a sender if the broker was reading at both, and has emptied the socket. An interval
 * counts against a reader if it ends with a full socket.
 */
final class ConnectionTimeouts {
  private static final long MIN_BYTES_PER_S = 16 << 10;

  /**
   * A reader that holds less memory than this is exempt from the minimum rate, because closing it
   * would not help waiting clients.
   */
  private static final long MIN_HELD_BYTES = 16 << 10;

  /** How far a reader may lag behind the minimum rate. */
  private static final long MAX_DEFICIT_MS = 1500;

  /**
   * The most credit (time ahead of the required rate) that a reader can save up. A stalled reader
   * is still closed within ten seconds.
   */
  private static final long MAX_CREDIT_MS = 6000;

  /** How long a sender may hold contended memory without sending. */
  private static final long MAX_SILENCE_MS = 10_000;

  private static final long MAX_SILENCE_BEFORE_LOGIN_MS = 1500;

  /**
   * The frame timeout of a request that can be spooled restarts when this much has arrived. If
   * every byte restarted it, a client could keep its disk space for months.
   */
  private static final long PROGRESS_BYTES = 16 << 10;

  private static final String SENDER_ADVICE =
      "It stopped in the middle of a request while others waited for memory. Check the client and"
          + " its network, or give the broker more memory.";
  private static final String TIMEOUT_ADVICE =
      "It did not send its request within minikafka.net.frame-timeout-ms. Check the client and its"
          + " network, send smaller requests, or raise that setting.";
  private static final String READER_ADVICE =
      ("It read a response at less than %d KiB/s while others waited for memory. Check the client"
              + " and its network, lower its fetch size, or give the broker more memory.")
          .formatted(MIN_BYTES_PER_S >> 10);

  private final NetSettings settings;
  private final FrameDecoder decoder;
  private final RateDeficit reader = new RateDeficit();

  // The values at the previous check. The -1 keeps the first interval, which began before the
  // connection opened, from counting as idle.
  private long requestCount = -1;
  private long frameNumber;
  private boolean wasHeld;
  private long receivedBytes;
  private boolean hadUnsent;
  private long takenBytes;

  /** The received bytes when the frame timeout started. */
  private long frameStartBytes;

  // How long each condition has lasted.
  private long idleMs;
  private long frameMs;
  private long silentMs;
  private long stalledReaderMs;

  /**
   * @param busy requests or responses are in flight
   * @param unreadInput see {@link FrameReads#hasUnreadInput}
   * @param unsent the output that the socket has not accepted
   * @param sentBytes the total size of the buffers that were completely written to the socket.
   *     While the socket is full, bytes that the client has not acknowledged are subtracted.
   * @param heldBytes the memory of the connection's requests and responses
   * @param memoryContended other clients wait for memory
   */
  record ConnectionState(
      boolean busy,
      boolean mustAuthenticate,
      long requestCount,
      boolean unreadInput,
      @Nullable ChannelOutboundBuffer unsent,
      long sentBytes,
      long heldBytes,
      boolean memoryContended) {}

  /**
   * @param advice the text to log; empty if this close is not logged
   */
  record Close(CloseReason reason, String advice) {}

  ConnectionTimeouts(NetSettings settings, FrameDecoder decoder) {
    this.settings = settings;
    this.decoder = decoder;
  }

  /**
   * @param intervalMs the scheduled time between checks, or half of it if this check is late
   */
  Optional<Close> check(long intervalMs, ConnectionState state) {
    timeSender(intervalMs, state.unreadInput);
    timeReader(intervalMs, state);
    idleMs = state.busy || state.requestCount != requestCount ? 0 : idleMs + intervalMs;
    requestCount = state.requestCount;

    if (settings.idleTimeoutMs() > 0 && idleMs >= settings.idleTimeoutMs()) {
      return close(CloseReason.IDLE, "");
    }
    if (frameMs >= settings.frameTimeoutMs()) {
      return close(CloseReason.FRAME_TIMEOUT, TIMEOUT_ADVICE);
    }
    if (stalledReaderMs >= settings.sendTimeoutMs()) {
      return close(CloseReason.SEND_TIMEOUT, "");
    }
    if (!state.memoryContended) {
      return Optional.empty();
    }
    long maxSilenceMs = state.mustAuthenticate ? MAX_SILENCE_BEFORE_LOGIN_MS : MAX_SILENCE_MS;
    if (silentMs >= maxSilenceMs && decoder.holdsMemory() && !decoder.maySpool()) {
      return close(
          decoder.awaitsPart() ? CloseReason.SLOW_SENDER : CloseReason.PAUSED, SENDER_ADVICE);
    }
    return reader.reaches(MAX_DEFICIT_MS) && state.heldBytes >= MIN_HELD_BYTES
        ? close(CloseReason.SLOW_READER, READER_ADVICE)
        : Optional.empty();
  }

  /** How long the connection has had no request, as of the last check. */
  long idleMs() {
    return idleMs;
  }

  private static Optional<Close> close(CloseReason reason, String advice) {
    return Optional.of(new Close(reason, advice));
  }

  private void timeSender(long intervalMs, boolean unreadInput) {
    boolean silent = decoder.receivedBytes() == receivedBytes;
    boolean sameFrame = frameNumber != 0 && frameNumber == decoder.frameNumber();
    boolean ownDelay = sameFrame && !wasHeld && !decoder.isHeld() && (silent || !unreadInput);
    receivedBytes = decoder.receivedBytes();
    frameNumber = decoder.frameNumber();
    wasHeld = decoder.isHeld();

    silentMs = ownDelay && silent ? silentMs + intervalMs : 0;
    boolean delaysNobody = decoder.isSpooling() || decoder.maySpool();
    boolean extendsTimeout = delaysNobody && !settings.frameTimeoutIsTotal();
    if (!sameFrame || (extendsTimeout && receivedBytes - frameStartBytes >= PROGRESS_BYTES)) {
      frameStartBytes = receivedBytes;
      frameMs = 0;
    } else if (ownDelay) {
      frameMs += intervalMs;
    }
  }

  private void timeReader(long intervalMs, ConnectionState state) {
    ChannelOutboundBuffer unsent = state.unsent;
    boolean hasUnsent = unsent != null && !unsent.isEmpty();
    long taken = state.sentBytes + (unsent == null ? 0 : unsent.currentProgress());
    boolean waited = hadUnsent && hasUnsent;
    if (!waited) {
      reader.forgive();
    }
    long earnedMs = Math.max(0, taken - takenBytes) * 1000 / MIN_BYTES_PER_S;
    reader.add(waited ? intervalMs : 0, earnedMs, MAX_CREDIT_MS);
    stalledReaderMs = waited && taken == takenBytes ? stalledReaderMs + intervalMs : 0;
    hadUnsent = hasUnsent;
    takenBytes = taken;
  }
}
