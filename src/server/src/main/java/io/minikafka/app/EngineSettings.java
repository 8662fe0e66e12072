package io.minikafka.app;

import com.sun.management.OperatingSystemMXBean;
import io.minikafka.app.cluster.ClusterSetup;
import io.minikafka.app.kafkaenv.KafkaEnv;
import io.minikafka.app.listener.AdvertisedAddress;
import io.minikafka.app.process.Descriptors;
import io.minikafka.app.process.EventLoopPool;
import io.minikafka.app.process.MemoryBudget;
import io.minikafka.app.process.MemoryBudget.Share;
import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.app.settings.GroupSettings;
import io.minikafka.app.settings.HttpSettings;
import io.minikafka.app.settings.LogSettings;
import io.minikafka.app.settings.NetSettings;
import io.minikafka.app.settings.StorageSettings;
import io.minikafka.app.settings.reader.SettingsReader;
import io.minikafka.broker.api.BrokerLimits;
import io.minikafka.coordinator.CoordinatorSettings;
import io.minikafka.group.GroupLimits;
import io.minikafka.log.file.DirectorySettings;
import io.minikafka.log.segment.Padding;
import io.minikafka.net.memory.NetMemory;
import io.minikafka.partition.FlushPolicy;
import io.minikafka.topic.SettingChange;
import io.minikafka.topic.SettingKey;
import io.minikafka.transaction.TransactionLimits;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.function.IntSupplier;

/**
 * The settings as each package of the engine takes them, and what is taken from the machine where a
 * setting leaves it open. Stateless; any thread.
 */
final class EngineSettings {
  private static final long LEAST_HOT_BYTES = 64 << 20;

  /** Of groups, members and instances, in chars. */
  private static final int MAX_GROUP_NAME_LENGTH = 200;

  /** Heap that one idle connection retains. */
  private static final int CONNECTION_HEAP_BYTES = 4 << 10;

  /** The same with TLS. */
  private static final int TLS_CONNECTION_HEAP_BYTES = 12 << 10;

  private static final int SPARE_CONNECTIONS = 32;

  private EngineSettings() {}

  static DirectorySettings directory(BrokerSettings settings, MemoryBudget budget) {
    StorageSettings storage = settings.storage();
    Descriptors descriptors = Descriptors.of(settings);
    return new DirectorySettings(
        storage.unflushedBytes(),
        storage.forcers(),
        storage.dirtyForceIntervalMs(),
        storage.retentionCheckIntervalMs(),
        storage.checkpointIntervalMs(),
        storage.openSealedSegments(),
        budget.atMost(
            budget.bytes(Share.INDEX_CACHE),
            "storage.index-cache-bytes",
            storage.indexCacheBytes()),
        budget.bytes(Share.SEGMENTS),
        storage.hotBytes() == 0 ? hotBytes() : storage.hotBytes(),
        descriptors.limit(),
        descriptors.notForLogs(),
        storage.quarantineBytes(),
        budget.compactionBytes(storage.compactionMemoryBytes()),
        storage.compactionBytesPerSecond(),
        storage.reservedDiskBytes(),
        budget.bytes(Share.PRODUCERS),
        storage.producerIdExpirationMs(),
        storage.journalBytes(),
        Padding.BLOCK_BYTES);
  }

  static BrokerLimits limits(BrokerSettings settings) {
    NetSettings net = settings.net();
    return new BrokerLimits(
        maxFrameBytes(settings),
        net.maxFetchBytes(),
        net.maxFetchWaitMs(),
        net.maxParkedFetches(),
        net.maxRequestTopics());
  }

  /** A cluster fsyncs every append, whatever the setting says. */
  static FlushPolicy flushPolicy(BrokerSettings settings) {
    return settings.cluster().peers().isPresent()
        ? FlushPolicy.COMMIT
        : settings.log().flushPolicy();
  }

  /** The longest frame: one that the process has no memory for must not come in. */
  private static int maxFrameBytes(BrokerSettings settings) {
    return (int) Math.min(settings.net().maxFrameBytes(), affordableNetBytes(settings));
  }

  private static long affordableNetBytes(BrokerSettings settings) {
    long poolBytes = MemoryBudget.poolSizes().directBytes(EventLoopPool.size(settings));
    long replicaBytes =
        settings.cluster().peers().isPresent()
            ? ClusterSetup.replica(settings).directBytes(settings.cluster().replicas())
            : 0;
    return NetMemory.affordableBytes(poolBytes + replicaBytes);
  }

  /** Also reports lowered frame and batch limits. */
  static long netMemoryBytes(BrokerSettings settings, MemoryBudget budget) {
    long limit = affordableNetBytes(settings);
    budget.atMost(limit, "net.max-frame-bytes", settings.net().maxFrameBytes());
    budget.atMost(
        limits(settings).maxBatchBytes(),
        "log.max-message-bytes",
        settings.log().maxMessageBytes());
    warnOfLoweredBatchLimit(settings);
    return budget.atMost(limit, "net.total-in-flight-bytes", settings.net().totalInFlightBytes());
  }

  private static void warnOfLoweredBatchLimit(BrokerSettings settings) {
    int configured = settings.log().maxMessageBytes();
    int limit = limits(settings).maxBatchBytes();
    if (configured > limit && configured != LogSettings.DEFAULT_MAX_MESSAGE_BYTES) {
      System.getLogger(EngineSettings.class.getName())
          .log(
              System.Logger.Level.WARNING,
              ("minikafka.log.max-message-bytes (message.max.bytes) is %d, but the memory limits a"
                      + " batch to %d bytes. Give the broker more memory to accept larger ones")
                  .formatted(configured, limit));
    }
  }

  static CoordinatorSettings groups(
      BrokerSettings settings, MemoryBudget budget, KafkaEnv kafkaEnv) {
    GroupSettings group = settings.group();
    return new CoordinatorSettings(
        new GroupLimits(
            group.maxGroups(),
            isExplicit("group.max-groups", group.maxGroups(), GroupSettings.DEFAULT_MAX_GROUPS)
                ? 0
                : group.maxGroups() / 16,
            group.maxMembers(),
            group.maxTopics(),
            MAX_GROUP_NAME_LENGTH,
            group.maxMetadataBytes(),
            group.minSessionMs(),
            group.maxSessionMs(),
            group.joinWindowMs(),
            group.offsetsRetentionMs(),
            group.rebalancesKept(),
            group.maxBytes() == 0
                ? budget.bytes(Share.GROUPS)
                : budget.atMost(budget.bytes(Share.GROUPS), "group.max-bytes", group.maxBytes()),
            group.strictOffsetsRetention(),
            kafkaEnv.groupDefaults(settings)),
        group.offsetsCheckIntervalMs(),
        budget.heapBytes() / 2,
        new TransactionLimits(
            settings.kafka().maxTransactionalIds(),
            settings.kafka().maxTransactionTimeoutMs(),
            settings.kafka().transactionalIdExpirationMs()));
  }

  /** An operator's limit is never exceeded, even if it repeats the default. */
  private static boolean isExplicit(String setting, long value, String byDefault) {
    return value != Long.parseLong(byDefault) || SettingsReader.isGiven("minikafka." + setting);
  }

  /** What the offsets log is told itself. */
  static List<SettingChange> offsetsLog(BrokerSettings settings) {
    return List.of(
        SettingChange.set(
            SettingKey.SEGMENT_BYTES.key(), String.valueOf(settings.group().offsetsSegmentBytes())),
        SettingChange.set(
            SettingKey.MAX_MESSAGE_BYTES.key(),
            String.valueOf(SettingKey.MAX_MESSAGE_BYTES.max())));
  }

  static io.minikafka.net.NetSettings net(BrokerSettings settings, MemoryBudget budget) {
    NetSettings net = settings.net();
    return new io.minikafka.net.NetSettings(
        settings.host(),
        settings.port(),
        net.eventLoops() == 0 ? MemoryBudget.poolSizes().eventLoops() : net.eventLoops(),
        maxFrameBytes(settings),
        (int)
            budget.atMost(
                budget.bytes(Share.CONNECTIONS)
                    / (settings.tls().certFile().isPresent()
                        ? TLS_CONNECTION_HEAP_BYTES
                        : CONNECTION_HEAP_BYTES),
                "net.max-connections",
                Descriptors.of(settings).connections()),
        net.idleTimeoutMs(),
        net.frameTimeoutMs(),
        isExplicit(
            "net.frame-timeout-ms", net.frameTimeoutMs(), NetSettings.DEFAULT_FRAME_TIMEOUT_MS),
        net.sendTimeoutMs(),
        net.connectionInFlightBytes(),
        net.totalInFlightBytes(),
        net.sendfileMinBytes(),
        net.sendBufferBytes());
  }

  /** The margins of the heap and of the file descriptors cover them. */
  static int spareConnections(BrokerSettings settings, MemoryBudget budget) {
    int configured = settings.net().maxConnections();
    return isExplicit("net.max-connections", configured, NetSettings.DEFAULT_MAX_CONNECTIONS)
        ? Math.min(SPARE_CONNECTIONS, configured - net(settings, budget).maxConnections())
        : SPARE_CONNECTIONS;
  }

  static io.minikafka.net.http.HttpSettings http(BrokerSettings settings) {
    HttpSettings http = settings.http();
    return new io.minikafka.net.http.HttpSettings(
        Descriptors.of(settings).httpConnections(),
        http.requestTimeoutMs(),
        http.idleTimeoutMs(),
        http.sendTimeoutMs());
  }

  /** What clients are told to connect to: an address that stands for all of them is none. */
  static String advertisedHost(BrokerSettings settings) {
    String host = settings.advertisedHost();
    return AdvertisedAddress.EVERY_ADDRESS.contains(host) ? AdvertisedAddress.machineName() : host;
  }

  /** The port clients are told to connect to: the data port, unless it has another name outside. */
  static IntSupplier advertisedPort(BrokerSettings settings, IntSupplier dataPort) {
    int advertised = settings.advertisedPort();
    return advertised == 0 ? dataPort : () -> advertised;
  }

  /** Half of what the heap leaves of the memory, the container's if there is one. */
  private static long hotBytes() {
    if (ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system) {
      long left = system.getTotalMemorySize() - Runtime.getRuntime().maxMemory();
      return Math.max(LEAST_HOT_BYTES, left / 2);
    }
    return LEAST_HOT_BYTES;
  }
}
