package io.minikafka.it.bucket;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.bucket.S3Server;
import io.minikafka.it.cluster.SharedStorage;
import io.minikafka.it.cluster.TestCluster;
import io.minikafka.it.cluster.TestCluster.Broker;
import io.minikafka.suite.Chaos;
import io.minikafka.suite.Upgrade;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The cases of docs/operate/deployment-identity.md, with real processes. */
@Chaos
class DeploymentIT extends BrokersOnMinio {
  private static final String PROD = "MINIKAFKA_DEPLOYMENT_NAME=prod/events";
  private static final String STAGING = "MINIKAFKA_DEPLOYMENT_NAME=staging/events";
  private static final String OWNED = "belongs to the deployment 'prod/events'";
  private static final String TAKEN = "belongs to the deployment 'staging/events'";
  private static final String WRONG_KEY = "AWS_SECRET_ACCESS_KEY=not-the-secret";

  @Test
  void aCopyOfAClusterOnABucketStartsOnlyByATakeover() throws Exception {
    Broker prod = new Broker("a", "--cluster", PROD, site("first")).serves().produce(5);
    new Broker("b", "--cluster", STAGING, RESTORE).refuses(OWNED);
    prod.stop();
    new Broker("b", "--cluster", PROD, site("second")).refuses("another fingerprint");
    new Broker("b", "--cluster").refuses(OWNED);
    assertContains(OWNED, run(1, STAGING, "backup", "restore", "--bucket", URL, "--cluster", URL));
    assertContains(
        "'prod/events' can serve", run(0, "backup", "restore", "--bucket", URL, "--cluster", URL));

    prod = new Broker("a", "--cluster", PROD, site("first")).serves().produce(5);
    Broker next =
        new Broker("b", "--cluster", STAGING, takeOver(new Broker("b", "--cluster", STAGING)));
    prod.exits(TAKEN);
    next.serves().hasAllRecords();
  }

  @Test
  void aSingleBrokerRestoresByItselfAndStopsAfterATakeover() throws Exception {
    new Broker("lost", "--bucket", PROD).serves().produce(5).stop();
    Broker prod = new Broker("a", "--bucket", PROD).serves();
    assertContains("Restored", prod.output());
    String directory = "--data-dir=" + root.resolve("drill");
    String expanded = "MINIKAFKA_DEPLOYMENT_NAME=${POD_NAMESPACE}/events";
    assertContains(
        "this one is 'test/events'",
        run(1, expanded, "POD_NAMESPACE=test", "backup", "restore", "--bucket", URL, directory));
    run(0, STAGING, "backup", "restore", "--bucket", URL, directory, "--no-claim");

    new Broker("b", "--bucket", STAGING, takeOver(new Broker("b", "--bucket", STAGING)))
        .serves()
        .hasAllRecords();
    // It may notice the restore before the new name is stored.
    prod.exits(URL);
    new Broker("a", "--bucket", PROD).refuses(TAKEN);
  }

  @Test
  @Upgrade
  void aRunningBrokerOfTheLastReleaseIsReplacedOnlyByATakeover() throws Exception {
    String busy = "-Dminikafka.bucket.recovery-point-interval-ms=1000";
    String current = launcher;
    String previous = System.getProperty("it.previous.launcher");
    launcher = previous;
    new Broker("a", "--bucket", busy).serves().produce(5).stop();
    // This build stores the interval of a broker without a name, which the last release accepts.
    launcher = current;
    new Broker("a", "--bucket", busy).serves().stop();
    launcher = previous;
    Broker owner = new Broker("a", "--bucket", busy).serves().prints("This broker owns");
    launcher = current;

    new Broker("b", "--bucket", RESTORE).refuses("another broker is running");
    String directory = "--data-dir=" + root.resolve("b");
    String step =
        run(1, "backup", "restore", "--bucket", URL, directory)
            .replaceFirst("(?s).*(MINIKAFKA_DEPLOYMENT_TAKE_OVER=\\S+).*", "$1");
    run(0, "bucket", "status", "--check", owner.admin());

    run(0, PROD, step, "backup", "restore", "--bucket", URL, directory);
    owner.exits(URL);
    new Broker("b", "--bucket", PROD).serves().hasAllRecords();
  }

  @Test
  void onlyTheFirstPodCreatesACluster() throws Exception {
    Broker second = new Broker("b", "--cluster", PROD, "MINIKAFKA_STATEFULSET_POD=events-1");
    await(() -> second.hasPrinted("only pod 0") || second.hasPrinted(" serves: "));
    assertEquals(503, second.health("ready"));

    new Broker("a", "--cluster", PROD, "MINIKAFKA_STATEFULSET_POD=events-0");
    await(() -> second.health("ready") == 200);
  }

  @Test
  void aNewBrokerWithAWrongKeyDoesNotStart() throws Exception {
    new Broker("a", "--bucket", WRONG_KEY).refuses("the secret key is wrong");
  }

  @Test
  void aConvertedVolumeIsRefusedByASlowBucketAndThenAlsoWithRevokedKeys() throws Exception {
    new Broker("disk", "--bucket", PROD).serves().produce(5).stop();
    new Broker("a", "--cluster", PROD, RESTORE).serves().stop();

    proxy.delay(Duration.ofMillis(2_500));
    new Broker("disk", "--bucket", PROD).refuses("belongs to a cluster");
    new Broker("disk", "--bucket", PROD, WRONG_KEY).refuses("refused at its last start");
  }

  @Test
  void storageNodesAndTheirPrefixBelongToOneDeployment() throws Exception {
    try (TestCluster cluster = new TestCluster(root).patient()) {
      cluster.bootstrap();
      Broker prod =
          onNodes(cluster, "a", "one", PROD).serves().produce(5).prints("This broker owns");
      String step = takeOver(onNodes(cluster, "b", "one", STAGING));
      onNodes(cluster, "c", "two", STAGING).refuses(OWNED);
      onNodes(cluster, "c", "two", PROD).refuses("the cluster 'two' is empty");
      new Broker("d", "--bucket", PROD).refuses("a cluster with storage nodes");

      Broker next = onNodes(cluster, "b", "one", STAGING, step);
      prod.exits(TAKEN);
      next.serves().hasAllRecords().prints("This broker owns").stop();
      Broker other =
          new Broker(
                  "e",
                  "--bucket=" + S3Server.url("other"),
                  SharedStorage.flags(cluster.voters(), "three").toArray(String[]::new))
              .serves();
      assertContains(
          "of the deployment staging/events",
          run(0, "cluster", "delete", "one", "--dry-run", other.admin()));
    }
  }

  @Test
  @Upgrade
  void onlyTheOwnerNamesAClusterOfTheLastRelease() throws Exception {
    String current = launcher;
    String shared = "-Dminikafka.advertised-host=localhost";
    String copied = "-Dminikafka.advertised-host=127.0.0.2";
    launcher = System.getProperty("it.previous.launcher");
    Broker old = new Broker("a", "--cluster", shared).serves().produce(5);

    launcher = current;
    new Broker("c", "--cluster", STAGING, copied).refuses("is registered there");
    String twin = "-Dminikafka.cluster.admin-address=127.0.0.1:" + old.httpPort;
    new Broker("c", "--cluster", PROD, site("second"), shared, twin).refuses("is registered there");
    old.stop();
    new Broker("c", "--cluster", STAGING, copied).refuses("started earlier");

    launcher = System.getProperty("it.previous.launcher");
    old = new Broker("a", "--cluster", shared).serves();
    launcher = current;
    Broker upgraded =
        new Broker("b", "--cluster", PROD, site("first"), shared).prints(" stands by: ");
    old.stop();
    upgraded.serves().produce(5).stop();
    launcher = System.getProperty("it.previous.launcher");
    new Broker("a", "--cluster", PROD, shared).serves().hasAllRecords().stop();
    launcher = current;
    new Broker("c", "--cluster", STAGING).refuses(OWNED);
  }

  private Broker onNodes(TestCluster cluster, String directory, String id, String... more)
      throws IOException {
    List<String> flags = new ArrayList<>(SharedStorage.flags(cluster.voters(), id));
    flags.addAll(List.of(more));
    return new Broker(directory, "--bucket", flags.toArray(String[]::new));
  }

  private String site(String name) throws IOException {
    Path file = root.resolve(name);
    return "MINIKAFKA_DEPLOYMENT_FINGERPRINT_FILE="
        + (Files.exists(file) ? file : Files.writeString(file, name));
  }

  /** The step that the broker's refusal names. */
  private static String takeOver(Broker refused) throws Exception {
    refused.refuses(OWNED);
    return "MINIKAFKA_DEPLOYMENT_TAKE_OVER="
        + refused.output().replaceFirst("(?s).*take-over=(\\S+).*", "$1");
  }
}
