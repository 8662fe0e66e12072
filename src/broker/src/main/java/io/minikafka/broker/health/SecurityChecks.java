package io.minikafka.broker.health;

import io.minikafka.Counted;
import io.minikafka.broker.HealthSources;
import io.minikafka.result.Result;
import io.minikafka.security.AclMode;
import io.minikafka.security.RuleWarning;
import io.minikafka.security.RuleWarnings;
import io.minikafka.security.Security;
import io.minikafka.security.acl.Acl;
import io.minikafka.security.acl.Authorizer;
import io.minikafka.text.Amounts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Checks who can reach the data. The findings reveal settings. May block. */
record SecurityChecks(Security security, HealthSources sources) {
  /** As in the alert in deploy/k8s. */
  private static final Duration MAX_STALE_KEYS = Duration.ofMinutes(10);

  List<Finding> authentication() {
    if (!security.enabled()) {
      return List.of(
          Check.AUTHENTICATION.risky(
              "Authentication is disabled: anyone who can connect can read and delete all data."
                  + security.unenforcedWarning().map(text -> " " + text + ".").orElse(""),
              "Set minikafka.security.enabled=true and minikafka.security.admin-password-file."));
    }
    List<Finding> found = new ArrayList<>();
    sources
        .openAccess()
        .ifPresent(text ->
            found.add(
                Check.AUTHENTICATION.risky(
                    text + ".", "Give it the protocol SASL_SSL in minikafka.listener-protocols.")));
    sources
        .credentialFileError()
        .ifPresent(error ->
            found.add(
                Check.AUTHENTICATION.risky(
                    "The next start will fail: " + error + ".", "Restore or correct that file.")));
    Duration stale = sources.readings().staleOAuthKeys();
    if (stale.compareTo(MAX_STALE_KEYS) > 0) {
      found.add(
          Check.AUTHENTICATION
              .broken(
                  "The download of the OAuth keys has failed for %s, so tokens with a new key are refused."
                      .formatted(Amounts.duration(stale)),
                  "")
              .see("recover/alerts.md#minikafkaoauthkeysstale"));
    }
    return List.copyOf(found);
  }

  List<Finding> acls() {
    String strict =
        "Create ACLs with 'minikafka acl create', and set minikafka.security.acl-mode=strict.";
    if (!(security.authorizer() instanceof Result.Done<Authorizer>(var authorizer))) {
      return List.of(Check.ACLS.risky("ACLs are off, so every user has full access.", strict));
    }
    List<Acl> acls = authorizer.list();
    List<Finding> found = new ArrayList<>();
    if (sources.aclMode() == AclMode.PERMISSIVE) {
      found.add(
          Check.ACLS.risky("Every user has full access to each resource without an ACL.", strict));
    } else if (acls.isEmpty()) {
      found.add(
          Check.ACLS.risky(
              "There are no ACLs, so applications can work only as superusers.",
              "Run 'minikafka user create' and 'minikafka acl create' for each application."));
    }
    var ruleWarnings = new RuleWarnings(security);
    long ineffective =
        acls.stream()
            .filter(acl ->
                acl.deny() && ruleWarnings.in(acl).filter(RuleWarning::isCertain).isPresent())
            .count();
    if (ineffective > 0) {
      found.add(
          Check.ACLS.risky(
              Counted.of(ineffective, "deny ACL") + " can never match.",
              "Run 'minikafka acl list' for the reasons."));
    }
    return List.copyOf(found);
  }

  List<Finding> audit() {
    return security.audit().writeError().stream()
        .map(error ->
            Check.AUDIT
                .broken(
                    "Audit events cannot be written (%s).".formatted(error),
                    "The broker's log has the cause.")
                .see("operate/audit.md#when-events-cannot-be-written"))
        .toList();
  }

  List<Finding> tls() {
    List<Finding> found = new ArrayList<>();
    for (String listener : sources.plaintextListeners()) {
      found.add(
          Check.TLS.risky(
              "The listener %s does not encrypt its connections.".formatted(listener),
              "Set minikafka.tls.cert-file and minikafka.tls.key-file, and use SSL or SASL_SSL."));
    }
    if (sources.hasPlaintextStorage()) {
      found.add(
          Check.TLS
              .risky(
                  "The storage nodes do not use TLS: anyone who can connect to them can read and delete all data.",
                  "Give the storage nodes and the brokers a cluster certificate.")
              .see("operate/cluster.md"));
    }
    return found;
  }
}
