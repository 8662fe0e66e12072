package io.minikafka.app.cluster;

import io.minikafka.app.bucket.BucketRuntime;
import io.minikafka.app.bucket.EmptyStart;
import io.minikafka.app.process.NewDeployment;
import io.minikafka.app.process.StartRefused;
import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.app.settings.DeploymentConfig;
import io.minikafka.bookkeeper.StorageClient;
import io.minikafka.bookkeeper.StorageOptions;
import io.minikafka.bucket.BucketException;
import io.minikafka.bucket.ConditionalBucket;
import io.minikafka.cluster.ledger.Ledgers;
import io.minikafka.cluster.ledger.RootStore;
import io.minikafka.cluster.member.BrokerRegistry;
import io.minikafka.cluster.member.Election;
import io.minikafka.deployment.ForeignDataException;
import io.minikafka.membership.ClusterStatus;
import io.minikafka.membership.StorageStatus;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;

/** A cluster's storage on BookKeeper and ZooKeeper. */
record NodeConnection(StorageClient client, Election election, ClusterAdmission admission)
    implements ClusterStorage {
  /**
   * Makes one attempt.
   *
   * @throws StartRefused if a later one cannot succeed
   */
  static NodeConnection open(
      ClusterCandidate candidate,
      StorageOptions options,
      String adminAddress,
      Consumer<String> fatal)
      throws IOException {
    StorageClient client = StorageClient.connect(options);
    try {
      var admission = new ClusterAdmission(candidate, adminAddress, client.ownerStore(), fatal);
      admission.check();
      checkIfNew(candidate.settings(), client.rootStore());
      Election election = client.leadership(adminAddress);
      admission.admit(client.brokers());
      return new NodeConnection(client, election, admission);
    } catch (IOException e) {
      client.close();
      if (e instanceof ForeignDataException
          || (e instanceof BucketException failure
              && failure.kind() == BucketException.Kind.REFUSED)) {
        throw new StartRefused(DeploymentConfig.refusal(candidate.settings(), e), e);
      }
      throw e;
    }
  }

  /** Before the first takeover, after which a restore would refuse the cluster as not empty. */
  private static void checkIfNew(BrokerSettings settings, RootStore root) throws IOException {
    if (root.read().isPresent()) {
      return;
    }
    NewDeployment.check();
    if (settings.bucket().url().isPresent()) {
      try (ConditionalBucket bucket = BucketRuntime.connect(settings.bucket().url().get())) {
        EmptyStart.ofCluster(settings, bucket);
      } catch (ForeignDataException e) {
        // The other broker may have started the cluster and written a recovery point meanwhile.
        if (root.read().isEmpty()) {
          throw e;
        }
      }
    }
  }

  @Override
  public void beginTakeover() throws IOException {
    admission.confirm();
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
    admission.close();
    client.close();
  }
}
