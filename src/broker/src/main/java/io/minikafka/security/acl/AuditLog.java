package io.minikafka.security.acl;

import io.minikafka.Timers;
import io.minikafka.audit.Audit;
import io.minikafka.audit.AuditAction;
import io.minikafka.caller.Caller;
import io.minikafka.result.BrokerError;
import io.minikafka.text.Printable;
import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Logs every ACL change, and denials at a limited rate. Any thread. */
final class AuditLog {
  private static final System.Logger LOG = System.getLogger(AuditLog.class.getName());
  private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** The limit is per principal, so that one noisy client cannot hide the denials of another. */
  private static final int LINES_PER_PRINCIPAL = 5;

  private static final int MAX_PRINCIPALS = 50;

  private final Timers timers;
  private final Audit trail;

  // The current window. Guarded by this.
  private final Map<String, Set<String>> logged = new HashMap<>();
  private long suppressed;

  AuditLog(Timers timers, Audit trail) {
    this.trail = trail;
    this.timers = timers;
  }

  Audit trail() {
    return trail;
  }

  void changed(Caller caller, boolean created, Acl acl, Audit.Change change) {
    String verb = created ? "created" : "deleted";
    change.applied(event -> {
      var values = Map.of("acl", acl);
      event
          .resource(acl.principal())
          .topic(acl.type() == ResourceType.TOPIC && !acl.prefixed() ? acl.name() : "")
          .difference(created ? Map.of() : values, created ? values : Map.of());
    });
    LOG.log(
        Level.INFO,
        Printable.of(
            "ACL %s by '%s' at %s: %s".formatted(verb, caller.principal(), caller.host(), acl)));
  }

  void denied(Caller caller, String action, String topic) {
    trail.count(caller, AuditAction.AUTH_DENIAL, action, topic, BrokerError.FORBIDDEN);
    if (admit(caller.principal(), action)) {
      LOG.log(
          Level.WARNING,
          Printable.of(
              "Denied '%s' at %s: %s".formatted(caller.principal(), caller.host(), action)));
    }
  }

  private synchronized boolean admit(String principal, String action) {
    if (logged.isEmpty()) {
      timers.after(WINDOW_NANOS, this::endWindow);
    }
    if (logged.size() < MAX_PRINCIPALS || logged.containsKey(principal)) {
      Set<String> actions = logged.computeIfAbsent(principal, _ -> new HashSet<>());
      if (actions.size() < LINES_PER_PRINCIPAL && actions.add(action)) {
        return true;
      }
    }
    suppressed++;
    return false;
  }

  private synchronized void endWindow() {
    if (suppressed > 0) {
      LOG.log(Level.WARNING, "Denials not logged in the last 10 s: " + suppressed);
    }
    logged.clear();
    suppressed = 0;
  }
}
