package io.minikafka.console.view;

import static io.minikafka.security.acl.Operation.DESCRIBE;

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
import java.util.Locale;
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
    unchecked.forEach((reason, names) ->
        alerts.add(
            new Alert(Tone.NEUTRAL, "%s (%s).".formatted(reason, String.join(", ", names)))));
    return alerts;
  }

  private static Alert alert(Request request, HealthFinding finding) {
    // A queue's page has buttons for the commands that its findings name.
    String fix = finding.getCheck().equals(Check.QUEUES.id()) ? "" : finding.getFix();
    return new Alert(
        finding.getSeverity() == HealthSeverity.HEALTH_SEVERITY_BROKEN ? Tone.BAD : Tone.WARNING,
        (finding.getMessage() + " " + fix).strip(),
        link(request, finding));
  }

  /** Null if the visitor is on that page already. */
  static @Nullable Link link(Request request, HealthFinding finding) {
    Link link = cause(request, finding);
    return link.href().equals(request.url().path()) ? null : link;
  }

  private static Link cause(Request request, HealthFinding finding) {
    String name = finding.getResource();
    return switch (Check.withId(finding.getCheck()).orElseThrow()) {
      case BROKER, CLUSTER, RETENTION_HOLD, CERTIFICATES -> section("Broker");
      case AUTHENTICATION, TLS -> Link.to("Settings", Url.of("broker"));
      case LIMITS ->
          section(
              switch (finding.getPage().substring(finding.getPage().indexOf('#') + 1)) {
                case "connections", "parked-fetches" -> "Connections";
                case "groups" -> "Groups";
                case "transactional-ids", "open-transactions" -> "Transactions";
                case "partitions" -> "Topics";
                case "history-events" -> "Bucket";
                default -> "Broker";
              });
      case CLIENTS -> section("Connections");
      case ACLS -> section("ACLs");
      case AUDIT -> section("Audit");
      case BUCKET -> section("Bucket");
      case BACKUP -> section(finding.getPage().endsWith("backup.md") ? "Backup" : "Bucket");
      case DISK, RETENTION, FINISHED_JOBS ->
          name.isEmpty()
              ? Link.to("Largest topics", Url.of("topics").with("sort", "-size"))
              : Link.to("Topic", Urls.topic(name, ""));
      case CORRUPTION ->
          Link.to(TopicViews.mayRepair(request) ? "Repair" : "Details", Url.of("verify"));
      case PARTITIONS ->
          name.isEmpty() ? section("Topics") : Link.to("Partitions", Urls.topic(name, ""));
      case SCHEDULES -> name.isEmpty() ? section("Topics") : ScheduleViews.link(request, name);
      case DEAD_LETTERS, QUEUES ->
          name.isEmpty() ? section("Groups") : Link.to("Queue", Urls.group(name, "jobs"));
      case LAG -> name.isEmpty() ? section("Groups") : Link.to("Lag", Urls.group(name, "lag"));
      case TRANSACTIONS ->
          name.isEmpty()
              ? section("Transactions")
              : Link.to("Transaction", Urls.transaction(name, "detail"));
    };
  }

  private static Link section(String label) {
    return Link.to(label, Url.of(label.toLowerCase(Locale.ROOT)));
  }
}
