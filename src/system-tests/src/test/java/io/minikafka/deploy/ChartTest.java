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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the chart adds to the Kustomize files; skipped where there is no helm. */
@Extended
class ChartTest {
  private static final String BROKERS = "StatefulSet/minikafka";
  private static final String BOOTSTRAP = "ConfigMap/minikafka-bootstrap";
  private static final String BUCKET = "bucket.url=s3://b/p,bucket.region=r";
  private static final String CLUSTER = "cluster.enabled=true,cluster.tls.issuerRef.name=ca";
  private static final String BUCKET_CLUSTER =
      BUCKET + ",cluster.enabled=true,cluster.backend=bucket";
  private static final String GENERATED_SECRETS = "cluster.enabled=true,auth.enabled=true";
  private static final String UPGRADE = "--is-upgrade";

  @TempDir Path dir;

  @Test
  void passesLint() throws Exception {
    Tools.run(Chart.DIRECTORY, "helm", "lint", ".", "--strict", "--set=auth.enabled=true");
  }

  @Test
  void theManualsExamplesRenderAndNameAllResourcesAfterTheRelease() throws Exception {
    List<String> examples = ManualPage.blocks("operate/helm", "yaml");
    assertFalse(examples.isEmpty());
    String all = valuesFile(String.join("", examples));
    Tools.run(Chart.DIRECTORY, "helm", "lint", ".", "--strict", all);
    var resources =
        Chart.seeing(Map.of(), dir).withoutBaseValues().render("", all, "--name-template=shop");
    resources.keySet().forEach(name -> assertTrue(name.contains("/shop-minikafka"), name));
    assertEquals(
        "shop-minikafka:8080",
        variable(resources.get("Job/shop-minikafka-apply"), "MINIKAFKA_ADMIN"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          replicas=3                          | replicas
          tls.enable=true                     | enable
          cluster.storage.nodes=2             | nodes
          persistence.size=10GB               | size
          backup.keep=0                       | keep
          image.repository=example/broker:1   | repository
          tls.enabled=true                    | needs either tls.existingSecret or tls.issuerRef
          tls.existingSecret=mine             | need tls.enabled=true
          auth.existingSecret=mine            | needs auth.enabled=true
          auth.sso.issuer=https://id.example  | auth.sso needs issuer, clientId
          auth.sso.issuer=http://id.example   | issuer
          persistence.enabled=false           | needs bucket.url
          bucket.url=s3://b/p                 | needs bucket.region
          external.enabled=true               | needs external.host
          settings.MINIKAFKA_CLUSTER_PEERS=a  | use cluster.enabled
          extraEnv[0].name=MINIKAFKA_DATA_DIR | must stay on its volume
          """)
  void refusesWrongValues(String values, String message) throws Exception {
    Chart.offline(dir).assertRefuses(values, message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          cluster.backend=s3                    | backend
          cluster.enabled=false                 | needs cluster.enabled=true
          bucket.url=,bucket.region=            | needs bucket.url
          resources.limits.memory=512M          | at least 512Mi
          resources.limits.memory=0.25Gi        | at least 512Mi
          cluster.storage.size=100Gi            | has no storage nodes
          cluster.tls.issuerRef.name=ca         | has no storage nodes
          settings.MINIKAFKA_CLUSTER_REPLICAS=3 | does not apply
          cluster.backend=bookkeeper,settings.MINIKAFKA_CLUSTER_WRITE_INTERVAL_MS=100 | needs cluster.backend=bucket
          """)
  void refusesWrongValuesForAClusterOnABucket(String values, String message) throws Exception {
    Chart.offline(dir).assertRefuses(BUCKET_CLUSTER + "," + values, message);
  }

  @Test
  void aClusterOnABucketHasOnlyBrokersAndStartsEmptyOnlyOnce() throws Exception {
    String values = valuesFile(ManualPage.block("operate/bucket-cluster", "With Helm", "yaml"));
    var live = Chart.seeing(Map.of(), dir).render("", values);
    assertEquals(List.of(live.get("Secret/minikafka-admin")), secrets(live));
    live.keySet().forEach(name -> assertFalse(name.contains("storage"), name));
    assertEquals("s3://my-bucket/prod", variable(live.get(BROKERS), "MINIKAFKA_CLUSTER_PEERS"));
    assertEquals(
        "${BOOTSTRAP_RESTORE:true}", variable(live.get(BROKERS), "MINIKAFKA_BUCKET_RESTORE"));
    assertEquals("false", live.remove(BOOTSTRAP).at("/data/restore").asText());
    assertFalse(Chart.seeing(live, dir).render("", values).containsKey(BOOTSTRAP));
  }

  @ParameterizedTest
  @ValueSource(strings = {BUCKET, BUCKET + ",persistence.enabled=false"})
  void aSingleBrokerBecomesAClusterOnABucketAndBackOnlyAfterAStop(String single) throws Exception {
    var live = install(single);
    live.remove(BOOTSTRAP);
    for (String values : List.of(BUCKET_CLUSTER, single)) {
      Chart.seeing(live, dir)
          .assertRefuses(
              values,
              values.equals(single)
                  ? "scale statefulset minikafka"
                  : "delete statefulset minikafka");
      live.remove(BROKERS);
      live.remove("ConfigMap/minikafka-data-mode");
      live = Chart.seeing(live, dir).render(values + ",bucket.restore=true", UPGRADE);
      assertEquals("true", variable(live.get(BROKERS), "MINIKAFKA_BUCKET_RESTORE"));
    }
  }

  @Test
  void singleSignOnGetsItsSecretAndMayReachTheProvider() throws Exception {
    String values = valuesFile(ManualPage.block("operate/single-sign-on", "With Helm", "yaml"));
    var live = Chart.seeing(Map.of(), dir).render("networkPolicy.enabled=true", values);
    JsonNode brokers = live.get(BROKERS);
    assertEquals("minikafka", variable(brokers, "MINIKAFKA_CONSOLE_SSO_CLIENT_ID"));
    Path secret = Path.of(variable(brokers, "MINIKAFKA_CONSOLE_SSO_CLIENT_SECRET_FILE"));
    assertTrue(brokers.findValuesAsText("mountPath").contains(secret.getParent().toString()));
    assertTrue(brokers.findValuesAsText("secretName").contains("minikafka-sso"));
    assertEquals(
        443, live.get("NetworkPolicy/minikafka-sso").at("/spec/egress/0/ports/0/port").asInt());
  }

  @Test
  void aClusterKeepsItsBackend() throws Exception {
    var live = install(BUCKET + "," + CLUSTER);
    Chart.seeing(live, dir).assertRefuses(BUCKET_CLUSTER, "would strand");
    Chart.seeing(install(BUCKET_CLUSTER), dir)
        .assertRefuses(BUCKET + "," + CLUSTER, "would strand");
    Chart.seeing(live, dir)
        .assertRefuses(BUCKET + "," + CLUSTER + ",cluster.backend=null", "backend");
  }

  /** Kubernetes evicts a pod that exceeds the limit. */
  @ParameterizedTest
  @ValueSource(strings = {BUCKET_CLUSTER, BUCKET + "," + CLUSTER})
  void bothCachesFitIntoTheirVolume(String values) throws Exception {
    JsonNode brokers = Chart.offline(dir).render(values + ",cluster.cacheGiB=2").get(BROKERS);
    assertEquals("4Gi", brokers.findValuesAsText("sizeLimit").getLast());
    assertEquals("2GiB", variable(brokers, "MINIKAFKA_CLUSTER_CACHE_BYTES"));
    assertEquals("1024MiB", variable(brokers, "MINIKAFKA_BUCKET_CACHE_BYTES"));
  }

  @Test
  void numbersAndTextArriveUnchanged() throws Exception {
    String values =
        """
        image: {tag: 20270101}
        settings: {MINIKAFKA_LOG_RETENTION_MS: 2592000000, MINIKAFKA_SHUTDOWN_DELAY_MS: 0, TEXT: 'a: "{{ b }}" #c'}
        apply: {file: {quotas: [{produce: 1099511627776}]}, schemaFiles: {a.avsc: '{"type": "int"}'}}
        """;
    var resources = Chart.offline(dir).render("", valuesFile(values));
    JsonNode brokers = resources.get(BROKERS);
    assertEquals("minikafka:20270101", brokers.findPath("image").asText());
    assertEquals("2592000000", variable(brokers, "MINIKAFKA_LOG_RETENTION_MS"));
    assertEquals("0", variable(brokers, "MINIKAFKA_SHUTDOWN_DELAY_MS"));
    assertEquals("a: \"{{ b }}\" #c", variable(brokers, "TEXT"));
    assertEquals(
        "quotas:\n- produce: 1099511627776",
        resources.get("ConfigMap/minikafka-apply").at("/data/minikafka.yaml").asText());
    assertEquals(
        "{\"type\": \"int\"}",
        resources.get("ConfigMap/minikafka-apply").at("/data/a.avsc").asText());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          image: {tag: 1.0}                       | image.tag as the number 1,
          cluster: {storage: {image: {tag: 0.0}}} | cluster.storage.image.tag as the number 0,
          apply: {file: {topics: [{name: no}]}}   | apply.file.topics.0.name as false
          apply: {file: {acls: [{topic: 010}]}}   | apply.file.acls.0.topic as 8
          """)
  void refusesANameThatHelmMayHaveChanged(String yaml, String message) throws Exception {
    Chart.offline(dir).assertRefuses("", message, valuesFile(yaml));
  }

  @Test
  void aReleaseKeepsTheNumbersThatItAlreadyUsesAsNames() throws Exception {
    var live = install("image.tag=1,apply.file.topics[0].name=8");
    String values =
        valuesFile("image: {tag: 1}\napply: {file: {topics: [{name: 8}, {name: 2027}]}}");
    assertEquals(
        live.get(BROKERS), Chart.seeing(live, dir).render("", values, UPGRADE).get(BROKERS));
  }

  @Test
  void aFileAsTextReachesTheCommandAsTyped() throws Exception {
    String file = "topics: [{name: no}]\ntopics: [{name: 010}]\n";
    var resources =
        Chart.offline(dir).render("", valuesFile("apply:\n  file: |\n" + file.indent(4)));
    assertEquals(
        file, resources.get("ConfigMap/minikafka-apply").at("/data/minikafka.yaml").asText());
  }

  @Test
  void theOutsideAddressIsAdvertisedAndInTheCertificate() throws Exception {
    var resources =
        Chart.offline(dir)
            .render(
                "external.enabled=true,external.type=NodePort,external.host=192.0.2.1,external.port=30094,"
                    + "auth.enabled=true,tls.enabled=true,tls.issuerRef.name=ca");
    assertEquals(
        "EXTERNAL://192.0.2.1:30094",
        variable(resources.get(BROKERS), "MINIKAFKA_ADVERTISED_LISTENERS"));
    assertEquals(30094, resources.get("Service/minikafka-external").findPath("nodePort").asInt());
    assertEquals(
        "192.0.2.1", resources.get("Certificate/minikafka").at("/spec/ipAddresses/1").asText());
  }

  @Test
  void secretsAreGeneratedOnceAndAreNotPartOfTheRelease() throws Exception {
    var live = install(GENERATED_SECRETS);
    assertEquals(3, secrets(live).size());
    secrets(live)
        .forEach(secret ->
            assertEquals("pre-install,pre-upgrade", secret.findPath("helm.sh/hook").asText()));
    assertEquals(List.of(), secrets(Chart.seeing(live, dir).render(GENERATED_SECRETS, UPGRADE)));
    live.remove("Secret/minikafka-broker-tls");
    Chart.seeing(live, dir).assertRefuses(GENERATED_SECRETS, "need the same CA");
  }

  @Test
  void withoutLookupsNothingIsGeneratedAndKubernetesGuardsTheMode() throws Exception {
    var resources = Chart.offline(dir).render(GENERATED_SECRETS);
    assertEquals(resources, Chart.offline(dir).render(GENERATED_SECRETS));
    assertEquals(List.of(), secrets(resources));
    assertFalse(resources.containsKey(BOOTSTRAP));
    assertTrue(resources.get("ConfigMap/minikafka-data-mode").path("immutable").asBoolean());
    assertFalse(resources.get("ConfigMap/minikafka-data-bucket").path("immutable").asBoolean());
  }

  @Test
  void onlyANewClusterIsBootstrapped() throws Exception {
    var live = install(CLUSTER);
    assertEquals("true", live.get(BOOTSTRAP).at("/data/bootstrap").asText());
    JsonNode cleanup = Chart.seeing(live, dir).render(CLUSTER, UPGRADE).get(BOOTSTRAP);
    assertFalse(cleanup.has("data"), "an upgrade completes an interrupted install");
    live.remove(BOOTSTRAP);
    assertFalse(
        Chart.seeing(live, dir).render(CLUSTER, UPGRADE).containsKey(BOOTSTRAP),
        "all volumes are lost");
    var kept =
        Map.of(
            "PersistentVolumeClaim/data-minikafka-storage-2",
            Map.of("kind", "PersistentVolumeClaim"));
    assertFalse(
        Chart.seeing(kept, dir).render(CLUSTER).containsKey(BOOTSTRAP), "one volume is left");
  }

  @Test
  void aBrokerWithoutAVolumeStartsEmptyOnlyAtItsFirstInstall() throws Exception {
    String values = BUCKET + ",persistence.enabled=false";
    var live = install(values);
    assertEquals("false", live.remove(BOOTSTRAP).at("/data/restore").asText());
    assertFalse(Chart.seeing(live, dir).render(values).containsKey(BOOTSTRAP));
  }

  @Test
  void aBucketCanBeAddedButNoDataCanBeStranded() throws Exception {
    Chart single = Chart.seeing(Chart.seeing(install(""), dir).render(BUCKET, UPGRADE), dir);
    single.assertRefuses("", "changing the bucket");
    single.assertRefuses(BUCKET + "," + CLUSTER, "changing the mode");
    single.assertRefuses(BUCKET + ",persistence.enabled=false", "changing the mode");
    Chart cluster = Chart.seeing(install(CLUSTER + ",cluster.storage.nodes=4"), dir);
    cluster.assertRefuses("", "changing the mode");
    cluster.assertRefuses(CLUSTER + ",cluster.id=other", "changing the mode");
    cluster.assertRefuses(CLUSTER, "#remove-a-node");
  }

  @Test
  void aVolumeGrowsOnlyByTheManualsProcedure() throws Exception {
    var live = install("");
    Chart.seeing(live, dir).assertRefuses("persistence.size=100Gi", "#grow-a-volume");
    live.remove(BROKERS);
    var grown = Chart.seeing(live, dir).render("persistence.size=100Gi", UPGRADE);
    assertEquals("100Gi", grown.get(BROKERS).findPath("storage").asText());
  }

  @Test
  void aChangedSettingNeedsNoVersion() throws Exception {
    String values = CLUSTER + ",settings.MINIKAFKA_LOG_RETENTION_MS=30d";
    JsonNode brokers = Chart.seeing(install(CLUSTER), dir).render(values, UPGRADE).get(BROKERS);
    assertEquals(install(values).get(BROKERS), brokers);
    assertEquals("0", variable(brokers, "MINIKAFKA_CLUSTER_SETTINGS_VERSION"));
  }

  @Test
  void anUninstallKeepsTheBackupsAndTheRecordOfTheData() throws Exception {
    var resources = install("backup.enabled=true");
    for (String name :
        List.of(
            "PersistentVolumeClaim/minikafka-backups",
            "ConfigMap/minikafka-data-mode",
            "ConfigMap/minikafka-data-bucket")) {
      assertEquals("keep", resources.get(name).findPath("helm.sh/resource-policy").asText(), name);
    }
  }

  private Map<String, JsonNode> install(String values) throws Exception {
    return Chart.seeing(Map.of(), dir).render(values);
  }

  private String valuesFile(String yaml) throws Exception {
    return "--values=" + Files.writeString(dir.resolve("values.yaml"), yaml).toAbsolutePath();
  }

  private static List<JsonNode> secrets(Map<String, JsonNode> resources) {
    return resources.values().stream()
        .filter(resource -> resource.path("kind").asText().equals("Secret"))
        .toList();
  }

  private static String variable(JsonNode workload, String name) {
    return workload
        .findPath("containers")
        .findPath("env")
        .valueStream()
        .filter(variable -> variable.path("name").asText().equals(name))
        .findFirst()
        .orElseThrow()
        .path("value")
        .asText();
  }
}
