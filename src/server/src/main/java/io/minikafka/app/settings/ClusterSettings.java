package io.minikafka.app.settings;

import static io.minikafka.app.settings.Range.DAY_MS;
import static io.minikafka.app.settings.Range.MIB;

import io.smallrye.config.WithDefault;
import java.util.Optional;

/** Cluster mode, {@code minikafka.cluster.*}. Only {@link #peers} has an effect without it. */
public interface ClusterSettings {
  /**
   * The first three storage nodes, as {@code HOST[:PORT],...}, or a bucket's {@code s3://}, {@code
   * az://} or {@code gs://} URL ({@code --cluster}). Turns cluster mode on.
   */
  @Local
  @WithDefault("")
  Optional<String> peers();

  /** Copies of new data. Needs one more storage node than its value. */
  @Shared
  @WithDefault("2")
  @Range(min = 2, max = 5)
  int replicas();

  /**
   * On a bucket, the average time between the log's PUT requests under load. A lower value
   * acknowledges sooner and costs more.
   */
  @Local
  @WithDefault("250")
  @Range(min = 10, max = 2_000)
  long writeIntervalMs();

  /**
   * Time after which a silent leader is replaced. The lease is two thirds of it, and a storage node
   * has one third to confirm a write. A broker exits if its cache disk hangs for three times as
   * long. On a bucket the default is 8000, less than 4000 counts as 4000, and the lease is three
   * quarters of it.
   */
  @Local
  @WithDefault("3000")
  @Range(min = 1_500, max = 120_000)
  int sessionTimeoutMs();

  /**
   * A higher value than the cluster's lets this broker [force a change](cluster.md#force-a-change)
   * of the shared settings.
   */
  @Local
  @WithDefault("0")
  @Range(min = 0, max = Integer.MAX_VALUE)
  int settingsVersion();

  /** How long a starting broker or a restore waits for the storage nodes. */
  @Local
  @WithDefault("60000")
  @Range(min = 0, max = DAY_MS)
  long connectTimeoutMs();

  /**
   * This broker's own HTTP port, as {@code HOST:PORT}, at which standbys reach it. They use its
   * host for the data ports too. Default: its listen address or IP address.
   */
  @Local
  @WithDefault("")
  Optional<String> adminAddress();

  /** BookKeeper's root in ZooKeeper. */
  @Shared
  @WithDefault("/ledgers")
  String ledgersPath();

  /** Size above which archived segments are evicted from the data directory. */
  @Local
  @WithDefault("4294967296")
  @Range(min = MIB)
  long cacheBytes();

  /**
   * Total size above which the largest active segments are rolled. A takeover scans them. On a
   * bucket the default is 256 MiB.
   */
  @Local
  @WithDefault("536870912")
  @Range(min = MIB)
  long activeBytes();

  /**
   * Written bytes after which a snapshot is taken. On a bucket the default is 256 MiB, and up to 1
   * GiB on a [larger broker](../internals/memory.md#larger-brokers).
   */
  @Local
  @WithDefault("1073741824")
  @Range(min = MIB)
  long snapshotBytes();

  /**
   * Time after which a snapshot is taken. One that would [free
   * little](../internals/cluster.md#cluster-snapshots) waits for up to 24 intervals, and at most
   * six hours.
   */
  @Local
  @WithDefault("900000")
  @Range(min = 1_000, max = DAY_MS)
  long snapshotIntervalMs();

  /** How long replaced ledgers are kept for standbys that still read them. */
  @Local
  @WithDefault("300000")
  @Range(min = 0, max = DAY_MS)
  long deleteDelayMs();

  /** PEM certificate chain or store for mutual TLS with the storage nodes. */
  @Local
  @WithDefault("")
  Optional<String> tlsCertFile();

  /** The unencrypted PEM key of the certificate in {@code minikafka.cluster.tls-cert-file}. */
  @Local
  @WithDefault("")
  Optional<String> tlsKeyFile();

  /** File with the password of the store in {@code minikafka.cluster.tls-cert-file}. */
  @Local
  @WithDefault("")
  Optional<String> tlsPasswordFile();

  /** PEM file or store with the CAs of the storage nodes. */
  @Local
  @WithDefault("")
  Optional<String> tlsCaFile();

  /** File with the password of the store in {@code minikafka.cluster.tls-ca-file}. */
  @Local
  @WithDefault("")
  Optional<String> tlsCaPasswordFile();
}
