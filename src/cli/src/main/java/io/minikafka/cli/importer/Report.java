package io.minikafka.cli.importer;

import io.minikafka.Counted;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.cli.output.StandardOutput;
import io.minikafka.cli.output.Table;
import io.minikafka.text.Printable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What an import or verification has done and found. Progress and findings are shown at once. */
final class Report {
  private static final Duration TERMINAL_REFRESH = Duration.ofMillis(200);
  private static final Duration LOG_REFRESH = Duration.ofSeconds(10);

  private final PrintWriter err;
  private final String verb;
  private final boolean terminal = StandardOutput.isTerminal();
  private final long beganNanos = System.nanoTime();
  private final SortedMap<String, Row> rows = new TreeMap<>();
  private final Set<Finding> findings = new LinkedHashSet<>();
  private final Set<String> failedTopics = new HashSet<>();

  /** The items, as messages name them, whose temporary errors did not end. */
  private final Set<String> unavailable = new HashSet<>();

  private final Set<String> shown = new HashSet<>();
  private long shownNanos = beganNanos;
  private boolean lineIsOpen;
  private boolean retriesExhausted;
  private long records;
  private long bytes;
  private int groups;
  private Optional<Schemas> schemas = Optional.empty();

  /** Kept apart, because the registry is compared on its own schedule. */
  private final Set<String> schemaProblems = new LinkedHashSet<>();

  /** Counts of schema versions. */
  record Schemas(int onSource, int copied, int missing) {}

  private static final class Row {
    int partitions;
    long records;
    long lag;
  }

  /** At most one of {@code topic} and {@code group} is set. */
  private record Finding(String kind, String topic, String group, String problem) {}

  interface Step {
    void run() throws IOException;
  }

  Report(PrintWriter err, String verb) {
    this.err = err;
    this.verb = verb;
  }

  /** Runs a step for one topic. If it fails for good, the other topics continue. */
  void attempt(String topic, Step step) throws IOException {
    IOException failure = failure("topic " + topic, step);
    if (failure != null) {
      fail(topic, failure);
    }
  }

  void attemptGroup(String group, Step step) throws IOException {
    IOException failure = failure("group " + group, step);
    if (failure != null) {
      failGroup(group, String.valueOf(failure.getMessage()));
    }
  }

  /**
   * @param kind the {@code finding} of the JSON output
   */
  void attemptOther(String kind, String item, Step step) throws IOException {
    IOException failure = failure(item, step);
    if (failure != null) {
      failOther(kind, item, String.valueOf(failure.getMessage()));
    }
  }

  void failOther(String kind, String item, String why) {
    String problem = item + ": " + why;
    findings.add(new Finding(kind, "", "", problem));
    note(problem);
  }

  /** Returns a failure of the item, and throws one after which the pass is repeated. */
  private @Nullable IOException failure(String item, Step step) throws IOException {
    try {
      if (!unavailable.contains(item)) {
        step.run();
      }
      return null;
    } catch (RetryException e) {
      if (e.unreachable || e.ofOneItem) {
        throw e;
      }
      if (!retriesExhausted) {
        throw new RetryException(item, e);
      }
      unavailable.add(item);
      return e;
    } catch (InterruptedIOException e) {
      throw e;
    } catch (IOException e) {
      return e;
    }
  }

  /** While this is set, a temporary error fails its topic or group instead of the pass. */
  void setRetriesExhausted(boolean exhausted) {
    retriesExhausted = exhausted;
  }

  /** Whether asking for the topic again would only delay the others. */
  boolean isUnavailable(String topic) {
    return unavailable.contains("topic " + topic);
  }

  boolean isGroupUnavailable(String group) {
    return unavailable.contains("group " + group);
  }

  void fail(String topic, IOException why) {
    if (failedTopics.add(topic)) {
      findings.add(new Finding("topic", topic, "", String.valueOf(why.getMessage())));
      note("topic %s: %s".formatted(topic, why.getMessage()));
    }
  }

  void failGroup(String group, String problem) {
    findings.add(new Finding("group", "", group, problem));
    note("group %s: %s".formatted(group, problem));
  }

  /** The topic can be copied further, but the target does not have all of it. */
  void incomplete(String topic, String problem) {
    findings.add(new Finding("incomplete", topic, "", problem));
    note(problem);
  }

  void failSchemas(String problem) {
    schemaProblems.add(problem);
    note("schemas: " + problem);
  }

  void clearSchemaFindings() {
    schemaProblems.clear();
  }

  void setSchemas(Schemas counts) {
    schemas = Optional.of(counts);
  }

  void caughtUp() {
    note(
        hasFindings()
            ? "caught up, except for the problems above"
            : "caught up; at the cutover, stop the applications and then press Ctrl-C");
  }

  boolean hasFailed(String topic) {
    return failedTopics.contains(topic);
  }

  /** Forgets the findings, so that everything is tried again. */
  void clearFindings() {
    findings.clear();
    failedTopics.clear();
    unavailable.clear();
  }

  boolean hasFindings() {
    return findingCount() > 0;
  }

  private int findingCount() {
    return findings.size() + schemaProblems.size();
  }

  /** Shows a line, unless it has been shown before. */
  void note(String line) {
    if (shown.add(line)) {
      say(line);
    }
  }

  void say(String line) {
    endProgress();
    err.println(Printable.of(line));
  }

  void count(String topic, long moreRecords, long moreBytes) {
    row(topic).records += moreRecords;
    records += moreRecords;
    bytes += moreBytes;
  }

  /**
   * @param lag the source's offsets that the target does not have; -1 if they are unknown
   */
  void setTopic(String topic, int partitions, long lag) {
    row(topic).partitions = partitions;
    row(topic).lag = lag;
  }

  void setGroups(int count) {
    groups = count;
  }

  private Row row(String topic) {
    return rows.computeIfAbsent(topic, _ -> new Row());
  }

  void progress(long offsetsLeft) {
    long now = System.nanoTime();
    if (now - shownNanos >= (terminal ? TERMINAL_REFRESH : LOG_REFRESH).toNanos()) {
      shownNanos = now;
      String line = "%s; %s left".formatted(totals(), Counted.grouped(offsetsLeft, "offset"));
      err.print(terminal ? "\r\u001b[K" + line : line + "\n");
      err.flush();
      lineIsOpen = terminal;
    }
  }

  void endProgress() {
    if (lineIsOpen) {
      err.print("\r\u001b[K");
      err.flush();
      lineIsOpen = false;
    }
  }

  private String totals() {
    double seconds = (System.nanoTime() - beganNanos) / 1e9;
    return String.format(
        Locale.ROOT,
        "%s %s, %.1f MB in %.1f s (%.1f MB/s)",
        verb,
        Counted.grouped(records, "record"),
        bytes / 1e6,
        seconds,
        bytes / 1e6 / seconds);
  }

  void printText(PrintWriter out, boolean dryRun) {
    if (schemas.orElse(null) instanceof Schemas(int onSource, int copied, int missing)) {
      out.println(
          "%s on the source, %d copied, %d missing; %s"
              .formatted(
                  Counted.of(onSource, "schema version"),
                  copied,
                  missing,
                  Counted.of(schemaProblems.size(), "problem")));
      if (rows.isEmpty()) {
        return;
      }
    }
    Table table = new Table("TOPIC", "PARTITIONS", "RECORDS", "LAG");
    rows.forEach((topic, row) ->
        table.row(topic, row.partitions, row.records, Formats.orDash(row.lag >= 0, row.lag)));
    table.print(out);
    out.println(
        "%s; %s; %s"
            .formatted(
                dryRun ? "no changes made" : totals(),
                Counted.of(groups, "group"),
                Counted.of(findingCount(), "problem")));
  }

  void printJson(boolean dryRun) {
    for (Map.Entry<String, Row> row : rows.entrySet()) {
      new JsonObject()
          .put("topic", row.getKey())
          .put("partitionCount", row.getValue().partitions)
          .put("recordCount", row.getValue().records)
          .putIf(row.getValue().lag >= 0, "lagRecords", row.getValue().lag)
          .print();
    }
    for (Finding finding : findings) {
      new JsonObject()
          .put("finding", finding.kind)
          .putNonEmpty("topic", finding.topic)
          .putNonEmpty("group", finding.group)
          .put("problem", finding.problem)
          .print();
    }
    schemaProblems.forEach(
        problem -> new JsonObject().put("finding", "schema").put("problem", problem).print());
    var summary = new JsonObject();
    schemas.ifPresent(counts ->
        summary
            .put("schemaCount", counts.onSource)
            .put("copiedSchemaCount", counts.copied)
            .put("missingSchemaCount", counts.missing));
    summary
        .put("recordCount", records)
        .put("sizeBytes", bytes)
        .put("groupCount", groups)
        .put("findingCount", findingCount())
        .put("dryRun", dryRun)
        .print();
  }
}
