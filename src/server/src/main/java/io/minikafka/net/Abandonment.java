package io.minikafka.net;

import io.minikafka.broker.data.Session;

/**
 * Tells a connection that its application has forgotten from one that is only quiet. A leaked
 * client typically sends its records right after it connects, and none later. Silence alone is not
 * enough, because a fast leak fills the limit before any of its connections is silent for long.
 *
 * <p>Discovery requests do not end a silence. A librdkafka client whose second connection is
 * refused sends one every second on its first, for as long as the limit is full.
 *
 * <p>Event loop only.
 */
final class Abandonment {
  /** A client that produces or fetches after this age reuses its connection. */
  private static final long FIRST_USE_MS = 10_000;

  private static final long SILENCE_MS = 30_000;

  private long firstUseRequests;
  private long seenRequests;
  private long silentMs;

  /** Returns whether the connection is abandoned. Call it at every check of the timeouts. */
  boolean check(Session session, long requests, boolean busy, long ageMs, long intervalMs) {
    long withoutDiscovery = requests - session.discoveryRequests();
    silentMs = busy || withoutDiscovery != seenRequests ? 0 : silentMs + intervalMs;
    seenRequests = withoutDiscovery;
    if (ageMs <= FIRST_USE_MS) {
      firstUseRequests = session.recordRequests();
    }
    return holds(session, requests);
  }

  /** Whether the connection is still abandoned after the requests since the last check. */
  boolean holds(Session session, long requests) {
    return silentMs >= SILENCE_MS
        && requests - session.discoveryRequests() == seenRequests
        && session.recordRequests() == firstUseRequests
        && !session.isCoordinated();
  }
}
