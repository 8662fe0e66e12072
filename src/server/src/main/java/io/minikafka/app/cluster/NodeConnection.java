package io.minikafka.app.cluster;

import io.minikafka.bookkeeper.StorageClient;
import io.minikafka.bookkeeper.StorageOptions;
import io.minikafka.cluster.ledger.Ledgers;
import io.minikafka.cluster.ledger.RootStore;
import io.minikafka.cluster.member.BrokerRegistry;
import io.minikafka.cluster.member.Election;
import io.minikafka.membership.ClusterStatus;
import io.minikafka.membership.StorageStatus;
import java.io.IOException;
import java.util.Optional;

/** A cluster's storage on BookKeeper and ZooKeeper. */
record NodeConnection(StorageClient client, Election election) implements ClusterStorage {
  /** Makes one attempt. */
  static NodeConnection open(StorageOptions options, String adminAddress) throws IOException {
    StorageClient client = StorageClient.connect(options);
    try {
      return new NodeConnection(client, client.leadership(adminAddress));
    } catch (IOException e) {
      client.close();
      throw e;
    }
  }

  @Override
  public Ledgers ledgers() {
    return client.ledgers();
  }

  @Override
  public RootStore rootStore() {
    return client.rootStore();
  }

  @Override
  public BrokerRegistry brokers() {
    return client.brokers();
  }

  @Override
  public Optional<StorageClient> nodes() {
    return Optional.of(client);
  }

  @Override
  public Inspection inspect(ReportExchange reports) throws IOException {
    client.nodes().requireConnection();
    reports.run(this);
    StorageStatus storage = client.nodes().status(client.brokers().publishedMs().orElseThrow());
    return new Inspection(
        new ClusterStatus.Connected(storage, client.brokers().failovers()),
        client.space(),
        ledgers().scrubStore().corruptLedgers());
  }

  @Override
  public void close() throws IOException {
    client.close();
  }
}
