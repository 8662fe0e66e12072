package io.minikafka.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.minikafka.suite.Extended;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The chart opens a broker, or drops its bucket, only if the values say so. */
@Extended
class ChartAccessTest {
  private static final String SECURITY = "MINIKAFKA_SECURITY_ENABLED";
  private static final Map<String, String> VALUES =
      Map.of(
          "balancer", "external.type=LoadBalancer",
          "nodePort", "external.type=NodePort,external.port=30094",
          "clusterIp", "external.type=ClusterIP",
          "auth", "auth.enabled=true",
          "tls", "tls.enabled=true,tls.existingSecret=mine",
          "ranges", "external.loadBalancerSourceRanges={203.0.113.0/24}",
          "http", "external.http=true");

  @TempDir Path dir;

  @Test
  void anInstallAndAnUpgradeMustStateAuthEnabled() throws Exception {
    Chart.offline(dir).withoutBaseValues().assertRefuses("", "auth.enabled is required");
    Chart.seeing(Chart.seeing(Map.of(), dir).render("auth.enabled=true"), dir)
        .withoutBaseValues()
        .assertRefuses("image.tag=v2", "auth.enabled is required", "--is-upgrade");
  }

  @ParameterizedTest
  @ValueSource(strings = {"true", "false"})
  void theBrokerGetsTheStatedValue(String enabled) throws Exception {
    var live = Chart.offline(dir).withoutBaseValues().render("auth.enabled=" + enabled);
    assertEquals(enabled, settings(live).get(SECURITY));
  }

  @ParameterizedTest
  @CsvSource({"operate/helm,Install", "operate/bucket-cluster,With Helm"})
  void theManualsFirstValuesRequireALogin(String page, String heading) throws Exception {
    Path values =
        Files.writeString(dir.resolve("values.yaml"), ManualPage.block(page, heading, "yaml"));
    var live = Chart.offline(dir).withoutBaseValues().render("", "--values=" + values);
    assertEquals("true", settings(live).get(SECURITY));
  }

  @ParameterizedTest
  @CsvSource({
    "balancer,LoadBalancer needs auth.enabled=true",
    "balancer tls,LoadBalancer needs auth.enabled=true",
    "balancer ranges,LoadBalancer needs auth.enabled=true",
    "balancer auth,'needs tls.enabled=true, or external.loadBalancerSourceRanges'",
    "balancer auth tls http,external.http needs external.loadBalancerSourceRanges",
    "nodePort,NodePort needs auth.enabled=true",
    "nodePort tls ranges,NodePort needs auth.enabled=true"
  })
  void refusesAnUnprotectedOutsideService(String choices, String message) throws Exception {
    Chart.offline(dir).assertRefuses(external(choices), message);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "balancer auth tls",
        "balancer auth ranges",
        "balancer auth ranges http",
        "nodePort auth",
        "clusterIp http"
      })
  void rendersAProtectedOutsideService(String choices) throws Exception {
    assertTrue(
        Chart.offline(dir).render(external(choices)).containsKey("Service/minikafka-external"));
  }

  @Test
  void onlyAReleaseThatHasRecordedNoBucketCanDropOne() throws Exception {
    var withoutBucket = Chart.seeing(Map.of(), dir).render("");
    assertEquals("", settings(withoutBucket).get("MINIKAFKA_BUCKET_URL"));
    assertEquals("", settings(Chart.offline(dir).render("")).get("MINIKAFKA_BUCKET_URL"));

    String none = "settings.MINIKAFKA_BUCKET_URL=none";
    assertEquals("none", settings(Chart.offline(dir).render(none)).get("MINIKAFKA_BUCKET_URL"));
    Chart.offline(dir).assertRefuses(none + ",bucket.url=s3://b/p,bucket.region=r", "bucket.url");

    var withBucket = Chart.seeing(Map.of(), dir).render("bucket.url=s3://b/p,bucket.region=r");
    Chart.seeing(withBucket, dir).assertRefuses("", "changing the bucket", "--is-upgrade");
    Chart.seeing(withBucket, dir).assertRefuses(none, "changing the bucket", "--is-upgrade");
  }

  private static String external(String choices) {
    var values = new StringBuilder("external.enabled=true,external.host=events.example.com");
    for (String choice : choices.split(" ", -1)) {
      values.append(',').append(VALUES.get(choice));
    }
    return values.toString();
  }

  private static Map<String, String> settings(Map<String, JsonNode> live) {
    return Workload.of(live.get("StatefulSet/minikafka"), live).environment();
  }
}
