package io.minikafka.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.minikafka.suite.Extended;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The chart and the Kustomize files agree in every field, apart from the listed differences. */
@Extended
class ChartAgreementTest {
  private static final String PRODUCTION =
      "tls.enabled=true,tls.existingSecret=minikafka-tls,auth.enabled=true,networkPolicy.enabled=true,"
          + "monitoring.enabled=true,resources.requests.cpu=500m,settings.QUARKUS_LOG_CONSOLE_JSON_ENABLED=true,"
          + "bucket.url=s3://b/p,bucket.region=r,";

  private static final List<String> ALWAYS_DIFFERENT =
      List.of(
          // The chart marks what belongs to a release, and records where its data is.
          "app.kubernetes.io/instance=",
          "^\\S+ metadata (namespace|annotations)",
          "^(?!Service/)\\S+ metadata labels app.kubernetes.io/name=",
          "^ConfigMap/minikafka-data-",
          // These settings are compared as each container's variables.
          "^ConfigMap/minikafka-settings-",
          // Users of Kustomize add these themselves.
          " env MINIKAFKA_AUDIT_ENABLED ",
          " env (MINIKAFKA_BUCKET_URL|AWS_REGION|AWS_ROLE_ARN|MINIKAFKA_CLUSTER_SETTINGS_VERSION) ");

  /** The production overlay has this monitor even without storage nodes. */
  private static final String UNUSED_MONITOR = "^ServiceMonitor/minikafka-storage ";

  @TempDir Path dir;

  @Test
  void aPlainBroker() throws Exception {
    assertAgree(
        "resources.requests.memory=512Mi",
        "base",
        List.of(),
        // Kustomize cannot require a value. Unset, this keeps a forgotten overlay from opening
        // data.
        " env MINIKAFKA_SECURITY_ENABLED ");
  }

  @Test
  void aSecuredClusterWithABucketAndBackups() throws Exception {
    assertAgree(
        PRODUCTION + "cluster.enabled=true,resources.limits.memory=512Mi,backup.enabled=true",
        "overlays/production",
        List.of("cluster", "bucket", "backup"),
        "^Job/minikafka-bind-backups-",
        // The component cannot know the overlay, so its Job gets all settings and an optional
        // password.
        "^CronJob.* env (?!KEEP|MINIKAFKA_(ADMIN|CA_FILE|TLS_CERT_FILE|TLS_SERVER_NAME|USER|PASSWORD_FILE) )",
        "^CronJob.* admin secret optional=");
  }

  @Test
  void aSecuredClusterOnABucket() throws Exception {
    assertAgree(
        PRODUCTION + "cluster.enabled=true,cluster.backend=bucket,resources.limits.memory=512Mi",
        "overlays/production",
        List.of("bucket", "bucket-cluster"),
        UNUSED_MONITOR,
        // The component takes the URL from a variable, and cannot tell the first start.
        " env (MINIKAFKA_CLUSTER_PEERS|MINIKAFKA_BUCKET_RESTORE|BOOTSTRAP_RESTORE) ");
  }

  @Test
  void aBrokerWithWebIdentityAndWithoutAVolume() throws Exception {
    assertAgree(
        PRODUCTION + "bucket.credentials=webIdentity,bucket.roleArn=a,persistence.enabled=false",
        "overlays/production",
        List.of("bucket", "bucket-web-identity", "no-volume"),
        UNUSED_MONITOR,
        " env (MINIKAFKA_BUCKET_RESTORE|BOOTSTRAP_RESTORE) ");
  }

  @Test
  void aBrokerWithARoleAndAnAssignedUser() throws Exception {
    assertAgree(
        PRODUCTION + "bucket.credentials=role,arbitraryUid=true",
        "overlays/production",
        List.of("bucket", "bucket-role", "arbitrary-uid"),
        UNUSED_MONITOR,
        // The component leaves the unused Secret mounted.
        " (volumes|volumeMounts) bucket ");
  }

  private void assertAgree(
      String values, String overlay, List<String> components, String... different)
      throws Exception {
    Set<String> chart = fields(Chart.seeing(Map.of(), dir).render(values, "--no-hooks"));
    Set<String> kustomize = fields(Chart.parse(Kustomize.combine(dir, overlay, components)));
    List<Pattern> expected =
        Stream.concat(ALWAYS_DIFFERENT.stream(), Stream.of(different))
            .map(Pattern::compile)
            .toList();
    assertEquals(
        List.of(),
        Stream.concat(chart.stream(), kustomize.stream())
            .filter(field -> chart.contains(field) != kustomize.contains(field))
            .filter(field -> expected.stream().noneMatch(pattern -> pattern.matcher(field).find()))
            .map(field ->
                (chart.contains(field) ? "\nonly the chart: " : "\nonly Kustomize: ") + field)
            .toList());
  }

  /** One line for each field, such as {@code Service/minikafka spec ports data port=9092}. */
  private static Set<String> fields(Map<String, JsonNode> resources) {
    Set<String> fields = new TreeSet<>();
    resources.forEach((name, resource) -> {
      resource
          .findParents("envFrom")
          .forEach(container -> inlineSettings((ObjectNode) container, resources));
      flatten(name, resource, fields);
    });
    return fields;
  }

  private static void inlineSettings(ObjectNode container, Map<String, JsonNode> resources) {
    String name = container.remove("envFrom").at("/0/configMapRef/name").asText();
    for (var setting : resources.get("ConfigMap/" + name).path("data").properties()) {
      // An empty value counts as unset.
      if (!setting.getValue().asText().isEmpty()) {
        container
            .withArrayProperty("env")
            .addObject()
            .put("name", setting.getKey())
            .set("value", setting.getValue());
      }
    }
  }

  private static void flatten(String path, JsonNode node, Set<String> fields) {
    if (node.isEmpty()) {
      fields.add(path + "=" + node);
    } else if (node.isArray()) {
      for (int i = 0; i < node.size(); i++) {
        flatten(
            path + " " + node.get(i).path("name").asText(String.valueOf(i)), node.get(i), fields);
      }
    } else {
      node.properties()
          .forEach(field -> flatten(path + " " + field.getKey(), field.getValue(), fields));
    }
  }
}
