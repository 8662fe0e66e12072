package io.minikafka.net;

import io.minikafka.broker.data.Session;

/**
 * Tells a connection that its application has forgotten from one that is only quiet. A leaked
 * client typically sends its records right after it connects, and none later. Silence alone is not
 * enough, because a fast leak fills the limit before any of its connections is silent for long.
 *
 * <p>Event loop only.
 */
final class Abandonment {
  /** A client that produces or fetches after this age reuses its connection. */
  private static final long FIRST_USE_MS = 10_000;

  private static final long SILENCE_MS = 30_000;

  private long firstUseRequests;

  /** Returns whether the connection is abandoned. Call it at every check of the timeouts. */
  boolean check(Session session, long ageMs, long idleMs) {
    if (ageMs <= FIRST_USE_MS) {
      firstUseRequests = session.recordRequests();
    }
    return idleMs >= SILENCE_MS
        && session.recordRequests() == firstUseRequests
        && !session.isCoordinated();
  }
}
