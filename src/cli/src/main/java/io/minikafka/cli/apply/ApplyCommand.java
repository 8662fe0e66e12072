package io.minikafka.cli.apply;

import io.grpc.Status;
import io.minikafka.Counted;
import io.minikafka.cli.command.CallFailedException;
import io.minikafka.cli.command.ChangeCommand;
import io.minikafka.cli.command.Pipeline;
import io.minikafka.cli.option.ConsentOption;
import io.minikafka.cli.option.DurationConverter;
import io.minikafka.cli.topic.RecordLoss;
import io.minikafka.text.TextInput;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Parses the file, has the broker validate every change, and only then makes the changes. */
@Command(
    name = "apply",
    description = "Make topics, schemas, groups, users, ACLs and quotas match a YAML file.",
    footer = {
      "",
      "On a terminal, it shows the plan and asks before it deletes anything.",
      "In a script, the prune options and --allow-data-loss take the place of --yes.",
      "With --dry-run, the exit code is 3 if the broker differs from the file.",
      "`minikafka export` writes such a file. A small one:",
      "  topics:",
      "    - {name: orders, partitions: 6, config: {retention.ms: 30d}}",
      "",
      "Examples:",
      "  minikafka apply -f resources.yaml",
      "  minikafka apply -f resources.yaml --prune --dry-run",
      "  minikafka apply -f resources.yaml --prune-sections users,acls"
    })
public final class ApplyCommand extends ChangeCommand {
  private static final int DRIFT = 3;
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  @Option(
      names = {"-f", "--file"},
      required = true,
      paramLabel = "FILE",
      description = "The YAML file, or - for standard input.")
  Path file;

  @Mixin PruneOptions prune = new PruneOptions();

  @Option(
      names = "--allow-data-loss",
      description =
          "Allow changes that can delete records: a lower retention, another cleanup.policy, and pruning topics.")
  boolean allowDataLoss;

  @Option(
      names = "--wait",
      paramLabel = "DURATION",
      converter = DurationConverter.class,
      description = "Keep trying for this long (5m) while the broker is unavailable.")
  Duration wait = Duration.ZERO;

  @Mixin ConsentOption consent;

  /** Over all attempts. */
  private int changeCount;

  @Override
  public Integer call() throws IOException, InterruptedException {
    Collection<Section> sections = parse();
    long startNanos = System.nanoTime();
    String lastError = "";
    while (true) {
      try (var _ = admin.keepConnections()) {
        return planAndApply(sections);
      } catch (CallFailedException e) {
        boolean retriable =
            e.code() == Status.Code.UNAVAILABLE || e.code() == Status.Code.DEADLINE_EXCEEDED;
        if (!retriable || !wait.minusNanos(System.nanoTime() - startNanos).isPositive()) {
          throw e;
        }
        if (!lastError.equals(e.getMessage())) {
          lastError = String.valueOf(e.getMessage());
          err().println("waiting for the broker: " + lastError);
        }
        Thread.sleep(RETRY_DELAY);
      }
    }
  }

  /** Returns only the sections that the file has. */
  private Collection<Section> parse() throws IOException {
    Map<String, Section> sections = Section.all(admin, file.resolveSibling(""));
    prune.validate(spec, sections.keySet());
    boolean piped = file.toString().equals("-");
    String name = piped ? "standard input" : file.toString();
    List<YamlValue> documents =
        YamlValue.documents(name, piped ? TextInput.read(name, System.in) : TextInput.read(file));
    if (documents.isEmpty()) {
      throw new IOException(name + " is empty");
    }
    Set<String> present = new HashSet<>();
    List<String> errors = new ArrayList<>();
    for (YamlValue document : documents) {
      rejectKubernetesResource(document);
      document.allowKeys(sections.keySet().toArray(String[]::new));
      for (YamlValue list : document.entries().values()) {
        Section section = sections.get(list.label());
        if (section != null) {
          present.add(list.label());
          parseItems(section, list, errors);
        }
      }
    }
    failOn(errors);
    prune.requireSections(name, present);
    sections.keySet().retainAll(present);
    return sections.values();
  }

  /** Users of Strimzi try the files that they have, so the error shows a topic in this format. */
  private static void rejectKubernetesResource(YamlValue document) throws LineException {
    Optional<YamlValue> kind = document.find("kind");
    if (kind.isPresent() && document.find("apiVersion").isPresent()) {
      throw kind.get()
          .error(
              "this is a Kubernetes resource (%s), which apply does not read; write a topic as: topics: [{name: orders, partitions: 3, config: {retention.ms: 7d}}]"
                  .formatted(kind.get().text()));
    }
  }

  private static void parseItems(Section section, YamlValue list, List<String> errors)
      throws LineException {
    for (YamlValue item : list.items()) {
      try {
        section.parse(item);
      } catch (LineException e) {
        errors.add(String.valueOf(e.getMessage()));
      }
    }
  }

  private int planAndApply(Collection<Section> sections) throws IOException {
    var plan = new Plan(prune, allowDataLoss || dryRun);
    for (Section section : sections) {
      section.plan(plan);
    }
    failOn(plan.errors());
    for (Section section : sections) {
      section.finishPlan(plan);
    }
    plan.takeWarnings().forEach(err()::println);
    try {
      return apply(plan.steps());
    } finally {
      plan.takeWarnings().forEach(err()::println);
    }
  }

  private void failOn(List<String> errors) throws IOException {
    if (errors.isEmpty()) {
      return;
    }
    String outcome = changeCount == 0 ? "no changes made: " : "no further changes made: ";
    if (errors.size() == 1 || output.isJson()) {
      throw new IOException(outcome + String.join("\n", errors));
    }
    errors.forEach(err()::println);
    throw new IOException(outcome + Counted.of(errors.size(), "error"));
  }

  private int apply(List<Step> steps) throws IOException {
    int total = changeCount + steps.size();
    if (!dryRun
        && consent.asks()
        && steps.stream().anyMatch(Step::isDestructive)
        && !confirm(steps)) {
      return 1;
    }
    if (dryRun && output.isTextOnTerminal()) {
      printPlan(steps);
    } else if (dryRun) {
      for (Step step : steps) {
        report(step);
        if (step.isDestructive() && step.preview().isPresent()) {
          step.preview().get().request().warnOfJobs(err());
        }
      }
    } else if (Pipeline.run(steps, Step::mayJoin, this::send).orElse(null)
        instanceof Pipeline.Failure<Step>(Step step, IOException cause)) {
      String progress =
          "stopped after %d of %s (apply again to continue): cannot %s: "
              .formatted(changeCount, Counted.of(total, "change"), step.title());
      throw cause instanceof CallFailedException call ? call.withPrefix(progress) : cause;
    }
    if (!output.isJson()) {
      out()
          .println(
              total == 0
                  ? "no changes needed"
                  : Counted.of(total, "change") + (dryRun ? " needed" : " made"));
    }
    return dryRun && total > 0 ? DRIFT : 0;
  }

  private Runnable send(Step step) throws IOException {
    step.call().send(false);
    return () -> report(step);
  }

  private boolean confirm(List<Step> steps) throws IOException {
    List<RecordLoss> losses = printPlan(steps);
    if (!losses.isEmpty()) {
      // One recovery point covers every topic.
      losses.getFirst().checkUndo(out());
    }
    return consent.isGiven(spec, "make " + Counted.of(steps.size(), "change"));
  }

  /** Returns the losses that can affect existing records. */
  private List<RecordLoss> printPlan(List<Step> steps) throws IOException {
    List<RecordLoss> losses = new ArrayList<>();
    for (Step step : steps) {
      out().println(step.text(true));
      if (step.isDestructive() && step.preview().isPresent()) {
        losses.add(step.preview().get().request());
        losses.getLast().print(out());
      }
    }
    losses.removeIf(RecordLoss::isZero);
    return losses;
  }

  private void report(Step step) {
    changeCount++;
    printResult(step.json(dryRun), step.text(dryRun));
  }
}
