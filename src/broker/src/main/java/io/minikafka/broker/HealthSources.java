package io.minikafka.broker;

import io.minikafka.Timers;
import io.minikafka.caller.Caller;
import io.minikafka.limit.LimitUse;
import io.minikafka.security.AclMode;
import io.minikafka.topic.Topic;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** What the health checks need besides the control plane. Any thread. */
public interface HealthSources {
  /**
   * A listener, as a Kafka client on the caller's machine would find it.
   *
   * @param loopbackAddress the address advertised to clients on loopback; may be empty
   */
  record Listener(
      String name,
      String address,
      String loopbackAddress,
      boolean tls,
      boolean clientCertificateRequired,
      String clusterId) {}

  /**
   * The same values as in the alerts. Each usage is the used part of a limit, by its name.
   *
   * @param jobIdWindows how long the topics that forget job IDs early keep one, by their names
   */
  record Readings(
      Map<String, Double> usage,
      double segmentUsage,
      Optional<Instant> clientCaExpiry,
      Duration staleOAuthKeys,
      long unreadableSegments,
      Map<String, Duration> jobIdWindows) {}

  List<Topic> topics();

  Readings readings();

  /** The limits that one application can fill, if they are full or nearly so. */
  CompletableFuture<List<LimitUse>> highLimits();

  /** Why producers are refused for lack of space. May block. */
  Optional<String> whyFull() throws IOException;

  /** Why an append has failed recently, unless its partition has been written since. */
  Optional<String> writeFailure();

  /** The space on a single broker's volume that producers cannot use. */
  long reservedBytes(long volumeBytes);

  /** May block. */
  Optional<Instant> lastBackup() throws IOException;

  /** The warning of the start about access without authentication. May block. */
  Optional<String> openAccess();

  /** Why a start could not use the certificate files as they are now. May block. */
  Optional<String> tlsFileError();

  /** The same for the files with passwords, tokens and the CAs of identity providers. */
  Optional<String> credentialFileError();

  AclMode aclMode();

  /** The listeners without TLS that other machines can reach. May block. */
  List<String> plaintextListeners();

  /** Whether storage nodes are used without TLS. */
  boolean hasPlaintextStorage();

  /** Whether {@code minikafka.bucket.restore-accept-loss} is set. */
  boolean acceptsLoss();

  /**
   * May block.
   *
   * @param local the broker's end of the caller's connection
   */
  List<Listener> listeners(Caller caller, InetAddress local);

  /** Runs what may block, including cold reads. */
  Executor reader();

  Timers timers();

  Instant now();
}
