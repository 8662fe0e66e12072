package io.minikafka.frontend.http;

import io.minikafka.broker.ClusterAdministration;
import io.minikafka.broker.ControlPlane;
import io.minikafka.broker.HttpUse;
import io.minikafka.net.DataServer;
import io.minikafka.net.relay.Routing;
import java.util.Optional;

/**
 * Gives gRPC calls access to the broker; the application provides the only bean. HTTP and gRPC
 * respond before the broker has started and for a while after it has stopped.
 */
public interface BrokerAccess {
  /** Never blocks. */
  State state();

  /** The usage of the HTTP port, even without a broker; empty until it is known. */
  Optional<HttpUse> http();

  /** The data port's server, whose data plane and memory jobs share. Present while serving. */
  default Optional<DataServer> dataServer() {
    return Optional.empty();
  }

  /** Whether security is enabled; known even while there is no broker. */
  default boolean requiresAuthentication() {
    return state() instanceof State.Serving(ControlPlane controls) && controls.security().enabled();
  }

  /**
   * False if another broker of the cluster may be the leader, or once the last recovery point has
   * begun. Never blocks.
   */
  default boolean holdsLease() {
    return true;
  }

  /** Why a running broker takes no writes: it has lost a bucket that it must own. */
  default Optional<String> whyFenced() {
    return Optional.empty();
  }

  /** Present in cluster mode, whether or not this broker leads. */
  default Optional<ClusterAdministration> cluster() {
    return Optional.empty();
  }

  /** Present in cluster mode. */
  default Optional<Routing> routing() {
    return Optional.empty();
  }

  /** Whether the broker is available. */
  sealed interface State {
    record Serving(ControlPlane controls) implements State {}

    /**
     * @param message for the caller, such as the progress of startup
     * @param leader the admin address of the broker to call instead
     */
    record Unavailable(Why why, String message, Optional<String> leader) implements State {
      public Unavailable(Why why, String message) {
        this(why, message, Optional.empty());
      }
    }
  }

  /** Why the broker is unavailable. Clients can tell startup from shutdown by the name. */
  enum Why {
    STARTING,
    SHUTTING_DOWN,
    STORAGE_FAILED,
    NOT_LEADER
  }
}
