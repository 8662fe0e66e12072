package io.minikafka.broker.session;

import io.minikafka.broker.api.Endpoint;
import io.minikafka.broker.data.DataPlane;
import io.minikafka.broker.data.Session;
import io.minikafka.broker.fetch.ParkedFetches;
import io.minikafka.broker.fetch.Replays;
import io.minikafka.broker.queue.JobErrors;
import io.minikafka.broker.share.ShareFetches;
import io.minikafka.caller.Caller;

/** Opens the sessions of clients, and ends their waits at shutdown. Thread-safe. */
public record DataSessions(
    DataPlane data,
    ParkedFetches parkedFetches,
    Replays replays,
    ShareFetches shareFetches,
    JobErrors jobErrors) {
  public DataSession open(Caller caller, Endpoint endpoint, Session.Peer peer) {
    return new DataSession(this, caller, endpoint, peer);
  }

  /** Completes every parked request and parks no more: the broker is shutting down. */
  public void stop() {
    data.security().quotas().stop();
    parkedFetches.stop();
    var _ = shareFetches.drain().thenCompose(_ -> data.coordinator().stop());
  }
}
