package io.minikafka.broker.session;

import io.minikafka.broker.api.Endpoint;
import io.minikafka.broker.append.Appender;
import io.minikafka.broker.data.Session;
import io.minikafka.broker.fetch.Fetches;
import io.minikafka.broker.share.ShareSessions;
import io.minikafka.caller.Caller;

/** A session with the parts that append, fetch and share records. Each part owns its state. */
public final class DataSession extends Session {
  private final Appender appender = new Appender(this);
  private final Fetches fetches;
  private final ShareSessions shares;

  DataSession(DataSessions all, Caller caller, Endpoint endpoint, Peer peer) {
    super(all.data(), caller, endpoint, peer);
    this.fetches = new Fetches(this, all.parkedFetches(), all.replays(), /* isConnection= */ true);
    this.shares = new ShareSessions(this, fetches, all.shareFetches());
  }

  public Appender appender() {
    return appender;
  }

  public Fetches fetches() {
    return fetches;
  }

  public ShareSessions shares() {
    return shares;
  }

  /** Completes the fetches that wait for records, to free heap for other requests. */
  public void finishParkedFetches() {
    fetches.finishParked();
    shares.stopWaiting();
  }

  @Override
  public boolean isCoordinated() {
    return super.isCoordinated() || !shares.isEmpty();
  }

  @Override
  public int parked() {
    return super.parked() + fetches.parked();
  }

  @Override
  public void close() {
    appender.endOfBurst();
    fetches.close();
    shares.close();
    super.close();
  }
}
