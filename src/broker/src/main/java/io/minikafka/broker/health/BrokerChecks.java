package io.minikafka.broker.health;

import static io.minikafka.security.acl.Operation.DESCRIBE_CONFIGS;

import io.minikafka.broker.BrokerDescription;
import io.minikafka.broker.HealthSources;
import io.minikafka.coordinator.Status;
import io.minikafka.directory.HeldDeletions;
import io.minikafka.security.acl.Access;
import io.minikafka.text.Amounts;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks the broker's own description. The thresholds match the alerts in deploy/k8s. */
final class BrokerChecks {
  private static final Duration CERTIFICATE_NOTICE = Duration.ofDays(14);

  private BrokerChecks() {}

  static List<Finding> serving(BrokerDescription broker, Optional<String> fenced) {
    List<Finding> found = new ArrayList<>();
    fenced.ifPresent(reason ->
        found.add(
            Check.BROKER
                .broken("The broker refuses clients: " + reason, "")
                .see("recover/bucket.md#ownership")));
    String reason =
        switch (broker.groups()) {
          case Status.Serving _ -> "";
          case Status.Loading _ -> "the offsets log is loading";
          case Status.Stopped _ -> "the coordinator has stopped";
          case Status.Unavailable(String why) -> why;
        };
    if (!reason.isEmpty()) {
      found.add(Check.BROKER.broken("Groups are unavailable: " + reason, ""));
    }
    return found;
  }

  static List<Finding> retentionHold(Optional<HeldDeletions> hold, Access access) {
    if (hold.isEmpty() || !hold.get().deletesAnything()) {
      return List.of();
    }
    HeldDeletions held = hold.get().naming(access::seesTopic);
    // The reasons quote settings.
    String text =
        access.allowsCluster(DESCRIBE_CONFIGS)
            ? held.summary()
            : held.amount() + " will be deleted";
    return List.of(
        Check.RETENTION_HOLD.brokenIf(
            !held.routine(),
            "Retention is on hold: " + text + ".",
            (held.routine()
                    ? "If the clock is right, nothing needs to be done."
                    : "Correct the cause.")
                + " To delete now, run 'minikafka broker resume-retention'."));
  }

  static List<Finding> certificates(
      BrokerDescription broker, HealthSources sources, Access access) {
    return Stream.of(
            expiry("The TLS certificate", broker.certificateExpiry(), sources.now(), true),
            // It is unknown whether any client still depends on that CA.
            expiry("A client CA", sources.readings().clientCaExpiry(), sources.now(), false),
            sources.tlsFileError().stream()
                .map(error ->
                    Check.CERTIFICATES.risky(
                        "The TLS files cannot be used%s."
                            .formatted(access.allowsCluster(DESCRIBE_CONFIGS) ? ": " + error : ""),
                        "Correct them before the next restart. Until then, the broker keeps its current certificate.")))
        .flatMap(found -> found)
        .toList();
  }

  private static Stream<Finding> expiry(
      String name, Optional<Instant> expiry, Instant now, boolean inUse) {
    return expiry.stream()
        .map(time -> Duration.between(now, time))
        .filter(left -> left.compareTo(CERTIFICATE_NOTICE) < 0)
        .map(left ->
            Check.CERTIFICATES.brokenIf(
                inUse && left.isNegative(),
                name
                    + (left.isNegative()
                        ? " has expired."
                        : " expires in " + Amounts.duration(left) + "."),
                "Replace its files; the broker reloads them."));
  }
}
