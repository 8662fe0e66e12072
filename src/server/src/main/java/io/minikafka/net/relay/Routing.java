package io.minikafka.net.relay;

import java.util.Optional;

/** What a broker of a cluster knows about the way to its leader. Any thread; never blocks. */
public interface Routing {
  /** The key that standbys use while this broker leads. */
  RelayKey ownKey();

  /** Present while another broker serves, and accepts this one's word about a client. */
  Optional<Route> route();

  /** Whether a client should wait, because a broker is likely to serve it within seconds. */
  boolean expectsLeader();
}
