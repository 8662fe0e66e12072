package io.minikafka.it.week;

import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Prints what happens, and collects the violations of guarantees. Any thread. */
final class Report {
  private final Map<String, String> violations = new LinkedHashMap<>();
  private String step = "start";

  static void log(String text) {
    System.out.println(Instant.now() + " week: " + text);
  }

  synchronized void beginStep(String name) {
    step = name;
    log(name);
  }

  /** Keeps the first violation with each summary, because later checks find it again. */
  synchronized void violation(String summary, Object detail) {
    String text = "%s: %s: %s".formatted(step, summary, detail);
    if (violations.putIfAbsent(summary, text) == null) {
      log("VIOLATION in " + text);
    }
  }

  void expectNone(String summary, Collection<RecordId> records) {
    if (!records.isEmpty()) {
      var oldest =
          records.stream().sorted(Comparator.comparingInt(RecordId::round)).limit(8).toList();
      violation(summary, records.size() + " records, from " + oldest);
    }
  }

  synchronized List<String> violations() {
    return List.copyOf(violations.values());
  }
}
