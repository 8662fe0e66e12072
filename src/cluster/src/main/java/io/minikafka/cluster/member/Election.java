package io.minikafka.cluster.member;

import java.io.IOException;
import java.util.Optional;

/**
 * The election among a cluster's brokers, and the leader's read lease. Any thread. Calls block
 * unless they say otherwise.
 */
public interface Election {
  /** Becomes the leader unless there is one. The winner must call {@link #renew} from then on. */
  boolean tryAcquire() throws IOException;

  /**
   * Waits until the next {@link #tryAcquire} is worthwhile, or for about the timeout. Call it only
   * if {@link #leader} is present.
   */
  void awaitChange(long timeoutMs) throws IOException;

  /**
   * Extends the lease of an elected broker. Call it several times per lease.
   *
   * @return false if another broker may have won an election since; this one must then end
   * @throws IOException if the lease was not extended; a later call may succeed
   */
  boolean renew() throws IOException;

  /** Lets another broker win at once, after a handover or a failed takeover. */
  void resign() throws IOException;

  /**
   * Makes {@link #holdsLease} false for good. Call it before the connection is closed. Never
   * blocks.
   */
  void endLease();

  /** Whether no other broker can be the leader at this moment. Never blocks. */
  boolean holdsLease();

  /** The admin address of the other broker that was last seen to lead. Never blocks. */
  Optional<String> leader();
}
