package io.minikafka.frontend.grpc;

import io.minikafka.Timers;
import io.minikafka.broker.HealthSources;
import io.minikafka.caller.Caller;
import io.minikafka.limit.LimitUse;
import io.minikafka.security.AclMode;
import io.minikafka.topic.Topic;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** A broker without listeners, limits or backups. */
record FakeHealth(List<Topic> topics, Executor reader, Timers timers, Instant now)
    implements HealthSources {
  @Override
  public Readings readings() {
    return new Readings(Map.of(), 0, Optional.empty(), Duration.ZERO, 0, Map.of());
  }

  @Override
  public CompletableFuture<List<LimitUse>> highLimits() {
    return CompletableFuture.completedFuture(List.of());
  }

  @Override
  public Optional<String> whyFull() {
    return Optional.empty();
  }

  @Override
  public Optional<String> writeFailure() {
    return Optional.empty();
  }

  @Override
  public long reservedBytes(long volumeBytes) {
    return 0;
  }

  @Override
  public Optional<Instant> lastBackup() {
    return Optional.empty();
  }

  @Override
  public Optional<String> openAccess() {
    return Optional.empty();
  }

  @Override
  public Optional<String> tlsFileError() {
    return Optional.empty();
  }

  @Override
  public Optional<String> credentialFileError() {
    return Optional.empty();
  }

  @Override
  public AclMode aclMode() {
    return AclMode.STRICT;
  }

  @Override
  public List<String> plaintextListeners() {
    return List.of();
  }

  @Override
  public boolean acceptsLoss() {
    return false;
  }

  @Override
  public boolean hasPlaintextStorage() {
    return false;
  }

  @Override
  public List<HealthSources.Listener> listeners(Caller caller, InetAddress local) {
    return List.of();
  }
}
