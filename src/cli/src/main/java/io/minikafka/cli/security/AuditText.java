package io.minikafka.cli.security;

import io.minikafka.admin.v1.AuditEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** How the command and the console word an audit event. The caller escapes the text. */
public final class AuditText {
  public static final String OFF = "The audit is off. It needs minikafka.audit.enabled=true.";

  private AuditText() {}

  public static String result(AuditEvent event) {
    return event.getResult()
        + (event.getCount() > 1 ? " (%d times)".formatted(event.getCount()) : "");
  }

  /** The changed values, then the details. A topic's ID is left to the JSON. */
  public static String details(AuditEvent event) {
    Set<String> changed = new TreeSet<>(event.getBeforeMap().keySet());
    changed.addAll(event.getAfterMap().keySet());
    List<String> parts = new ArrayList<>();
    for (String name : changed) {
      parts.add(
          "%s: %s → %s"
              .formatted(
                  name, event.getBeforeOrDefault(name, "-"), event.getAfterOrDefault(name, "-")));
    }
    event
        .getDetailsMap()
        .forEach((name, value) -> {
          if (!name.equals("id")) {
            parts.add(name + ": " + value);
          }
        });
    return String.join(", ", parts);
  }
}
