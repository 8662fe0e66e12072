package io.minikafka.broker.share;

import io.minikafka.broker.data.Session;
import io.minikafka.broker.fetch.Fetches;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** One connection's share sessions. Used only on the connection's thread. */
public final class ShareSessions {
  final Session connection;
  final Fetches fetches;
  final ShareFetches shared;
  final Map<ShareSession.Key, ShareSession> sessions = new HashMap<>();

  public ShareSessions(Session connection, Fetches fetches, ShareFetches shared) {
    this.connection = connection;
    this.fetches = fetches;
    this.shared = shared;
  }

  /**
   * Starts an empty session in place of the member's previous session. The member keeps its record
   * locks.
   */
  public ShareSession open(String group, String member) {
    find(group, member).ifPresent(ShareSession::remove);
    var opened = new ShareSession(this, group, member);
    sessions.put(new ShareSession.Key(group, member), opened);
    return opened;
  }

  public Optional<ShareSession> find(String group, String member) {
    return Optional.ofNullable(sessions.get(new ShareSession.Key(group, member)));
  }

  public boolean isEmpty() {
    return sessions.isEmpty();
  }

  public void stopWaiting() {
    sessions.values().forEach(ShareSession::stopWaiting);
  }

  public void close() {
    List.copyOf(sessions.values()).forEach(ShareSession::abandon);
  }
}
