package io.minikafka.app.cluster;

import io.minikafka.app.listener.DataPorts;
import io.minikafka.app.process.DataMarks;
import io.minikafka.app.process.StartRefused;
import io.minikafka.app.security.SecuritySetup;
import io.minikafka.app.settings.ListenerConfig;
import io.minikafka.app.settings.reader.SettingsReader;
import io.minikafka.bookkeeper.peer.Hosts;
import io.minikafka.cluster.Replica;
import io.minikafka.cluster.ReplicaStatus;
import io.minikafka.cluster.member.BrokerRegistry;
import io.minikafka.directory.StoredFormat;
import io.minikafka.log.file.LocalMeta;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.file.MetadataEnvelope;
import io.minikafka.membership.BrokerStatus;
import io.minikafka.text.Printable;
import io.minikafka.topic.CatalogFormat;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.BindException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Finds the reasons why a standby would fail as the leader, or must not become it. A standby is
 * ready, and enters the election, only while there is none. Blocks; one thread.
 */
public final class TakeoverCheck {
  private static final System.Logger LOG = System.getLogger(TakeoverCheck.class.getName());

  private final ClusterCandidate self;
  private final String adminAddress;
  private final BrokerRegistry registry;
  private final BooleanSupplier holdsPorts;

  TakeoverCheck(
      ClusterCandidate self,
      String adminAddress,
      BrokerRegistry registry,
      BooleanSupplier holdsPorts) {
    this.self = self;
    this.adminAddress = adminAddress;
    this.registry = registry;
    this.holdsPorts = holdsPorts;
  }

  /** Ends a start that waiting cannot help, before the log is replayed. */
  void refuseWrongStart() throws IOException {
    List<BrokerStatus> others = registry.brokersExcept(adminAddress);
    Optional<String> elected = registry.elected();
    Optional<String> error =
        others.isEmpty() && elected.isEmpty() ? portError(others, elected) : Optional.empty();
    if (error.isPresent()) {
      throw new StartRefused(error.get());
    }
    Set<String> clusters = registry.neighborsOfNewCluster().keySet();
    if (!clusters.isEmpty()) {
      LOG.log(
          Level.WARNING,
          "The cluster ID '%s' is new and has no data. The storage nodes also hold: %s"
              .formatted(self.settings().clusterId(), Printable.of(String.join(", ", clusters))));
    }
  }

  /** Empty if this broker can lead. Call it when the replica has caught up. */
  Optional<String> obstacle(Replica replica) throws IOException {
    List<BrokerStatus> others = registry.brokersExcept(adminAddress);
    Optional<String> format = formatError(replica);
    Optional<String> data = format.isPresent() ? format : dataError(replica);
    Optional<String> address = addressError();
    Optional<String> port = portError(others, registry.elected());
    return data.or(() -> address)
        .or(() -> port)
        .or(this::securityError)
        .or(() -> memoryError(replica.status(), others));
  }

  /** The engine would refuse these after the takeover, and every broker would exit in turn. */
  private Optional<String> dataError(Replica replica) throws IOException {
    if (self.settings().bucket().url().isEmpty() && hasRemoteSegments(replica)) {
      return Optional.of("the cluster's data has segments in a bucket; add --bucket URL");
    }
    return new DataMarks(self.settings(), SettingsReader::isGiven)
        .refusal(name -> firstByte(replica, name))
        .map("the cluster's data "::concat);
  }

  private static boolean hasRemoteSegments(Replica replica) {
    return replica.directoriesWith(LogFiles.remote(Path.of("")).toString()).stream()
        .anyMatch(partition -> LogFiles.topicId(partition.split("/", 2)[0]).isPresent());
  }

  private static Optional<ByteBuffer> firstByte(Replica replica, String name) throws IOException {
    ByteBuffer head = peekMeta(replica, name, LocalMeta.VALUE_AT + 1);
    return head.remaining() > LocalMeta.VALUE_AT
        ? Optional.of(head.position(LocalMeta.VALUE_AT))
        : Optional.empty();
  }

  private static ByteBuffer peekMeta(Replica replica, String name, int bytes) throws IOException {
    return replica.peek(LogFiles.meta(Path.of("")).resolve(name).toString(), bytes);
  }

  private Optional<String> securityError() {
    try {
      SecuritySetup.check(self.settings(), self.kafkaSecurity());
      return Optional.empty();
    } catch (StartRefused e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  /** The leader cannot wait for a broker that was not registered when it raised a format. */
  public static Optional<String> formatError(Replica replica) throws IOException {
    Optional<String> directory =
        formatError(replica, StoredFormat.DIRECTORY, LocalMeta.FORMAT, MetadataEnvelope.VERSION_AT);
    return directory.isPresent()
        ? directory
        : formatError(
            replica,
            StoredFormat.CATALOG,
            CatalogFormat.NAME,
            LocalMeta.VALUE_AT + CatalogFormat.VERSION_AT);
  }

  private static Optional<String> formatError(
      Replica replica, StoredFormat format, String name, int position) throws IOException {
    int bytes = position + Short.BYTES;
    ByteBuffer head = peekMeta(replica, name, bytes).order(ByteOrder.LITTLE_ENDIAN);
    int version = head.remaining() < bytes ? 0 : Short.toUnsignedInt(head.getShort(position));
    return version <= format.latest()
        ? Optional.empty()
        : Optional.of(
            "the cluster has %s format %d, and this build reads only up to %d; upgrade this broker"
                .formatted(format.text(), version, format.latest()));
  }

  /** With a mistyped cluster ID, a broker would lead an empty cluster behind the same address. */
  private Optional<String> addressError() throws IOException {
    String advertised = self.profile().advertised();
    if (advertised.isEmpty()) {
      return Optional.empty();
    }
    for (var cluster : registry.neighborsOfNewCluster().entrySet()) {
      if (cluster.getValue().stream()
          .anyMatch(one -> one.profile().advertised().equalsIgnoreCase(advertised))) {
        return Optional.of(
            "it would create the cluster '%s' at %s, where the cluster '%s' is running; check minikafka.cluster-id"
                .formatted(
                    self.settings().clusterId(), advertised, Printable.of(cluster.getKey())));
      }
    }
    return Optional.empty();
  }

  private Optional<String> portError(List<BrokerStatus> others, Optional<String> elected) {
    for (ListenerConfig listener : self.listeners()) {
      Optional<BindException> error = DataPorts.tryBind(listener);
      if (error.isPresent()
          && !holdsPorts.getAsBoolean()
          && !isLeadersPort(listener, others, elected)) {
        return Optional.of(DataPorts.error(listener, error.get()));
      }
    }
    return Optional.empty();
  }

  /** Brokers on one machine may share a data port, which the leader frees when it ends. */
  private boolean isLeadersPort(
      ListenerConfig listener, List<BrokerStatus> others, Optional<String> elected) {
    Optional<String> leader = elected.filter(address -> !address.equals(adminAddress));
    if (leader.isEmpty()
        || !Hosts.isLocal(leader.get().replaceFirst(":\\d+$", ""))
        || !Hosts.isLocal(listener.bind().host())) {
      return false;
    }
    Set<Integer> ports =
        others.stream()
            .filter(one -> one.address().equals(leader.get()))
            .findFirst()
            .map(one -> one.profile().dataPorts())
            .orElse(Set.of());
    return ports.isEmpty() || ports.contains(listener.bind().port());
  }

  /** Without a leader it does take over: it can serve reads and delete. */
  private Optional<String> memoryError(ReplicaStatus own, List<BrokerStatus> others) {
    boolean leaderHasMore =
        others.stream()
            .anyMatch(one ->
                one.role() == BrokerStatus.Role.LEADER
                    && one.profile().fileTableBytes() > self.profile().fileTableBytes());
    return own.files() >= own.maxFiles() && leaderHasMore
        ? Optional.of(
            "its memory allows %d files, and the cluster has more, so it would refuse writes; give it as much memory as the leader"
                .formatted(own.maxFiles()))
        : Optional.empty();
  }
}
