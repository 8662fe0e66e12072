package io.minikafka.app.cluster;

import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.app.settings.ClusterMode;
import io.minikafka.app.settings.ClusterSettings;
import io.minikafka.bookkeeper.StorageClient;
import io.minikafka.cluster.ledger.Ledgers;
import io.minikafka.cluster.ledger.RootStore;
import io.minikafka.cluster.member.BrokerRegistry;
import io.minikafka.cluster.member.Election;
import io.minikafka.cluster.member.bucket.BucketElection;
import io.minikafka.membership.ClusterStatus;
import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;
import java.util.SortedMap;

/**
 * One broker's connection to its cluster's storage nodes or bucket. Any thread; calls may block.
 */
interface ClusterStorage extends Closeable {
  /**
   * What is known of the storage before a connection exists.
   *
   * @param writeWaitMs how long a write may wait for its turn, or for BookKeeper to replace a
   *     silent storage node
   * @param connectTimeoutMs unlimited for a bucket, which rejects a wrong name or key at once
   */
  record Traits(
      String name,
      int replicas,
      int renewalsPerSession,
      long renewRetryMs,
      long writeWaitMs,
      long connectTimeoutMs) {
    static Traits of(BrokerSettings settings) {
      ClusterSettings cluster = settings.cluster();
      return ClusterMode.isOnBucket(settings)
          ? new Traits(
              "the bucket",
              1,
              BucketElection.RENEWALS_PER_TIMEOUT,
              200,
              cluster.writeIntervalMs(),
              Long.MAX_VALUE)
          : new Traits(
              "the storage nodes", cluster.replicas(), 6, 50, 30_000, cluster.connectTimeoutMs());
    }
  }

  Ledgers ledgers();

  RootStore rootStore();

  Election election();

  BrokerRegistry brokers();

  /** Empty for a cluster on a bucket. */
  Optional<StorageClient> nodes();

  /** The storage's part of a {@link ClusterStatus}. */
  record Inspection(
      ClusterStatus.View view,
      Optional<Ledgers.Space> space,
      SortedMap<Long, String> corruptLedgers) {}

  /** Also runs the exchange of reports. */
  Inspection inspect(ReportExchange reports) throws IOException;

  /** What this broker has lost as the leader, as of the last {@link #inspect}. Never blocks. */
  default Optional<String> loss() {
    return Optional.empty();
  }

  /** Fails if the storage would not take this standby's log, although it responds. */
  default void testWrite() throws IOException {}

  /** Call after winning the election, and before writing to the log. */
  default void beginTakeover() throws IOException {}

  /** Limits how long calls wait for the storage from now on. Never blocks. */
  default void beginStop() {}

  /** Whether a stopping leader should store a last recovery point. */
  default boolean wantsLastPoint() throws IOException {
    return false;
  }

  /** Records that the recovery point has every acknowledged write. */
  default void onLastPointStored() throws IOException {}
}
