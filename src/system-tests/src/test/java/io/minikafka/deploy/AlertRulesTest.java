package io.minikafka.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.suite.Extended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Extended
class AlertRulesTest {
  private static final Path RULES = Path.of("deploy/k8s/monitoring/rules.yaml");
  private static final Path CASES = Path.of("src/test-data/deploy/rules-test.yaml");
  private static final String QUERIED_ALERT = "ALERTS\\{alertname=\"(\\w+)";

  @Test
  void eachAlertFiresOnlyForTheBrokenBroker(@TempDir Path dir) throws Exception {
    String all = Files.readString(RULES).split("\nspec:\n", 2)[1];
    List<String> command = new ArrayList<>(List.of("promtool", "test", "rules"));
    String[] cases = Files.readString(CASES).split("(?m)^(?=  - )", -1);
    for (int i = 1; i < cases.length; i++) {
      // Evaluating every rule for every case takes quadratic time.
      Matcher alert = Pattern.compile(QUERIED_ALERT).matcher(cases[i]);
      String rules = alert.find() ? withOnly(alert.group(1), all) : all;
      Files.writeString(dir.resolve(i + ".rules"), rules);
      Files.writeString(
          dir.resolve(i + ".yaml"), cases[0].replace("rules.yaml", i + ".rules") + cases[i]);
      command.add(i + ".yaml");
    }
    Tools.run(dir, command.toArray(String[]::new));
  }

  private static String withOnly(String alert, String rules) {
    return rules.replaceAll("(?m)^ {8}- alert: (?!" + alert + "$).*\n( {10}.*\n)*", "");
  }

  @Test
  void eachAlertHasATestCaseAndARunbookEntry() throws IOException {
    List<String> alerts = matches(RULES, "alert: (\\w+)");
    assertEquals(alerts, matches(CASES, QUERIED_ALERT));
    List<String> critical = matches(RULES, "(?s)alert: (\\w+)(?>.*?severity: )critical");
    assertEquals(
        Stream.concat(critical.stream(), alerts.stream()).distinct().toList(),
        matches(Path.of("docs/recover/alerts.md"), "## (Minikafka\\w+)"),
        "the page has the order of the rules, with the critical ones first");
    assertEquals(
        alerts.stream().map(name -> name.toLowerCase(Locale.ROOT)).toList(),
        matches(RULES, "docs/recover/alerts.md#(\\w+)"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"rules.yaml", "minikafka-dashboard.json"})
  void queriesUseOnlyDocumentedMetrics(String file) throws IOException {
    List<String> documented =
        matches(Path.of("docs/reference/metrics.md"), "\\| `(minikafka_\\w+)`");
    for (String metric : matches(RULES.resolveSibling(file), "(minikafka_\\w+)")) {
      assertTrue(
          documented.contains(metric.replaceFirst("_seconds_(bucket|count|sum)$", "_seconds")),
          metric);
    }
  }

  private static List<String> matches(Path file, String regex) throws IOException {
    List<String> found =
        Pattern.compile(regex)
            .matcher(Files.readString(file))
            .results()
            .map(match -> match.group(1))
            .toList();
    assertFalse(found.isEmpty(), regex);
    return found;
  }
}
