package io.minikafka.cli.doctor;

import static io.minikafka.admin.v1.HealthSeverity.HEALTH_SEVERITY_BROKEN;
import static io.minikafka.admin.v1.HealthSeverity.HEALTH_SEVERITY_RISKY;
import static io.minikafka.admin.v1.HealthSeverity.HEALTH_SEVERITY_UNCHECKED;

import io.minikafka.Counted;
import io.minikafka.admin.v1.HealthFinding;
import io.minikafka.admin.v1.HealthSeverity;
import io.minikafka.cli.output.JsonObject;
import java.io.PrintWriter;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The findings of one run, the worst first, as text and as JSON. */
record Report(List<HealthFinding> findings, List<String> passed) {
  static final String UNCHECKED_PAGE = "operate/doctor.md#checks-that-could-not-run";

  Report {
    findings = findings.stream().sorted(Comparator.comparing(HealthFinding::getSeverity)).toList();
  }

  static HealthFinding finding(
      HealthSeverity severity, String check, String message, String fix, String page) {
    return HealthFinding.newBuilder()
        .setSeverity(severity)
        .setCheck(check)
        .setMessage(message)
        .setFix(fix)
        .setPage("docs/" + page)
        .build();
  }

  boolean fails(boolean strict) {
    return strict ? !findings.isEmpty() : count(HEALTH_SEVERITY_BROKEN) > 0;
  }

  private long count(HealthSeverity severity) {
    return findings.stream().filter(one -> one.getSeverity() == severity).count();
  }

  void print(PrintWriter out) {
    for (int i = 0; i < findings.size(); i++) {
      HealthFinding one = findings.get(i);
      out.println("%-9s  [%s] %s".formatted(severity(one), one.getCheck(), one.getMessage()));
      if (i + 1 < findings.size() && advice(one).equals(advice(findings.get(i + 1)))) {
        continue;
      }
      advice(one).forEach(line -> out.println("           " + line));
      out.println();
    }
    String found =
        findings.isEmpty()
            ? "Nothing is broken or risky"
            : "%d broken, %d risky, %d unchecked"
                .formatted(
                    count(HEALTH_SEVERITY_BROKEN),
                    count(HEALTH_SEVERITY_RISKY),
                    count(HEALTH_SEVERITY_UNCHECKED));
    out.println("%s; %s passed.".formatted(found, Counted.of(passed.size(), "check")));
  }

  private static List<String> advice(HealthFinding one) {
    return Stream.of(one.getFix(), "See " + one.getPage()).filter(line -> !line.isEmpty()).toList();
  }

  JsonObject json() {
    return new JsonObject().put("findings", findings, Report::json).put("passedChecks", passed);
  }

  private static JsonObject json(HealthFinding one) {
    return new JsonObject()
        .put("severity", severity(one).toLowerCase(Locale.ROOT))
        .put("check", one.getCheck())
        .put("resource", one.getResource())
        .put("message", one.getMessage())
        .put("fix", one.getFix())
        .put("page", one.getPage());
  }

  private static String severity(HealthFinding one) {
    return one.getSeverity().name().replace("HEALTH_SEVERITY_", "");
  }
}
