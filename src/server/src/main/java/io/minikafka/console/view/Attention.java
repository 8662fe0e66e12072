package io.minikafka.console.view;

import static io.minikafka.security.Operation.DESCRIBE;

import io.minikafka.admin.v1.BrokerServiceDescribeHealthRequest;
import io.minikafka.admin.v1.BrokerServiceGrpc;
import io.minikafka.admin.v1.HealthFinding;
import io.minikafka.admin.v1.HealthSeverity;
import io.minikafka.broker.health.Check;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Alert;
import io.minikafka.console.ui.Link;
import io.minikafka.console.ui.Tone;
import io.minikafka.console.ui.Url;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Shows the findings of {@code minikafka doctor}, with links to the pages that deal with them. */
final class Attention {
  private Attention() {}

  /** The findings of these checks, or else of all; the worst first. */
  static List<Alert> alerts(Request request, Check... checks) {
    var health = BrokerServiceDescribeHealthRequest.newBuilder();
    Stream.of(checks).map(Check::id).forEach(health::addChecks);
    List<Alert> alerts = new ArrayList<>();
    Map<String, List<String>> unchecked = new TreeMap<>();
    for (HealthFinding one :
        BrokerServiceGrpc.newBlockingStub(request.admin())
            .describeHealth(health.build())
            .getFindingsList()) {
      if (one.getSeverity() != HealthSeverity.HEALTH_SEVERITY_UNCHECKED) {
        alerts.add(alert(request, one));
      } else if (request.access().allowsCluster(DESCRIBE)) {
        unchecked.computeIfAbsent(one.getMessage(), _ -> new ArrayList<>()).add(one.getCheck());
      }
    }
    unchecked.forEach(
        (reason, names) ->
            alerts.add(
                new Alert(Tone.NEUTRAL, "%s (%s).".formatted(reason, String.join(", ", names)))));
    return alerts;
  }

  private static Alert alert(Request request, HealthFinding finding) {
    return new Alert(
        finding.getSeverity() == HealthSeverity.HEALTH_SEVERITY_BROKEN ? Tone.BAD : Tone.WARNING,
        (finding.getMessage() + " " + finding.getFix()).strip(),
        link(request, finding));
  }

  private static @Nullable Link link(Request request, HealthFinding finding) {
    String name = finding.getResource();
    return switch (Check.withId(finding.getCheck()).orElseThrow()) {
      case CLUSTER -> Link.to("Broker", Url.of("broker"));
      case BUCKET -> Link.to("Bucket", Url.of("bucket"));
      case DISK, RETENTION -> Link.to("Largest topics", Url.of("topics").with("sort", "-size"));
      case CORRUPTION ->
          Link.to(VerifyViews.mayRepair(request) ? "Repair" : "Details", Url.of("verify"));
      case PARTITIONS -> name.isEmpty() ? null : Link.to("Partitions", Urls.topic(name, ""));
      case LAG -> name.isEmpty() ? null : Link.to("Lag", Urls.group(name, "lag"));
      case TRANSACTIONS ->
          name.isEmpty() ? null : Link.to("Transaction", Urls.transaction(name, "detail"));
      default -> null;
    };
  }
}
