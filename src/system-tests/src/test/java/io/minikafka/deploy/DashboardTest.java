package io.minikafka.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.minikafka.suite.Extended;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Evaluates the dashboard's queries for a cluster in which b leads at first, and a after 10
 * minutes.
 */
@Extended
class DashboardTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Pattern ENGINE_METRIC = Pattern.compile("minikafka_(?!cluster_)\\w+");

  private final Set<Object> series = new LinkedHashSet<>();
  private final List<Object> checks = new ArrayList<>();

  @Test
  void thePanelsFollowTheLeaderOfTheSelectedBroker(@TempDir Path dir) throws Exception {
    JsonNode dashboard =
        JSON.readTree(Path.of("deploy/k8s/monitoring/minikafka-dashboard.json").toFile());
    String role = "role='leader',cluster_id='minikafka',namespace=";
    add("minikafka_cluster_role", "a", role + "'x'", "0x10 1x10");
    add("minikafka_cluster_role", "b", role + "'x'", "1x10 0x10");
    add("minikafka_cluster_role", "other", role + "'y'", "1x21");
    add("up", "a", "", "1x21");
    add("up", "single", "", "1x21");
    for (String query : dashboard.findValuesAsText("expr")) {
      List<String> metrics =
          ENGINE_METRIC.matcher(query).results().map(MatchResult::group).toList();
      for (String metric : metrics) {
        add(metric, "b", "le='+Inf'", "1+1x10 stale");
        add(metric, "a", "le='+Inf'", "_x11 1+1x10");
        add(metric, "single", "le='+Inf'", "1+1x21");
      }
      if (!metrics.isEmpty()) {
        expectSeries(1, query, "a", "a|b");
        expectSeries(1, query, "single", "single");
      }
    }
    for (JsonNode variable : dashboard.at("/templating/list")) {
      if (variable.get("name").asText().equals("brokers")) {
        String query = variable.get("query").asText().replace("query_result", "");
        expectSeries(2, query, "a", "");
        expectSeries(1, query, "single", "");
      }
    }
    JSON.writeValue(
        dir.resolve("cases.yaml").toFile(),
        Map.of(
            "tests",
            List.of(Map.of("interval", "1m", "input_series", series, "promql_expr_test", checks))));
    Tools.run(dir, "promtool", "test", "rules", "cases.yaml");
  }

  private void add(String metric, String instance, String labels, String values) {
    series.add(
        Map.of(
            "series",
            "%s{job='minikafka',instance='%s',%s}".formatted(metric, instance, labels),
            "values",
            values));
  }

  private void expectSeries(int count, String query, String instance, String brokers) {
    String expanded =
        query
            .replace("$instance", instance)
            .replace("$brokers", brokers)
            .replace("$__rate_interval", "5m")
            .replace("$__range", "3h");
    for (String time : List.of("9m", "13m")) {
      checks.add(
          Map.of(
              "expr",
              "count(" + expanded + ")",
              "eval_time",
              time,
              "exp_samples",
              List.of(Map.of("labels", "{}", "value", count))));
    }
  }
}
