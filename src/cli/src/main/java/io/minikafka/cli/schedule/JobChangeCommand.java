package io.minikafka.cli.schedule;

import io.minikafka.Counted;
import io.minikafka.admin.v1.FoundRecord;
import io.minikafka.admin.v1.JobSelection;
import io.minikafka.admin.v1.JobState;
import io.minikafka.admin.v1.JobStatus;
import io.minikafka.admin.v1.Recurrence;
import io.minikafka.admin.v1.ScheduleServiceListJobsResponse;
import io.minikafka.cli.command.ChangeCommand;
import io.minikafka.cli.option.ConsentOption;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.text.Printable;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Mixin;

/** Changes the jobs with some keys at once, or those that match conditions after a preview. */
abstract class JobChangeCommand extends ChangeCommand {
  static final String FOOTER =
      "Conditions show a preview and need confirmation. The command exits with 1 if a job that it"
          + " was given no longer waits.";

  private static final int PREVIEW_JOBS = 20;

  @Mixin JobOptions jobs;

  @Mixin ConsentOption consent;

  private final String verb;
  private final String done;
  private final JobState alsoSuccess;

  // The outcomes of the jobs that match the conditions.
  /** Of the recurring jobs in the preview, by offset. */
  private final Map<Long, Recurrence> recurrences = new HashMap<>();

  private long changed;
  private long missed;

  /**
   * @param verb as in "would cancel"
   * @param done as in "cancelled 3 jobs"
   * @param alsoSuccess a state that needs no change
   */
  JobChangeCommand(String verb, String done, JobState alsoSuccess) {
    this.verb = verb;
    this.done = done;
    this.alsoSuccess = alsoSuccess;
  }

  /** Returns the states from before the call. */
  abstract List<JobStatus> send(JobSelection selection, boolean validateOnly) throws IOException;

  @Override
  public Integer call() throws IOException {
    if (!jobs.hasKeys(spec) && !jobs.hasConditions(spec)) {
      throw usageError(
          "give the keys of the jobs to %s, or a condition such as --filter".formatted(verb));
    }
    if (jobs.matchesPartOfKey(spec)) {
      throw usageError(
          "--key would %s every job whose key contains its text; add --exact for one key, or --regex for a pattern"
              .formatted(verb));
    }
    try (var _ = admin.keepConnections()) {
      return jobs.hasKeys(spec) ? changeKeys() : changeMatches();
    }
  }

  private int changeKeys() throws IOException {
    for (List<String> keys : jobs.keyGroups()) {
      List<JobStatus> found =
          send(JobSelection.newBuilder().addAllKeys(JobOptions.bytes(keys)).build(), dryRun);
      for (int i = 0; i < keys.size(); i++) {
        JobStatus job = found.get(i);
        String key = Printable.of(keys.get(i));
        boolean waited = count(job);
        printResult(
            JobOutput.json(jobs.topic, keys.get(i), job)
                .put("changed", waited)
                .put("dryRun", dryRun),
            waited ? action() + " " + key : key + " " + JobOutput.describe(job));
      }
    }
    return requireNoneMissed();
  }

  private int changeMatches() throws IOException {
    List<FoundRecord> first = new ArrayList<>();
    JobStream preview =
        JobStream.read(
            admin,
            jobs.listing(spec, PREVIEW_JOBS, ScheduleJobsCommand.TABLE_BYTES),
            page -> {
              first.addAll(page.getJobsList());
              recurrences.putAll(page.getRecurrencesMap());
            });
    if (first.isEmpty()) {
      printResult(totals(), "no waiting job matches");
      preview.report(err());
      return 0;
    }
    output.forPeople(spec, !consent.yes).ifPresent(to -> printPreview(first, preview, to));
    String these =
        Counted.of(first.size(), "job") + (preview.hasMore() ? " and all others that match" : "");
    if (!dryRun && !consent.isGiven(spec, verb + " " + these)) {
      return 1;
    }
    // Jobs that were added or replaced since the preview are left alone.
    var all = jobs.listing(spec, 0, 1).toBuilder().setBeforeOffset(preview.endOffset()).build();
    JobStream stream;
    try {
      stream = JobStream.read(admin, all, this::changePage);
    } finally {
      printResult(totals(), action() + " " + Counted.grouped(changed, "job"));
    }
    stream.report(err());
    return requireNoneMissed();
  }

  private void printPreview(List<FoundRecord> first, JobStream preview, PrintWriter to) {
    JobOutput.table(first, recurrences).print(to);
    if (preview.hasMore()) {
      to.println("and more");
    }
    to.flush();
  }

  private void changePage(ScheduleServiceListJobsResponse page) throws IOException {
    if (page.getJobsCount() > 0) {
      send(JobVersions.of(page), dryRun).forEach(this::count);
    }
  }

  /** Returns whether the job has waited, and so was changed. */
  private boolean count(JobStatus before) {
    boolean waited = before.getState() == JobState.JOB_STATE_WAITING;
    changed += waited ? 1 : 0;
    missed += waited || before.getState() == alsoSuccess ? 0 : 1;
    return waited;
  }

  private String action() {
    return dryRun ? "would " + verb : done;
  }

  private JsonObject totals() {
    return new JsonObject()
        .put("topic", jobs.topic)
        .put("changedCount", changed)
        .put("skippedCount", missed)
        .put("dryRun", dryRun);
  }

  private int requireNoneMissed() throws IOException {
    if (missed > 0) {
      throw new IOException(
          "cannot %s %s that had finished, had changed or did not exist"
              .formatted(verb, Counted.grouped(missed, "job")));
    }
    return 0;
  }
}
