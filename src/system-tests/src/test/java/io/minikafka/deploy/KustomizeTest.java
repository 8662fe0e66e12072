package io.minikafka.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.KeyToPath;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.minikafka.suite.Extended;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** What kustomize makes of each directory is whole; skipped where there is no kubectl. */
@Extended
class KustomizeTest {
  private static final Path CLUSTER = Path.of("deploy/k8s/overlays/cluster");

  @TempDir Path dir;

  static List<Path> kustomizations() {
    return Manifests.kustomizations(Path.of("deploy/k8s")).stream()
        .filter(path -> path.endsWith("base") || path.startsWith("deploy/k8s/overlays"))
        .toList();
  }

  @ParameterizedTest
  @MethodSource("kustomizations")
  void isBuiltAndStrictlyValid(Path directory) throws Exception {
    assertEquals(List.of(), Manifests.problems(build(directory)));
  }

  @ParameterizedTest
  @MethodSource("kustomizations")
  void eachServiceSelectsThePodsOfOneStatefulSet(Path directory) throws Exception {
    List<HasMetadata> resources = Manifests.resources(build(directory));
    List<Service> services = only(Service.class, resources);
    assertFalse(services.isEmpty());
    for (Service service : services) {
      String name = service.getMetadata().getName().replace("-headless", "");
      assertEquals(List.of(name), selected(service.getSpec().getSelector(), resources));
    }
    for (StatefulSet set : only(StatefulSet.class, resources)) {
      assertEquals(
          List.of(set.getMetadata().getName()),
          selected(set.getSpec().getSelector().getMatchLabels(), resources));
    }
  }

  /** Otherwise a new broker refuses to start. Switching security off would open secured data. */
  @ParameterizedTest
  @MethodSource("kustomizations")
  void everyOverlaySaysWhoCanConnectAndTheBaseDoesNot(Path directory) throws Exception {
    List<HasMetadata> resources = Manifests.resources(build(directory));
    Map<String, String> access = new HashMap<>(settings(broker(resources), resources));
    access.keySet().retainAll(List.of("MINIKAFKA_HOST", "MINIKAFKA_SECURITY_ENABLED"));
    assertEquals(
        switch (directory.getFileName().toString()) {
          case "base" -> Map.of();
          case "production" -> Map.of("MINIKAFKA_SECURITY_ENABLED", "true");
          default -> Map.of("MINIKAFKA_HOST", "0.0.0.0");
        },
        access);
  }

  /** Arguments and {@code env} both take precedence over {@code envFrom}. */
  @ParameterizedTest
  @MethodSource("kustomizations")
  void nothingOverridesTheConfigMap(Path directory) throws Exception {
    Files.writeString(
        dir.resolve("kustomization.yaml"),
        """
        resources: ['%s']
        configMapGenerator:
          - name: minikafka-settings
            behavior: merge
            literals: [MINIKAFKA_ADVERTISED_HOST=events.example]
        """
            .formatted(dir.toRealPath().relativize(directory.toRealPath())));
    List<HasMetadata> resources = Manifests.resources(build(dir));
    var pod = only(StatefulSet.class, resources).getFirst().getSpec().getTemplate().getSpec();
    var broker = pod.getContainers().getFirst();
    assertEquals(List.of(), broker.getArgs());
    broker.getEnv().forEach(variable -> assertTrue(variable.getName().startsWith("POD_")));
    assertEquals("events.example", settings(broker, resources).get("MINIKAFKA_ADVERTISED_HOST"));
  }

  @Test
  void productionProbesUseTlsAndTheClusterMayChooseTheUser() throws Exception {
    var pod =
        pod(only(StatefulSet.class, combine("overlays/production", "arbitrary-uid")).getFirst());
    assertNull(pod.getSecurityContext().getRunAsUser());
    assertNull(pod.getSecurityContext().getFsGroup());
    assertTrue(pod.getSecurityContext().getRunAsNonRoot());
    var broker = pod.getContainers().getFirst();
    for (var probe :
        List.of(broker.getStartupProbe(), broker.getReadinessProbe(), broker.getLivenessProbe())) {
      assertEquals("HTTPS", probe.getHttpGet().getScheme());
    }
  }

  @Test
  void aDrainOrTheLossOfAMachineTakesOnePodOfEachKind() throws Exception {
    List<HasMetadata> resources = Manifests.resources(build(CLUSTER));
    List<String> budgeted = new ArrayList<>();
    for (PodDisruptionBudget budget : only(PodDisruptionBudget.class, resources)) {
      assertEquals(1, budget.getSpec().getMaxUnavailable().getIntVal());
      budgeted.addAll(selected(budget.getSpec().getSelector().getMatchLabels(), resources));
    }
    assertEquals(List.of("minikafka", "minikafka-storage"), budgeted);
    for (StatefulSet set : only(StatefulSet.class, resources)) {
      var apart =
          pod(set)
              .getAffinity()
              .getPodAntiAffinity()
              .getRequiredDuringSchedulingIgnoredDuringExecution()
              .getFirst();
      assertEquals("kubernetes.io/hostname", apart.getTopologyKey());
      assertEquals(
          List.of(set.getMetadata().getName()),
          selected(apart.getLabelSelector().getMatchLabels(), resources));
    }
  }

  @Test
  void theClusterCombinesWithProductionAndAnAssignedUser() throws Exception {
    List<HasMetadata> resources = combine("overlays/production", "cluster", "arbitrary-uid");
    List<StatefulSet> sets = only(StatefulSet.class, resources);
    assertEquals(List.of(2, 3), sets.stream().map(set -> set.getSpec().getReplicas()).toList());
    sets.forEach(set -> assertNull(pod(set).getSecurityContext().getRunAsUser()));
    assertEquals(List.of(), sets.getFirst().getSpec().getVolumeClaimTemplates());
    assertEquals(
        List.of("minikafka"),
        only(GenericKubernetesResource.class, resources).stream()
            .filter(monitor -> "https".equals(monitor.get("spec", "endpoints", 0, "scheme")))
            .map(monitor -> monitor.getMetadata().getName())
            .toList(),
        "storage nodes serve their metrics without TLS");
  }

  @Test
  void aSecondClusterHasItsOwnIdAndReachesTheFirstOnesStorageNodes() throws Exception {
    List<HasMetadata> first = Manifests.resources(build(CLUSTER));
    List<HasMetadata> second = combine("overlays/production", "cluster", "shared-storage");
    assertTrue(
        second.stream().noneMatch(one -> one.getMetadata().getName().equals("minikafka-storage")));
    Map<String, String> settings = settings(broker(second), second);
    assertEquals("${POD_NAMESPACE}", settings.get("MINIKAFKA_CLUSTER_ID"));
    assertEquals(
        settings(broker(first), first).get("MINIKAFKA_CLUSTER_PEERS"),
        settings.get("MINIKAFKA_CLUSTER_PEERS"));
    assertEquals(
        List.of("events.svc.cluster.local"),
        pod(only(StatefulSet.class, second).getFirst()).getDnsConfig().getSearches());

    var egress = only(NetworkPolicy.class, second).getLast().getSpec().getEgress().getFirst();
    var ingress = only(NetworkPolicy.class, first).getLast().getSpec().getIngress().get(1);
    assertEquals(ingress.getPorts(), egress.getPorts());
    assertEquals(
        List.of("minikafka-storage"),
        selected(egress.getTo().getFirst().getPodSelector().getMatchLabels(), first));
    var admitted = ingress.getFrom().getLast();
    assertEquals(
        List.of("minikafka"), selected(admitted.getPodSelector().getMatchLabels(), second));
    assertEquals(
        Map.of("minikafka-storage-client", "true"),
        admitted.getNamespaceSelector().getMatchLabels());
  }

  @Test
  void theBackupJobIsAClientOfAProductionBroker() throws Exception {
    List<HasMetadata> resources = combine("overlays/production", "backup", "arbitrary-uid");
    var template =
        only(CronJob.class, resources)
            .getFirst()
            .getSpec()
            .getJobTemplate()
            .getSpec()
            .getTemplate();
    var admitted =
        only(NetworkPolicy.class, resources).getFirst().getSpec().getIngress().getFirst();
    assertEquals(
        admitted.getFrom().getFirst().getPodSelector().getMatchLabels(),
        template.getMetadata().getLabels());
    assertNull(template.getSpec().getSecurityContext().getRunAsUser());
    Container job = template.getSpec().getContainers().getFirst();
    assertEquals(broker(resources).getImage(), job.getImage());
    for (String file : List.of("MINIKAFKA_CA_FILE", "MINIKAFKA_PASSWORD_FILE")) {
      assertMounted(job, settings(job, resources).get(file));
    }
  }

  /** {@code kubectl create secret tls} and ACME issuers write no {@code ca.crt}. */
  @Test
  void theBackupJobAndPrometheusNeedNoCaInTheTlsSecret() throws Exception {
    List<HasMetadata> resources = combine("overlays/production", "backup");
    var job = only(CronJob.class, resources).getFirst().getSpec().getJobTemplate().getSpec();
    var secret = volume(job.getTemplate().getSpec(), "tls").getSecret();
    assertTrue(secret.getOptional());
    assertEquals(
        List.of("ca.crt", "tls.crt"), secret.getItems().stream().map(KeyToPath::getKey).toList());
    var monitor =
        only(GenericKubernetesResource.class, resources).stream()
            .filter(resource -> resource.getKind().equals("ServiceMonitor"))
            .findFirst()
            .orElseThrow();
    assertEquals(
        "tls.crt", monitor.get("spec", "endpoints", 0, "tlsConfig", "ca", "secret", "key"));
  }

  @Test
  void aSingleBrokerLearnsWhichPodOfItsStatefulSetItIs() throws Exception {
    List<HasMetadata> resources = combine("base");
    Container broker = broker(resources);
    assertEquals("${POD_NAME:}", settings(broker, resources).get("MINIKAFKA_STATEFULSET_POD"));
    assertEquals("POD_NAME", broker.getEnv().getFirst().getName());
  }

  @Test
  void theChartsRestoreJobReachesTheStorageNodesAsABrokerDoes() throws Exception {
    String yaml =
        Chart.offline(dir)
            .render("cluster.enabled=true,restore.from=a.backup")
            .get("Job/minikafka-restore")
            .toString();
    var job = ((Job) Manifests.resources(yaml).getLast()).getSpec().getTemplate();
    List<HasMetadata> resources = Manifests.resources(build(CLUSTER));
    assertEquals(
        volume(only(StatefulSet.class, resources).getFirst(), "cluster-tls")
            .getSecret()
            .getSecretName(),
        volume(job.getSpec(), "cluster-tls").getSecret().getSecretName());
    assertEquals("minikafka", job.getMetadata().getLabels().get("app.kubernetes.io/name"));
    Container restore = job.getSpec().getContainers().getFirst();
    assertMounted(restore, restore.getArgs().getLast());
    Map<String, String> settings = settings(broker(resources), resources);
    var ofCluster =
        restore.getEnv().stream()
            .filter(
                one -> one.getName().matches("MINIKAFKA_(CLUSTER_(PEERS|TLS_.*)|DEPLOYMENT_.*)"))
            .toList();
    assertEquals(6, ofCluster.size());
    for (var variable : ofCluster) {
      assertEquals(settings.get(variable.getName()), variable.getValue());
      if (variable.getName().endsWith("_FILE")) {
        assertMounted(restore, variable.getValue());
      }
    }
  }

  @Test
  void theManualsLargerVolumeChangesTheClaimTemplate() throws Exception {
    Path base = dir.toRealPath().relativize(Path.of("deploy/k8s/base").toRealPath());
    Files.writeString(
        dir.resolve("kustomization.yaml"),
        "resources: [%s]\n%s"
            .formatted(base, ManualPage.block("operate/kubernetes", "Grow a volume", "yaml")));
    StatefulSet set = only(StatefulSet.class, Manifests.resources(build(dir))).getFirst();
    var claim = set.getSpec().getVolumeClaimTemplates().getFirst().getSpec();
    assertEquals("100Gi", claim.getResources().getRequests().get("storage").toString());
  }

  @Test
  void theManualsBucketExampleGivesTheBrokerItsKeysAndAWayOut() throws Exception {
    Path root = dir.toRealPath().relativize(Path.of("").toRealPath());
    Files.writeString(
        dir.resolve("kustomization.yaml"),
        ManualPage.block("operate/kustomize", "Bucket", "yaml")
            .replace("../minikafka", root.toString()));
    List<HasMetadata> resources = Manifests.resources(build(dir));
    Map<String, String> settings = settings(broker(resources), resources);
    assertEquals("s3://my-bucket/prod", settings.get("MINIKAFKA_BUCKET_URL"));
    assertMounted(broker(resources), settings.get("AWS_ACCESS_KEY_ID_FILE"));
    assertMounted(broker(resources), settings.get("AWS_SECRET_ACCESS_KEY_FILE"));
    var policy = only(NetworkPolicy.class, resources).getLast().getSpec();
    assertEquals(
        List.of("minikafka"), selected(policy.getPodSelector().getMatchLabels(), resources));
    assertEquals(443, policy.getEgress().getFirst().getPorts().getFirst().getPort().getIntVal());
  }

  @Test
  void theManualsClusterOnABucketHasTwoBrokersAndNoClaim() throws Exception {
    Path root = dir.toRealPath().relativize(Path.of("").toRealPath());
    Files.writeString(
        dir.resolve("kustomization.yaml"),
        ManualPage.block("operate/kustomize", "Cluster on a bucket", "yaml")
            .replace("../minikafka", root.toString()));
    List<HasMetadata> resources = Manifests.resources(build(dir));
    List<StatefulSet> sets = only(StatefulSet.class, resources);
    assertEquals(List.of(2), sets.stream().map(set -> set.getSpec().getReplicas()).toList());
    assertEquals(List.of(), sets.getFirst().getSpec().getVolumeClaimTemplates());
    assertEquals(1, only(PodDisruptionBudget.class, resources).size());
    assertEquals(
        "s3://my-bucket/prod", settings(broker(resources), resources).get("MINIKAFKA_BUCKET_URL"));
    assertEquals(
        "${MINIKAFKA_BUCKET_URL:s3://}",
        settings(broker(resources), resources).get("MINIKAFKA_CLUSTER_PEERS"));
  }

  @Test
  void aRoleNeedsNoSecretAndMayReachItsAgent() throws Exception {
    List<HasMetadata> resources = combine("overlays/production", "bucket", "bucket-role");
    assertEquals("", settings(broker(resources), resources).get("AWS_ACCESS_KEY_ID_FILE"));
    StatefulSet set = only(StatefulSet.class, resources).getFirst();
    assertTrue(volume(set, "bucket").getSecret().getOptional());
    assertEquals("minikafka", pod(set).getServiceAccountName());
    var rule = only(NetworkPolicy.class, resources).getLast().getSpec().getEgress().getFirst();
    assertEquals("169.254.170.23/32", rule.getTo().getFirst().getIpBlock().getCidr());
    assertEquals(80, rule.getPorts().getFirst().getPort().getIntVal());
  }

  @Test
  void webIdentityReplacesTheKeysOfAClustersBrokers() throws Exception {
    List<HasMetadata> resources = combine("overlays/cluster", "bucket", "bucket-web-identity");
    Map<String, String> settings = settings(broker(resources), resources);
    assertEquals("", settings.get("AWS_ACCESS_KEY_ID_FILE"));
    assertEquals("", settings.get("AWS_SECRET_ACCESS_KEY_FILE"));
    assertMounted(broker(resources), settings.get("AWS_WEB_IDENTITY_TOKEN_FILE"));
    List<StatefulSet> sets = only(StatefulSet.class, resources);
    Volume token = volume(sets.getFirst(), "bucket");
    assertNull(token.getSecret());
    assertEquals(
        "token", token.getProjected().getSources().getFirst().getServiceAccountToken().getPath());
    assertEquals("minikafka", pod(sets.getFirst()).getServiceAccountName());
    assertNull(pod(sets.getLast()).getServiceAccountName(), "storage nodes get no role");
  }

  @Test
  void aBrokerWithoutAVolumeRestoresAtStartup() throws Exception {
    List<HasMetadata> resources = combine("overlays/dev", "bucket", "no-volume");
    StatefulSet set = only(StatefulSet.class, resources).getFirst();
    assertEquals(List.of(), set.getSpec().getVolumeClaimTemplates());
    assertNull(volume(set, "data").getEmptyDir().getSizeLimit());
    var settings = settings(broker(resources), resources);
    assertNull(settings.get("MINIKAFKA_BUCKET_RESTORE"), "it would refuse the first start");
    assertEquals("${POD_NAMESPACE}/minikafka", settings.get("MINIKAFKA_DEPLOYMENT_NAME"));
    assertMounted(broker(resources), settings.get("MINIKAFKA_DEPLOYMENT_FINGERPRINT_FILE"));
    assertEquals("true", settings.get("MINIKAFKA_BUCKET_REQUIRE_OWNERSHIP"));
    // The base's 60 s are enough for the other steps of a shutdown.
    long flushS = Long.parseLong(settings.get("MINIKAFKA_SHUTDOWN_FLUSH_TIMEOUT_MS")) / 1000;
    assertTrue(pod(set).getTerminationGracePeriodSeconds() >= 60 + 2 * flushS);
  }

  @Test
  void theManualsEgressPolicyIsValidAndSelectsOnlyTheBrokers() throws Exception {
    String yaml = ManualPage.block("operate/kubernetes", "Outgoing connections", "yaml");
    assertEquals(List.of(), Manifests.problems(yaml));
    var policy = (NetworkPolicy) Manifests.resources(yaml).getFirst();
    assertEquals(
        List.of("minikafka"),
        selected(
            policy.getSpec().getPodSelector().getMatchLabels(),
            Manifests.resources(build(CLUSTER))));
  }

  /** Runs the pod's command with a {@code minikafka} that prints its arguments. */
  @ParameterizedTest
  @CsvSource({
    // pod, BOOTSTRAP, has joined, further peers, bootstraps
    "0, true, false, '', true",
    "1, true, true, '', false",
    "2, , false, '', false",
    "3, , false, ',minikafka-storage-3.minikafka-storage', false"
  })
  void storagePodFindsItsIdAndBootstrapsOnlyAnEmptyVolumeOnRequest(
      int index, String bootstrap, boolean joined, String furtherPeers, boolean bootstraps)
      throws Exception {
    List<HasMetadata> resources = Manifests.resources(build(CLUSTER));
    Container node = pod(only(StatefulSet.class, resources).getLast()).getContainers().getFirst();
    Path stub = Files.writeString(dir.resolve("minikafka"), "#!/bin/sh\necho \"$@\"\n");
    assertTrue(stub.toFile().setExecutable(true));
    if (joined) {
      Files.createFile(Files.createDirectory(dir.resolve("data")).resolve("storage.properties"));
    }
    ProcessBuilder shell =
        new ProcessBuilder(new ArrayList<>(node.getCommand())).directory(dir.toFile());
    shell.command().addAll(node.getArgs());
    shell.environment().put("PATH", dir + ":" + System.getenv("PATH"));
    shell.environment().put("POD_NAME", "minikafka-storage-" + index);
    if (bootstrap != null) {
      shell.environment().put("BOOTSTRAP", bootstrap);
    }
    String peers =
        only(ConfigMap.class, resources).getFirst().getData().get("MINIKAFKA_CLUSTER_PEERS");
    assertEquals(
        "storage --id %d --peers %s --data-dir data %s%s\n"
            .formatted(
                index + 1,
                peers + furtherPeers,
                bootstraps ? "--bootstrap " : "",
                String.join(" ", node.getArgs())),
        new String(
            shell.redirectErrorStream(true).start().getInputStream().readAllBytes(),
            StandardCharsets.UTF_8));
  }

  private List<HasMetadata> combine(String overlay, String... components) throws Exception {
    String yaml = Kustomize.combine(dir, overlay, List.of(components));
    assertEquals(List.of(), Manifests.problems(yaml));
    return Manifests.resources(yaml);
  }

  private static Container broker(List<HasMetadata> resources) {
    return pod(only(StatefulSet.class, resources).getFirst()).getContainers().getFirst();
  }

  private static Map<String, String> settings(Container container, List<HasMetadata> resources) {
    String name = container.getEnvFrom().getFirst().getConfigMapRef().getName();
    return only(ConfigMap.class, resources).stream()
        .filter(map -> map.getMetadata().getName().equals(name))
        .findFirst()
        .orElseThrow()
        .getData();
  }

  private static Volume volume(StatefulSet set, String name) {
    return volume(pod(set), name);
  }

  private static Volume volume(PodSpec pod, String name) {
    return pod.getVolumes().stream()
        .filter(volume -> volume.getName().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private static void assertMounted(Container container, String file) {
    assertTrue(
        container.getVolumeMounts().stream()
            .anyMatch(mount -> file.startsWith(mount.getMountPath() + "/")),
        file);
  }

  private static PodSpec pod(StatefulSet set) {
    return set.getSpec().getTemplate().getSpec();
  }

  /** The names of the StatefulSets whose pods a selector matches. */
  private static List<String> selected(Map<String, String> selector, List<HasMetadata> resources) {
    assertFalse(selector.isEmpty());
    return only(StatefulSet.class, resources).stream()
        .filter(set ->
            set.getSpec()
                .getTemplate()
                .getMetadata()
                .getLabels()
                .entrySet()
                .containsAll(selector.entrySet()))
        .map(set -> set.getMetadata().getName())
        .toList();
  }

  private static <T> List<T> only(Class<T> type, List<HasMetadata> resources) {
    return resources.stream().filter(type::isInstance).map(type::cast).toList();
  }

  private String build(Path directory) throws Exception {
    return Kustomize.build(directory, dir);
  }
}
