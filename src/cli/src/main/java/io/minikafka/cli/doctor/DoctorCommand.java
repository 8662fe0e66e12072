package io.minikafka.cli.doctor;

import static io.minikafka.admin.v1.HealthSeverity.HEALTH_SEVERITY_BROKEN;
import static io.minikafka.admin.v1.HealthSeverity.HEALTH_SEVERITY_UNCHECKED;

import io.grpc.Status;
import io.minikafka.admin.v1.BrokerServiceDescribeHealthRequest;
import io.minikafka.admin.v1.ClusterServiceDescribeRequest;
import io.minikafka.admin.v1.HealthFinding;
import io.minikafka.cli.broker.ConnectionListing;
import io.minikafka.cli.command.AdminCommand;
import io.minikafka.cli.command.CallFailedException;
import io.minikafka.cli.command.Failures;
import io.minikafka.limit.SharedLimit;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** A broker that cannot be asked is a finding, and also the usual error on standard error. */
@Command(
    name = "doctor",
    description = "Report what is broken or risky, and how to fix it.",
    footer = {
      "",
      "It changes nothing, and exits with 1 if something is broken. Run it where your clients run,"
          + " because it also connects to the advertised addresses.",
      "",
      "Examples:",
      "  minikafka doctor",
      "  minikafka doctor --strict --output json"
    })
public final class DoctorCommand extends AdminCommand {
  private static final String CONNECTION = "connection";
  private static final String NO_LEADER = "recover/cluster.md#no-leader";

  @Option(
      names = "--strict",
      description = "Also exit with 1 for a risk, or a check that could not run.")
  boolean strict;

  @Override
  public Integer call() throws IOException {
    try {
      Report report = check();
      print(report);
      return report.fails(strict) ? 1 : 0;
    } catch (CallFailedException e) {
      print(unavailable(e));
      throw e;
    }
  }

  private void print(Report report) {
    if (output.isJson()) {
      report.json().print();
    } else {
      report.print(out());
    }
  }

  private Report check() throws IOException {
    var request = BrokerServiceDescribeHealthRequest.newBuilder().setProbe(true).build();
    var health = admin.broker(stub -> stub.describeHealth(request));
    boolean atConnectionLimit =
        health.getFindingsList().stream()
            .anyMatch(one -> one.getPage().endsWith(SharedLimit.CONNECTIONS.page()));
    List<HealthFinding> addresses =
        new AddressCheck(admin.tls.get(), this::hasClient, atConnectionLimit)
            .check(health.getListenersList());
    List<String> passed = new ArrayList<>(health.getPassedChecksList());
    passed.addFirst(CONNECTION);
    if (addresses.isEmpty()) {
      passed.add(AddressCheck.ID);
    }
    return new Report(
        Stream.concat(health.getFindingsList().stream(), addresses.stream()).toList(), passed);
  }

  /** Synchronized, because the probes run in parallel and share the connection to the broker. */
  private synchronized boolean hasClient(String name) throws IOException {
    return ConnectionListing.all(admin).stream().anyMatch(one -> one.getClientName().equals(name));
  }

  private Report unavailable(CallFailedException failure) {
    List<HealthFinding> found = new ArrayList<>(List.of(cause(failure)));
    if (failure.reason().equals("NOT_LEADER")) {
      clusterProblems()
          .forEach(text -> found.add(broken("cluster", "Cluster: " + text, "", NO_LEADER)));
    }
    found.add(
        Report.finding(
            HEALTH_SEVERITY_UNCHECKED,
            "all",
            "No other check could run.",
            "",
            Report.UNCHECKED_PAGE));
    return new Report(found, List.of());
  }

  private HealthFinding cause(CallFailedException failure) {
    String message = Failures.words(failure);
    if (failure.code() == Status.Code.UNIMPLEMENTED) {
      return broken(
          CONNECTION,
          admin.address + " is not a minikafka broker.",
          "Check --admin.",
          "recover/troubleshooting.md");
    }
    if (failure.code() == Status.Code.UNAUTHENTICATED || message.endsWith(Failures.TLS_HINT)) {
      return broken(
          CONNECTION, message, "", "recover/troubleshooting.md#tls-or-authentication-fails");
    }
    String readLog = "Read the end of the broker's log.";
    return switch (failure.reason()) {
      case "NOT_LEADER" -> broken("cluster", message, "", NO_LEADER);
      case "STARTING" ->
          broken(
              "broker",
              message,
              "Wait until it is ready.",
              "recover/alerts.md#minikafkarecoveryslow");
      case "SHUTTING_DOWN", "STORAGE_FAILED" ->
          broken("broker", message, readLog, "recover/troubleshooting.md#the-broker-exits");
      case "TIMED_OUT" ->
          broken(
              CONNECTION,
              admin.address + " does not respond.",
              readLog,
              "recover/alerts.md#minikafkadown");
      default ->
          broken(
              CONNECTION,
              message,
              "Check --admin. If the broker is not running, read the end of its log.",
              "recover/troubleshooting.md#the-broker-does-not-start");
    };
  }

  private List<String> clusterProblems() {
    try {
      return admin
          .cluster(stub -> stub.describe(ClusterServiceDescribeRequest.getDefaultInstance()))
          .getProblemsList();
    } catch (IOException e) {
      // With security only a leader responds, and the first refusal has the standby's reason.
      return List.of();
    }
  }

  private static HealthFinding broken(String check, String message, String fix, String page) {
    return Report.finding(HEALTH_SEVERITY_BROKEN, check, message, fix, page);
  }
}
