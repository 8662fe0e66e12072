package io.minikafka.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.minikafka.suite.Extended;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The chart's guards against changes that would separate the brokers from their data. */
@Extended
class ChartLocationTest {
  private static final String BROKERS = "StatefulSet/minikafka";
  private static final String BOOTSTRAP = "ConfigMap/minikafka-bootstrap";
  private static final String FIRST_START = "Job/minikafka-first-start";
  private static final String ROLLBACK_CHECK = "Job/minikafka-rollback-check";
  private static final String BUCKET = "bucket.url=s3://b/p,bucket.region=r";
  private static final String CLUSTER = BUCKET + ",cluster.enabled=true,cluster.backend=bucket";

  @TempDir Path dir;

  @Test
  void anotherUrlThroughKubectlLeavesTheBrokersAlone() throws Exception {
    var live = Chart.offline(dir).render(CLUSTER);
    JsonNode changed = Chart.offline(dir).render(CLUSTER + ",bucket.url=s3://b/q").get(BROKERS);
    assertEquals(live.get(BROKERS), changed);
    assertEquals(
        "s3://b/p", Workload.of(changed, live).environment().get("MINIKAFKA_CLUSTER_PEERS"));
  }

  @Test
  void aRevertThroughKubectlKeepsTheBucketAndItsKeys() throws Exception {
    var live = Chart.offline(dir).render(BUCKET);
    JsonNode reverted = Chart.offline(dir).render("").get(BROKERS);
    assertEquals(
        Workload.of(live.get(BROKERS), live).environment(),
        Workload.of(reverted, live).environment());
    assertEquals(List.of("minikafka-bucket"), reverted.findValuesAsText("secretName"));
  }

  @Test
  void anotherClusterIdThroughKubectlStartsNoBroker() throws Exception {
    var live = Chart.offline(dir).render("cluster.enabled=true");
    var changed = Chart.offline(dir).render("cluster.enabled=true,cluster.id=other");
    JsonNode check = changed.get(BROKERS).findPath("initContainers").get(0);
    assertRefused(new Workload(check, live), "'cluster minikafka' to 'cluster other'");
    assertEquals(0, new Workload(check, changed).run(dir, "").exitCode());
  }

  @Test
  void aRollbackRemovesOnlyABucketThatHasNeverWorked() throws Exception {
    var first = Chart.seeing(Map.of(), dir).render("");
    var live = Chart.seeing(first, dir).render(BUCKET, "--is-upgrade");
    JsonNode check = first.get(ROLLBACK_CHECK);
    assertEquals("pre-rollback", check.findPath("helm.sh/hook").asText());
    assertEquals(0, Workload.of(check, live).run(dir, "").exitCode());
    live.remove(BOOTSTRAP);
    assertRefused(Workload.of(check, live), "the bucket 's3://b/p' to ''");
    assertEquals(0, Workload.of(live.get(ROLLBACK_CHECK), live).run(dir, "").exitCode());
    assertRefused(
        Workload.of(live.get(ROLLBACK_CHECK), Chart.offline(dir).render(CLUSTER)), "the mode");
  }

  @Test
  void theAdviceForAnotherBucketLeadsToAFirstStart() throws Exception {
    var live = Chart.offline(dir).render(CLUSTER);
    String other = CLUSTER + ",bucket.url=s3://b/q";
    Chart.seeing(live, dir)
        .assertRefuses(other, "delete configmap minikafka-data-mode minikafka-data-bucket");
    live.remove("ConfigMap/minikafka-data-bucket");
    assertEquals(
        "false", Chart.seeing(live, dir).render(other).get(BOOTSTRAP).at("/data/restore").asText());
    Chart.seeing(Chart.offline(dir).render(BUCKET), dir)
        .assertRefuses("", "delete pvc data-minikafka-0");
  }

  @Test
  void anInstallWaitsUntilTheBrokerOwnsItsPrefix() throws Exception {
    var live = Chart.seeing(Map.of(), dir).render(BUCKET);
    // Ends the script where it would retry.
    assertTrue(
        Files.writeString(dir.resolve("sleep"), "#!/bin/sh\nexit 7").toFile().setExecutable(true));
    Workload wait = Workload.of(live.get(FIRST_START), live);
    assertEquals(7, wait.run(dir, "exit 1").exitCode());
    assertEquals(7, wait.run(dir, "echo 'ownership   not-owner'").exitCode());
    assertEquals(0, wait.run(dir, "echo 'ownership   owner'").exitCode());
    live.remove(BOOTSTRAP);
    assertFalse(
        Chart.seeing(live, dir).render(BUCKET, "--is-upgrade").containsKey(FIRST_START),
        "a later upgrade does not need the bucket");
  }

  @Test
  void aReleaseNamesItselfAndNeedsNoBootstrapThroughKubectl() throws Exception {
    var live =
        Chart.offline(dir).render(CLUSTER + ",deployment.takeOver=a/b@1", "--name-template=shop");
    JsonNode brokers = live.get("StatefulSet/shop-minikafka");
    var settings = Workload.of(brokers, live).environment();
    assertEquals("${POD_NAMESPACE}/shop-minikafka", settings.get("MINIKAFKA_DEPLOYMENT_NAME"));
    assertEquals("a/b@1", settings.get("MINIKAFKA_DEPLOYMENT_TAKE_OVER"));
    assertEquals(
        "/etc/minikafka/kubernetes/ca.crt", settings.get("MINIKAFKA_DEPLOYMENT_FINGERPRINT_FILE"));
    assertEquals("kube-root-ca.crt", brokers.findPath("configMap").path("name").asText());
    assertFalse(settings.containsKey("MINIKAFKA_BUCKET_RESTORE"));
  }

  private void assertRefused(Workload check, String message) throws Exception {
    Tools.Result result = check.run(dir, "");
    assertEquals(1, result.exitCode());
    assertTrue(result.out().contains(message), result.toString());
  }
}
