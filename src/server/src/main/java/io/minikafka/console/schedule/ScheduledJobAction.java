package io.minikafka.console.schedule;

import io.minikafka.admin.v1.JobSelection;
import io.minikafka.admin.v1.JobState;
import io.minikafka.admin.v1.JobStatus;
import io.minikafka.admin.v1.Schedule;
import io.minikafka.admin.v1.ScheduleServiceCancelJobsRequest;
import io.minikafka.admin.v1.ScheduleServiceGrpc.ScheduleServiceBlockingStub;
import io.minikafka.admin.v1.ScheduleServiceRunJobsRequest;
import io.minikafka.console.ui.Alert;
import io.minikafka.console.ui.Cell;
import io.minikafka.console.ui.Dialog;
import io.minikafka.console.ui.Link;
import io.minikafka.console.ui.Sentence;
import io.minikafka.console.ui.Tone;
import io.minikafka.console.ui.Url;
import io.minikafka.console.view.ScheduleViews;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;

/** What can be done to waiting jobs, and the words for it. */
enum ScheduledJobAction {
  RUN("Run %s now?", "Made %s due now.", "Delivery cannot be taken back."),
  CANCEL("Cancel %s?", "Cancelled %s.", "A cancelled job is never delivered.");

  private final String question;
  private final String result;
  private final String effect;

  /**
   * @param before the states of the selected jobs; those that were waiting are changed
   * @param warning why due jobs still wait; may be empty
   */
  record Outcome(List<JobStatus> before, String warning) {
    long changed() {
      return before.stream().filter(job -> job.getState() == JobState.JOB_STATE_WAITING).count();
    }
  }

  ScheduledJobAction(String question, String result, String effect) {
    this.question = question;
    this.result = result;
    this.effect = effect;
  }

  /** One link for each change. */
  static Cell links(Function<ScheduledJobAction, Link> link) {
    return Cell.actions(Stream.of(values()).map(link).toArray(Link[]::new));
  }

  /** As in its address and its command. */
  String verb() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Asks whether to change some jobs. */
  Dialog confirmation(String jobs, Url origin, boolean several) {
    var dialog = new Dialog(question.formatted(jobs), origin).text(effect);
    String noun = several ? "jobs" : "job";
    return this == RUN
        ? dialog.destroy("Run now")
        : dialog.destroy("Cancel " + noun).dismiss("Keep " + noun);
  }

  String result(String jobs) {
    return result.formatted(jobs);
  }

  Outcome apply(
      ScheduleServiceBlockingStub schedules,
      String topic,
      String topicId,
      JobSelection jobs,
      boolean validateOnly) {
    if (this == CANCEL) {
      var cancel =
          ScheduleServiceCancelJobsRequest.newBuilder()
              .setTopic(topic)
              .setExpectedTopicId(topicId)
              .setSelection(jobs);
      return new Outcome(
          schedules.cancelJobs(cancel.setValidateOnly(validateOnly).build()).getJobsList(), "");
    }
    var run =
        ScheduleServiceRunJobsRequest.newBuilder()
            .setTopic(topic)
            .setExpectedTopicId(topicId)
            .setSelection(jobs);
    var response = schedules.runJobs(run.setValidateOnly(validateOnly).build());
    return new Outcome(response.getJobsList(), warning(response.getSchedule()));
  }

  /** Adds {@link #warning} to a confirmation, with the action that lets the jobs run. */
  Dialog warn(Dialog confirmation, Schedule schedule) {
    String text = Sentence.of(warning(schedule));
    return text.isEmpty()
        ? confirmation
        : confirmation.add(new Alert(Tone.WARNING, text, ScheduleViews.remedy(schedule)));
  }

  /** Why jobs that are made due still wait; may be empty. */
  String warning(Schedule schedule) {
    String reason = schedule.getBlockedReason();
    return this == CANCEL || reason.isEmpty() ? "" : "Due jobs still wait: " + reason;
  }
}
