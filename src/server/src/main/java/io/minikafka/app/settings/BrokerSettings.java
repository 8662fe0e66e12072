package io.minikafka.app.settings;

import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithConverter;
import io.smallrye.config.WithDefault;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The broker's settings, {@code minikafka.*}. They are read once at startup and are immutable.
 *
 * <p>Each method here and in the nested groups is the only declaration of its setting: the name,
 * default, range and description. docs/reference/settings.md is written from them, so descriptions
 * may contain Markdown links. The config library checks only types; {@code SettingBounds} checks
 * the ranges.
 */
@ConfigMapping(prefix = "minikafka")
public interface BrokerSettings {
  /** Directory for all broker data. Created if missing and locked while the broker runs. */
  @Local
  @WithDefault("minikafka-data")
  Path dataDir();

  /**
   * [Bind address](../operate/listeners.md#listen-address) of both ports. {@code 0.0.0.0} and
   * {@code ::} both mean all IPv4 and IPv6 addresses, which is the default with security. A new
   * deployment in our image needs security or this setting.
   */
  @Local
  @WithDefault("localhost")
  String host();

  /** Data port. 0 picks a free port. */
  @Local
  @WithDefault("9092")
  @Range(min = 0, max = 65_535)
  int port();

  /**
   * Host returned in metadata. With a wildcard address, Kafka clients get the local address of
   * their connection, and native clients the machine's host name.
   */
  @Local
  @WithDefault("${minikafka.host}")
  String advertisedHost();

  /** Port returned in metadata, for use behind NAT or a Service. 0 uses the data port. */
  @Local
  @WithDefault("0")
  @Range(min = 0, max = 65_535)
  int advertisedPort();

  /** Name of the listener that {@code minikafka.host} and {@code minikafka.port} describe. */
  @Local
  @WithDefault(ListenerConfig.DEFAULT_NAME)
  String listenerName();

  /** Further [listeners](../operate/listeners.md#listeners): {@code NAME://HOST:PORT,...}. */
  @Local
  @WithDefault("")
  Optional<String> listeners();

  /**
   * Advertised addresses of the listeners in {@code minikafka.listeners}, as {@code
   * NAME://HOST:PORT,...}.
   */
  @Local
  @WithDefault("")
  Optional<String> advertisedListeners();

  /**
   * Security protocol of each listener, as {@code NAME:PROTOCOL,...}. The protocols are PLAINTEXT,
   * SSL, SASL_PLAINTEXT and SASL_SSL.
   */
  @Local
  @WithDefault("")
  Optional<String> listenerProtocols();

  /** Topics to create at startup if missing: {@code orders:3:retention.ms=7d,events}. */
  @Local
  @WithDefault("")
  Optional<String> topics();

  /** Whether topics can be deleted, through any protocol. */
  @Shared
  @WithDefault("true")
  @WithConverter(TrueOrFalse.class)
  @KafkaProperty("delete.topic.enable")
  boolean deleteTopicEnable();

  /** Cluster name reported to clients. It also separates clusters on shared storage nodes. */
  @Local
  @WithDefault("minikafka")
  String clusterId();

  /** Node ID reported to clients. */
  @Local
  @WithDefault("1")
  @Range(min = 0, max = Integer.MAX_VALUE)
  int nodeId();

  /**
   * Name of this pod in its StatefulSet. Outside cluster mode, only pod 0 starts, so that scaling
   * cannot split the log. Leave it empty to run independent brokers.
   */
  @Local
  @WithDefault("")
  Optional<String> statefulsetPod();

  LogSettings log();

  NetSettings net();

  KafkaSettings kafka();

  SecuritySettings security();

  AuditSettings audit();

  TlsSettings tls();

  HttpSettings http();

  ConsoleSettings console();

  GroupSettings group();

  StorageSettings storage();

  ClusterSettings cluster();

  BucketSettings bucket();

  DeploymentSettings deployment();

  ShutdownSettings shutdown();

  MetricsSettings metrics();

  SchemaRegistrySettings schemaRegistry();

  /** The audit trail, {@code minikafka.audit.*}. */
  interface AuditSettings {
    /** Whether the broker keeps an [audit trail](../operate/audit.md). */
    @Shared
    @WithDefault("false")
    @WithConverter(TrueOrFalse.class)
    boolean enabled();

    /** How long audit events are kept. */
    @Shared
    @WithDefault("31536000000")
    @Range(min = Range.DAY_MS, max = 36_500 * Range.DAY_MS)
    long retentionMs();

    /** How much each of the trail's five partitions keeps. An event takes about 300 bytes. */
    @Shared
    @WithDefault("33554432")
    @Range(min = 1 << 20, max = 1L << 30)
    long retentionBytes();
  }
}
