package io.minikafka.app;

import io.minikafka.Timers;
import io.minikafka.app.cluster.ClusterSetup;
import io.minikafka.app.listener.AdvertisedAddress;
import io.minikafka.app.listener.HttpAddress;
import io.minikafka.app.process.StartRefused;
import io.minikafka.app.security.SecuritySetup;
import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.app.settings.ClusterMode;
import io.minikafka.app.settings.ListenerConfig;
import io.minikafka.app.settings.ListenerSyntax.Address;
import io.minikafka.app.tls.TlsSetup;
import io.minikafka.broker.BucketAdministration;
import io.minikafka.broker.HealthSources;
import io.minikafka.broker.logs.LastBackup;
import io.minikafka.caller.Caller;
import io.minikafka.limit.LimitUse;
import io.minikafka.log.LogDirectory;
import io.minikafka.monitoring.MeterReadings;
import io.minikafka.net.DataServer;
import io.minikafka.partition.StorageExhaustedException;
import io.minikafka.security.AclMode;
import io.minikafka.topic.Topic;
import io.minikafka.topic.Topics;
import io.vertx.core.http.ClientAuth;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Stream;

/** Reads a running engine and its settings for the health checks. */
record EngineHealth(
    Resources resources,
    Storage storage,
    LogDirectory logs,
    Topics catalog,
    DataServer server,
    Optional<BucketAdministration> bucket)
    implements HealthSources {
  /** The disk counts as full if a producer's largest usual batch does not fit. */
  private static final int BATCH_BYTES = 1 << 20;

  @Override
  public List<Topic> topics() {
    return catalog.topics();
  }

  @Override
  public Readings readings() {
    return new MeterReadings(resources.dependencies().registry())
        .health(logs.segmentUsage(), server.jobIds().shortenedWindows());
  }

  @Override
  public CompletableFuture<List<LimitUse>> highLimits() {
    // Another check reports that groups are unavailable.
    return server
        .data()
        .coordinator()
        .highLimits()
        .exceptionally(_ -> List.of())
        .thenApplyAsync(
            ofGroups ->
                Stream.of(
                        server.highUse(),
                        resources.parkedFetches().highUse(),
                        ofGroups.stream(),
                        LimitUse.ifHigh(catalog.memoryUsage(), catalog::largestHolder),
                        bucket.stream().flatMap(one -> one.history().highLimits().stream()))
                    .flatMap(Function.identity())
                    .toList(),
            reader());
  }

  @Override
  public Optional<String> whyFull() throws IOException {
    try {
      logs.claimSpace(BATCH_BYTES);
      return Optional.empty();
    } catch (StorageExhaustedException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  @Override
  public Optional<String> writeFailure() {
    return resources.observers().writeFailure().reason();
  }

  @Override
  public long reservedBytes(long volumeBytes) {
    return resources.reservedBytes(volumeBytes);
  }

  @Override
  public Optional<Instant> lastBackup() throws IOException {
    return LastBackup.load(logs.meta());
  }

  @Override
  public Optional<String> openAccess() {
    return SecuritySetup.warning(
        resources.settings(), resources.listeners(), HttpAddress.configuredHost());
  }

  @Override
  public Optional<String> tlsFileError() {
    try {
      TlsSetup.checkFiles(
          resources.settings().tls(), resources.dependencies().kafkaEnv().security());
      if (resources.settings().cluster().peers().isPresent()
          && !ClusterMode.isOnBucket(resources.settings())) {
        ClusterSetup.checkTlsFiles(resources.settings().cluster());
      }
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  @Override
  public Optional<String> credentialFileError() {
    try {
      SecuritySetup.check(resources.settings(), resources.dependencies().kafkaEnv().security());
      return Optional.empty();
    } catch (StartRefused e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  @Override
  public AclMode aclMode() {
    return resources.settings().security().aclMode();
  }

  @Override
  public List<String> plaintextListeners() {
    return resources.listeners().configs().stream()
        .filter(one -> !one.protocol().usesTls() && !SecuritySetup.isLoopback(one.bind().host()))
        .map(ListenerConfig::name)
        .toList();
  }

  @Override
  public boolean acceptsLoss() {
    return resources.settings().bucket().restoreAcceptLoss();
  }

  @Override
  public boolean hasPlaintextStorage() {
    BrokerSettings settings = resources.settings();
    return settings.cluster().peers().isPresent()
        && !ClusterMode.isOnBucket(settings)
        && settings.cluster().tlsCertFile().isEmpty();
  }

  @Override
  public List<HealthSources.Listener> listeners(Caller caller, InetAddress local) {
    boolean overLoopback = SecuritySetup.isLoopback(caller.host());
    return resources.listeners().configs().stream()
        .map(one -> listener(one, local, overLoopback))
        .toList();
  }

  private HealthSources.Listener listener(
      ListenerConfig config, InetAddress local, boolean overLoopback) {
    int port = server.port(config.name());
    var accepting =
        config.bind().isWildcard()
            ? new InetSocketAddress(local, port)
            : new InetSocketAddress(config.bind().host(), port);
    var loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    var anyOtherMachine = new InetSocketAddress(0);
    String address = advertised(config, accepting, anyOtherMachine);
    String here = overLoopback ? advertised(config, loopback, loopback) : address;
    return new HealthSources.Listener(
        config.name(),
        address,
        here.equals(address) ? "" : here,
        config.protocol().usesTls(),
        resources.listeners().security(config).clientAuth() == ClientAuth.REQUIRED,
        resources.settings().clusterId());
  }

  private String advertised(
      ListenerConfig config, InetSocketAddress local, InetSocketAddress remote) {
    var node =
        new AdvertisedAddress(resources.settings(), resources.listeners())
            .forConnection(config.name(), local, remote);
    return new Address(node.host(), node.port()).toString();
  }

  @Override
  public Executor reader() {
    return storage.readExecutor(resources.threads());
  }

  @Override
  public Timers timers() {
    return resources.threads().timers();
  }

  @Override
  public Instant now() {
    return resources.dependencies().clock().instant();
  }
}
