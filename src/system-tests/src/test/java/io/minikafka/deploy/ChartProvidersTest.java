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

/** The chart with a bucket on Azure or Google Cloud. */
@Extended
class ChartProvidersTest {
  private static final String BROKERS = "StatefulSet/minikafka";
  private static final String METADATA_POLICY = "NetworkPolicy/minikafka-bucket-role";
  private static final String CLUSTER =
      "cluster.enabled=true,cluster.backend=bucket,networkPolicy.enabled=true,backup.enabled=true";

  @TempDir Path dir;

  @ParameterizedTest
  @CsvSource({
    "az://c/p, AZURE_STORAGE_CONNECTION_STRING_FILE=/etc/minikafka/bucket/AZURE_STORAGE_CONNECTION_STRING",
    "gs://b/p, GOOGLE_APPLICATION_CREDENTIALS=/etc/minikafka/bucket/key.json"
  })
  void onlyTheBrokersGetTheSecret(String url, String variable) throws Exception {
    var live = Chart.offline(dir).render(CLUSTER + ",bucket.url=" + url);
    assertEquals(url, environment(live).get("MINIKAFKA_CLUSTER_PEERS"));
    assertEquals(List.of(variable), providerVariables(live));
    assertEquals(443, live.get("NetworkPolicy/minikafka-bucket").findPath("port").asInt());
    assertFalse(live.containsKey(METADATA_POLICY));
    live.forEach((name, resource) ->
        assertEquals(
            name.equals(BROKERS),
            resource.findValuesAsText("secretName").contains("minikafka-bucket"),
            name));
  }

  @Test
  void aksExchangesTheServiceAccountsToken() throws Exception {
    var live = renderExample("Workload identity on AKS", "");
    assertEquals(
        List.of(
            "AZURE_CLIENT_ID=CLIENT_ID",
            "AZURE_FEDERATED_TOKEN_FILE=/etc/minikafka/bucket/token",
            "AZURE_STORAGE_ACCOUNT=myaccount",
            "AZURE_TENANT_ID=TENANT_ID"),
        providerVariables(live));
    assertEquals("api://AzureADTokenExchange", live.get(BROKERS).findPath("audience").asText());
    assertTrue(live.get(BROKERS).findValuesAsText("mountPath").contains("/etc/minikafka/bucket"));
    assertFalse(live.containsKey(METADATA_POLICY));
  }

  @Test
  void gkeReachesItsMetadataServer() throws Exception {
    var live = renderExample("Workload identity on GKE", ",bucket.google.serviceAccount=a@b");
    assertEquals(List.of(), providerVariables(live));
    assertEquals(
        "a@b",
        live.get("ServiceAccount/minikafka").findPath("iam.gke.io/gcp-service-account").asText());
    assertEquals(
        List.of("169.254.169.254/32", "169.254.169.252/32"),
        live.get(METADATA_POLICY).findValuesAsText("cidr"));
  }

  @Test
  void anAzureNodesIdentityComesFromItsMetadataServer() throws Exception {
    var live =
        Chart.offline(dir)
            .render(
                CLUSTER + ",bucket.url=az://c/p,bucket.credentials=role,bucket.azure.account=abc");
    assertEquals(List.of("AZURE_STORAGE_ACCOUNT=abc"), providerVariables(live));
    assertEquals(List.of("169.254.169.254/32"), live.get(METADATA_POLICY).findValuesAsText("cidr"));
  }

  @Test
  void anS3RoleNeedsOnlyItsRegion() throws Exception {
    var live =
        Chart.offline(dir).render("bucket.url=s3://b/p,bucket.region=r,bucket.credentials=role");
    assertEquals(List.of("AWS_REGION=r"), providerVariables(live));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          gs://b/p,bucket.region=eu                     | only for s3://
          s3://b/p,bucket.credentials=workloadIdentity  | is for az:// and gs://
          az://c/p,bucket.azure.account=abc             | names the account itself
          az://c/p,bucket.credentials=workloadIdentity  | clientId and tenantId
          az://c/p,bucket.credentials=role              | needs bucket.azure.account
          gs://b/p,bucket.google.serviceAccount=a@b     | needs gs:// and
          """)
  void refusesValuesThatWouldBeIgnoredOrIncomplete(String values, String message) throws Exception {
    Chart.offline(dir).assertRefuses("bucket.url=" + values, message);
  }

  private Map<String, JsonNode> renderExample(String heading, String values) throws Exception {
    Path file = dir.resolve("values.yaml");
    Files.writeString(file, ManualPage.block("operate/kubernetes", heading, "yaml"));
    var live = Chart.offline(dir).render(CLUSTER + values, "--values=" + file);
    assertEquals("minikafka", live.get(BROKERS).findPath("serviceAccountName").asText());
    assertEquals(List.of(), live.get(BROKERS).findValuesAsText("secretName"));
    return live;
  }

  private static Map<String, String> environment(Map<String, JsonNode> live) {
    return Workload.of(live.get(BROKERS), live).environment();
  }

  private static List<String> providerVariables(Map<String, JsonNode> live) {
    return environment(live).entrySet().stream()
        .map(Object::toString)
        .filter(variable -> variable.matches("(AWS|AZURE|GOOGLE)_.*"))
        .toList();
  }
}
