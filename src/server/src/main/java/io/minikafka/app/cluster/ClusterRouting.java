package io.minikafka.app.cluster;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.minikafka.app.process.NodeThreads;
import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.app.settings.ListenerConfig;
import io.minikafka.cluster.member.BrokerRegistry;
import io.minikafka.cluster.member.RouteStore;
import io.minikafka.membership.BrokerStatus;
import io.minikafka.membership.SettingsRules;
import io.minikafka.net.ClusterPorts;
import io.minikafka.net.relay.RelayKey;
import io.minikafka.net.relay.Route;
import io.minikafka.net.relay.Routing;
import io.minikafka.text.Printable;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Publishes a leader's {@link Route}, and points a standby's relays at it. A standby that cannot
 * relay closes its data ports, so that clients and load balancers try another broker. Runs on
 * {@code minikafka-routing}.
 */
public final class ClusterRouting implements Routing {
  private static final System.Logger LOG = System.getLogger(ClusterRouting.class.getName());
  private static final long POLL_MS = 1_000;

  /** Covers the detection of a lost leader, and a takeover. */
  private static final int WAIT_SESSIONS = 5;

  private final ClusterCandidate self;
  private final ClusterPorts ports;
  private final Supplier<Optional<X509Certificate>> certificate;
  private final BooleanSupplier lease;
  private final Semaphore changes = new Semaphore(0);
  private volatile Optional<Route> httpRoute = Optional.empty();
  private volatile long waitUntilNanos = System.nanoTime();
  private volatile boolean serving;
  private volatile boolean stopped;

  ClusterRouting(
      ClusterCandidate self,
      ClusterPorts ports,
      Supplier<Optional<X509Certificate>> certificate,
      BooleanSupplier lease) {
    this.self = self;
    this.ports = ports;
    this.certificate = certificate;
    this.lease = lease;
  }

  /** How long a standby keeps its clients waiting for a leader. */
  public static long waitMs(BrokerSettings settings) {
    return (long) WAIT_SESSIONS * settings.cluster().sessionTimeoutMs();
  }

  @Override
  public RelayKey ownKey() {
    return ports.key();
  }

  @Override
  public Optional<Route> route() {
    return httpRoute;
  }

  @Override
  public boolean expectsLeader() {
    return lease.getAsBoolean() || System.nanoTime() - waitUntilNanos < 0;
  }

  /** Call it once the engine serves. */
  public void publish() {
    serving = true;
    wake();
  }

  /** Withdraws a leader's route, so that standbys hold new clients for its successor. */
  void stop() {
    stopped = true;
    wake();
  }

  void wake() {
    changes.release();
  }

  boolean holdsPorts() {
    return ports.isOpen();
  }

  /** Blocks until the ports are open, if there is a leader to relay to. */
  void start(BrokerRegistry registry, String adminAddress) {
    var worker = new Worker(registry, adminAddress);
    worker.update();
    NodeThreads.daemon("minikafka-routing", worker::run).start();
  }

  private final class Worker {
    private final BrokerRegistry registry;
    private final RouteStore store;
    private final String adminAddress;
    private final InetSocketAddress http;
    private Optional<Route> route = Optional.empty();
    private Optional<String> awaitedLeader = Optional.empty();
    private boolean sharesPort;
    private String lastWarning = "";

    Worker(BrokerRegistry registry, String adminAddress) {
      this.registry = registry;
      this.store = registry.route(ClusterRouting.this::wake);
      this.adminAddress = adminAddress;
      this.http = AdminAddress.direct(adminAddress);
    }

    void run() {
      try {
        while (!stopped) {
          update();
          var _ = changes.tryAcquire(POLL_MS, MILLISECONDS);
          changes.drainPermits();
        }
        if (lease.getAsBoolean()) {
          store.delete();
        }
      } catch (IOException | InterruptedException e) {
        LOG.log(Level.DEBUG, "The route ends with the session", e);
      }
    }

    void update() {
      try {
        if (lease.getAsBoolean()) {
          lead();
        } else if (!serving) {
          standBy();
        }
      } catch (IOException e) {
        // The takeover check and the lease report a taken port and an unreachable ZooKeeper.
        LOG.log(Level.DEBUG, "Cannot update the route", e);
      }
    }

    private void lead() throws IOException {
      route = Optional.empty();
      httpRoute = route;
      ports.relays().pause();
      ports.setOpen(true);
      if (serving) {
        String own = ownRoute().encode();
        if (!store.read().equals(Optional.of(own))) {
          store.write(own);
        }
      }
    }

    private Route ownRoute() throws IOException {
      Map<String, InetSocketAddress> listeners = new HashMap<>();
      for (ListenerConfig listener : self.listeners()) {
        String host = listener.bind().isWildcard() ? http.getHostString() : listener.bind().host();
        // A listener on loopback is not for the clients of other machines.
        if (listener.isDefault()
            || listener.bind().isWildcard()
            || host.equals(self.settings().host())
            || !InetAddress.getByName(host).isLoopbackAddress()) {
          listeners.put(
              listener.isDefault() ? Route.DEFAULT_LISTENER : listener.name(),
              InetSocketAddress.createUnresolved(host, ports.port(listener.name())));
        }
      }
      return new Route(
          adminAddress,
          ports.key(),
          self.shared().version(),
          http,
          certificate.get().map(Route::publicKeyOf).orElse(""),
          listeners);
    }

    private void standBy() throws IOException {
      try {
        readCluster();
      } finally {
        // Also without ZooKeeper: the last known leader may still serve.
        route.ifPresentOrElse(this::follow, ports.relays()::pause);
        ports.setOpen(expectsLeader() && !sharesPort);
      }
    }

    private void readCluster() throws IOException {
      Optional<String> text = store.read();
      Optional<String> elected = registry.elected().filter(one -> !one.equals(adminAddress));
      route =
          text.isEmpty()
              ? Optional.empty()
              : Optional.of(Route.decode(text.get()))
                  .filter(one -> elected.equals(Optional.of(one.leader())));
      httpRoute = route.isPresent() && mayForwardTo(route.get()) ? route : Optional.empty();
      List<BrokerStatus> brokers = registry.brokers();
      sharesPort = brokers.stream().anyMatch(this::needsSamePort);
      for (BrokerStatus broker : brokers) {
        if (elected.equals(Optional.of(broker.address())) && !elected.equals(awaitedLeader)) {
          awaitedLeader = elected;
          waitFor(waitMs(self.settings()));
        }
      }
    }

    private boolean mayForwardTo(Route leader) throws IOException {
      var rules = new SettingsRules(self.shared(), adminAddress);
      return registry
          .settings()
          .read()
          .map(stored -> rules.mayForward(stored, leader.settingsVersion()))
          .orElse(true);
    }

    /** Brokers on one machine may share a port, which must stay free for the next leader. */
    private boolean needsSamePort(BrokerStatus other) {
      return !other.address().equals(adminAddress)
          && other
              .address()
              .startsWith(adminAddress.substring(0, adminAddress.lastIndexOf(':') + 1))
          && other.profile().dataPorts().stream()
              .anyMatch(port -> port != 0 && self.profile().dataPorts().contains(port));
    }

    private void follow(Route leader) {
      try {
        ports.relays().follow(leader);
        waitFor(waitMs(self.settings()));
        lastWarning = "";
      } catch (IOException e) {
        String warning =
            "This standby refuses data connections, because it cannot reach the leader at "
                + e.getMessage();
        if (!expectsLeader() && !warning.equals(lastWarning)) {
          lastWarning = warning;
          LOG.log(Level.WARNING, Printable.of(warning));
        }
      }
    }

    private void waitFor(long ms) {
      waitUntilNanos = System.nanoTime() + MILLISECONDS.toNanos(ms);
    }
  }
}
