package io.minikafka.app.cluster;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.minikafka.app.process.NodeThreads;
import io.minikafka.app.settings.DeploymentConfig;
import io.minikafka.cluster.member.BrokerRegistry;
import io.minikafka.deployment.DeploymentGuard;
import io.minikafka.deployment.ForeignDataException;
import io.minikafka.deployment.OwnerStore;
import io.minikafka.membership.BrokerStatus;
import io.minikafka.text.Printable;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Admits a broker only to its own deployment's cluster, and ends it after a takeover by another.
 * Blocks.
 */
final class ClusterAdmission implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(ClusterAdmission.class.getName());
  private static final long POLL_MS = 500;

  /** With two session timeouts, longer than the registration of a killed broker lasts. */
  private static final long EXPIRY_MS = 10_000;

  private final ClusterCandidate self;
  private final String adminAddress;
  private final DeploymentGuard guard;
  private final Consumer<String> fatal;
  private volatile boolean closed;

  ClusterAdmission(
      ClusterCandidate self, String adminAddress, OwnerStore store, Consumer<String> fatal) {
    this.self = self;
    this.adminAddress = adminAddress;
    this.guard = new DeploymentGuard(DeploymentConfig.of(self.settings()), store);
    this.fatal = fatal;
  }

  /** Refuses another deployment's data, and writes nothing. */
  void check() throws IOException {
    var _ = guard.check(false);
  }

  /** Call it once, before this broker registers or enters the election. */
  void admit(BrokerRegistry registry) throws IOException {
    if (guard.check(false) == DeploymentGuard.Access.UNNAMED && guard.isNamed()) {
      requireOwnBrokers(registry);
    }
    guard.record(false);
    NodeThreads.daemon("minikafka-deployment", this::watch).start();
  }

  /** Until a cluster has an identity, only the addresses of its brokers show whose it is. */
  private void requireOwnBrokers(BrokerRegistry registry) throws IOException {
    long leftMs = EXPIRY_MS + 2L * self.settings().cluster().sessionTimeoutMs();
    for (; ; leftMs -= POLL_MS) {
      boolean addressInUse = false;
      for (BrokerStatus other : registry.brokers()) {
        // This broker's last process expires, but its twin in another Kubernetes cluster does not.
        boolean sameAddress = other.address().equals(adminAddress);
        if (sameAddress
            ? leftMs <= 0
            : !isSibling(
                adminAddress,
                self.profile().advertised(),
                other.address(),
                other.profile().advertised())) {
          throw guard.refuseAsCopy(
              "the broker %s is registered there".formatted(Printable.of(other.address())));
        }
        addressInUse |= sameAddress;
      }
      if (!addressInUse) {
        return;
      }
      LockSupport.parkNanos(MILLISECONDS.toNanos(POLL_MS));
    }
  }

  /** Pods are compared by their Service, because copied values can have the same external name. */
  static boolean isSibling(
      String adminAddress, String advertised, String otherAddress, String otherAdvertised) {
    String pod = "[^.]+\\.([^.]+\\.[^.]+)\\.svc[.:].*";
    if (adminAddress.matches(pod) && otherAddress.matches(pod)) {
      return adminAddress.replaceFirst(pod, "$1").equals(otherAddress.replaceFirst(pod, "$1"));
    }
    String theirs = host(otherAdvertised);
    // A broker that advertises only itself says nothing about its deployment.
    return theirs.isEmpty()
        || theirs.equals(host(otherAddress))
        || theirs.equalsIgnoreCase(host(advertised));
  }

  private static String host(String address) {
    return address.replaceFirst(":\\d+$", "");
  }

  /** Ends the process, and fails, if another deployment has taken over. */
  void confirm() throws IOException {
    try {
      guard.record(false);
    } catch (ForeignDataException e) {
      fatal.accept(String.valueOf(e.getMessage()));
      throw e;
    }
  }

  private void watch() {
    while (!closed) {
      try {
        confirm();
      } catch (IOException e) {
        LOG.log(Level.DEBUG, "Cannot confirm who owns the cluster", e);
      }
      LockSupport.parkNanos(MILLISECONDS.toNanos(DeploymentGuard.POLL_MS));
    }
  }

  @Override
  public void close() {
    closed = true;
  }
}
