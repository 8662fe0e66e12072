package io.minikafka.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.minikafka.suite.Extended;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The chart's Jobs under Helm, Argo CD and {@code kubectl apply}. */
@Extended
class ChartJobsTest {
  private static final String FILE = "apply.file.topics[0].name=a";
  private static final String OTHER_FILE = FILE + ",apply.file.topics[1].name=b";
  private static final String TEXT_FILE = "apply.file=topics: [name: a]";
  private static final String ECHO = "echo \"$@\"";

  @TempDir Path dir;

  @Test
  void kubectlGetsANewJobForEachChangeAndForARevert() throws Exception {
    Chart chart = Chart.offline(dir);
    JsonNode job = job(chart.render(FILE));
    for (String changed : List.of(OTHER_FILE, FILE + ",image.tag=v2")) {
      assertNotEquals(job.at("/metadata/name"), job(chart.render(changed)).at("/metadata/name"));
    }
    assertEquals(job, job(chart.render(FILE)));
    assertEquals("0", job.at("/spec/ttlSecondsAfterFinished").asText());
  }

  @Test
  void theRestoreJobHasTheBrokersKeysAndIdentityAndIsNeverInstalled() throws Exception {
    String values =
        "cluster.enabled=true,bucket.url=s3://logs/p,bucket.region=r,bucket.credentials=webIdentity,"
            + "bucket.roleArn=arn:aws:iam::123456789012:role/r,restore.from=bucket,restore.flags={--at=2h}";
    var rendered = Chart.offline(dir).render(values);
    JsonNode job = rendered.get("Job/minikafka-restore");
    JsonNode brokers = rendered.get("StatefulSet/minikafka");
    for (String field : List.of("serviceAccountName", "volumes", "volumeMounts", "image")) {
      assertEquals(brokers.findPath(field), job.findPath(field), field);
    }
    var expected = Workload.of(brokers, rendered).environment();
    expected.remove("MINIKAFKA_STATEFULSET_POD");
    Workload restore = Workload.of(job, Map.of());
    assertEquals(expected, restore.environment());
    String command = "backup restore --bucket=s3://logs/p --at=2h --cluster minikafka-storage-0.";
    assertTrue(restore.run(dir, ECHO).out().startsWith(command));

    Chart.seeing(Map.of(), dir).assertRefuses(values, "only for helm template");
    Chart.offline(dir).assertRefuses("restore.from=bucket", "needs bucket.url");
  }

  @Test
  void theRestoreJobTakesAnIncompleteArchiveOnlyWithAcceptLoss() throws Exception {
    String values = "cluster.enabled=true,restore.from=a";
    String incomplete = "echo \"$@\"; [ $2 != verify ]";
    JsonNode job = Chart.offline(dir).render(values).get("Job/minikafka-restore");
    assertEquals(
        new Tools.Result(1, "backup verify /backups/a\n", ""),
        Workload.of(job, Map.of()).run(dir, incomplete));

    values += ",restore.flags={--accept-loss}";
    job = Chart.offline(dir).render(values).get("Job/minikafka-restore");
    String out = Workload.of(job, Map.of()).run(dir, incomplete).out();
    assertTrue(out.startsWith("backup restore /backups/a --accept-loss --cluster "), out);
  }

  @Test
  void aRetryingJobNeverUsesItsFlagsOnAnotherFile() throws Exception {
    var first = Chart.offline(dir).render(TEXT_FILE + ",apply.flags={--allow-data-loss}");
    Workload current = Workload.of(job(first), first);
    Path mounted = Files.writeString(dir.resolve("minikafka.checksum"), "outdated");
    assertEquals(new Tools.Result(1, "", ""), current.run(dir, ECHO));
    Files.writeString(mounted, current.environment().get("CURRENT_CHECKSUM"));
    assertTrue(current.run(dir, ECHO).out().endsWith(" --allow-data-loss\n"));
    assertEquals(
        new Tools.Result(0, "A later change has replaced this Job.\n", ""),
        Workload.of(job(first), Chart.offline(dir).render(OTHER_FILE)).run(dir, ECHO));
  }

  @Test
  void aFileThatHelmHasParsedCannotDeleteData() throws Exception {
    for (String flags : List.of("--prune,--allow-data-loss", "--allow-data-loss=true")) {
      Chart.offline(dir).assertRefuses(FILE + ",apply.flags={" + flags + "}", "file: |");
    }
  }

  @Test
  void aQueueReachesTheJobAsTheShorthand() throws Exception {
    var resources = Chart.offline(dir).render(FILE + ",apply.file.topics[0].queue=true");
    assertEquals(
        "topics:\n- name: a\n  queue: true",
        resources.get("ConfigMap/minikafka-apply").at("/data/minikafka.yaml").asText().strip());
  }

  @Test
  void argoCdKeepsItsHookAndTheLog() throws Exception {
    var resources = Chart.offline(dir).render(FILE, "--api-versions=batch/v1/Job");
    assertEquals(
        86400, resources.get("Job/minikafka-apply").at("/spec/ttlSecondsAfterFinished").asInt());
  }

  @Test
  void aRollbackAppliesTheEarlierFileButDeletesNoData() throws Exception {
    var live =
        Chart.seeing(Map.of(), dir).render(TEXT_FILE + ",apply.flags={--allow-data-loss,--prune}");
    JsonNode job = live.get("Job/minikafka-rollback-apply");
    assertEquals("post-rollback", job.findPath("helm.sh/hook").asText());
    Tools.Result result = Workload.of(job, live).run(dir, ECHO);
    assertEquals(0, result.exitCode());
    assertTrue(result.out().endsWith("minikafka.yaml --wait 5m --prune\n"), result.out());
    assertEquals(1, Workload.of(job, live).run(dir, "exit 1").exitCode());
  }

  @Test
  void everyJobCanMeetAQuotaOnCpuLimits() throws Exception {
    String values =
        FILE
            + ",backup.enabled=true,cluster.enabled=true,cluster.tls.issuerRef.name=ca,resources.limits.cpu=2";
    assertEquals(List.of("2 256Mi"), limits(values));
    assertEquals(
        List.of("500m 300Mi"),
        limits(values + ",jobs.resources.limits.cpu=500m,jobs.resources.limits.memory=300Mi"));
  }

  @Test
  void helmTestRunsDoctorAsAClient() throws Exception {
    var live = Chart.seeing(Map.of(), dir).render("auth.enabled=true,podAnnotations.team=a");
    JsonNode pod = live.get("Pod/minikafka-doctor");
    assertEquals("test", pod.findPath("helm.sh/hook").asText());
    assertEquals("a", pod.at("/metadata/annotations/team").asText());
    assertEquals("true", pod.at("/metadata/labels/minikafka-client").asText());
    assertEquals(
        new Tools.Result(1, "doctor admin minikafka:8080\n", ""),
        Workload.of(pod, live).run(dir, "echo $@ $MINIKAFKA_USER $MINIKAFKA_ADMIN; exit 1"));
    assertFalse(Chart.offline(dir).render(FILE).containsKey("Pod/minikafka-doctor"));
  }

  private List<String> limits(String values) throws Exception {
    return Chart.seeing(Map.of(), dir).render(values).values().stream()
        .filter(resource -> resource.path("kind").asText().endsWith("Job"))
        .map(job -> job.findPath("limits"))
        .map(limits -> limits.path("cpu").asText() + " " + limits.path("memory").asText())
        .distinct()
        .toList();
  }

  private static JsonNode job(Map<String, JsonNode> resources) {
    return resources.values().stream()
        .filter(resource -> resource.path("kind").asText().equals("Job"))
        .findFirst()
        .orElseThrow();
  }
}
