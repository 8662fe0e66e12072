package io.minikafka.net;

/**
 * The states of a connection. It does no I/O, and ignores the events that this table omits.
 *
 * <pre>{@code
 * State           Event                     Next       Effect
 * OPEN            stop                      STOPPING   No further request starts.
 * OPEN, STOPPING  disconnect, end of input  DRAINING   Only one-way requests start.
 * STOPPING        all answered, input held  DRAINING
 * STOPPING        all answered, none held   CLOSED
 * DRAINING        stop                      DRAINING   Further input is limited.
 * DRAINING        end of input              FINISHING  The held input is still decoded.
 * FINISHING       all stored                CLOSED
 * All but CLOSED  close                     CLOSED     The held input is dropped.
 * }</pre>
 *
 * <p>A client retries the requests that get no response, but never a one-way request. A connection
 * therefore drains those under the usual back-pressure, which can outlast its channel. A stop waits
 * until they are stored. Event loop only.
 */
final class Lifecycle {
  /**
   * A stop lifts the quotas, so it limits the further input of a client that keeps sending. This
   * exceeds what the socket buffers of both sides hold by default.
   */
  static final long MAX_STOP_BYTES = 16 << 20;

  /** A connection only moves down this list. */
  enum State {
    OPEN,
    STOPPING,
    DRAINING,
    FINISHING,
    CLOSED
  }

  /** Called after the state has changed. They may cause further events. */
  interface Effects {
    /** Called once, before the first of the next two. */
    void dropResponses();

    void startDrain();

    void release();

    /** Closes the channel, and calls {@link Lifecycle#close}. */
    void close(CloseReason reason);
  }

  private final Effects effects;
  private State state = State.OPEN;
  private long maxReceivedBytes = Long.MAX_VALUE;

  Lifecycle(Effects effects) {
    this.effects = effects;
  }

  State state() {
    return state;
  }

  boolean isClosed() {
    return state == State.CLOSED;
  }

  /** Whether the client receives no more responses. */
  boolean isDisconnected() {
    return state != State.OPEN && state != State.STOPPING;
  }

  boolean acceptsFrames(long receivedBytes) {
    return state == State.OPEN || (isDisconnected() && receivedBytes <= maxReceivedBytes);
  }

  void stop(long receivedBytes) {
    maxReceivedBytes = receivedBytes + MAX_STOP_BYTES;
    if (state == State.OPEN) {
      moveTo(State.STOPPING);
    }
  }

  void disconnect() {
    if (!isDisconnected()) {
      moveTo(State.DRAINING);
      effects.dropResponses();
      effects.startDrain();
    }
  }

  /** No request is in flight, and all responses are sent. */
  void allAnswered(boolean holdsInput) {
    if (state == State.STOPPING && holdsInput) {
      // Closing a socket with unread input resets it, and the client may lose the last responses.
      disconnect();
    } else if (state == State.STOPPING) {
      effects.close(CloseReason.STOPPING);
    }
  }

  void endOfInput() {
    disconnect();
    if (state == State.DRAINING) {
      moveTo(State.FINISHING);
    }
  }

  /** No input is held, and no one-way request is in flight. */
  void allStored() {
    if (state == State.FINISHING) {
      close();
    }
  }

  /** Illegal in CLOSED. An in-flight request keeps its frame until the broker completes it. */
  void close() {
    boolean hadResponses = !isDisconnected();
    moveTo(State.CLOSED);
    try {
      if (hadResponses) {
        effects.dropResponses();
      }
    } finally {
      effects.release();
    }
  }

  private void moveTo(State next) {
    assert next.compareTo(state) > 0 : "illegal transition from " + state + " to " + next;
    state = next;
  }
}
