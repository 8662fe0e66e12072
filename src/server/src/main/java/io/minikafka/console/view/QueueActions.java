package io.minikafka.console.view;

import io.minikafka.Counted;
import io.minikafka.admin.v1.GroupServiceDescribeResponse;
import io.minikafka.admin.v1.QueueCounts;
import io.minikafka.admin.v1.QueueServiceGrpc;
import io.minikafka.admin.v1.QueueServicePauseRequest;
import io.minikafka.admin.v1.QueueServicePurgeRequest;
import io.minikafka.admin.v1.QueueServicePurgeResponse;
import io.minikafka.admin.v1.QueueServiceResumeRequest;
import io.minikafka.cli.group.QueueOutput;
import io.minikafka.cli.output.ShellCommand;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Cell;
import io.minikafka.console.ui.Dialog;
import io.minikafka.console.ui.Facts;
import io.minikafka.console.ui.Link;
import io.minikafka.console.ui.Page;
import io.minikafka.console.ui.Response;
import io.minikafka.console.ui.Url;

/** Pauses, resumes and purges a queue, and dismisses its failed jobs. */
public final class QueueActions {
  private QueueActions() {}

  static QueueServiceGrpc.QueueServiceBlockingStub queues(Request request) {
    return QueueServiceGrpc.newBlockingStub(request.admin());
  }

  static Url home(Request request) {
    return Urls.group(request.query("group"), "jobs");
  }

  static void addTo(Page page, GroupServiceDescribeResponse queue) {
    page.action(pauseOrResume(queue));
    QueueCounts counts = queue.getGroup().getQueue().getCounts();
    if (counts.getWaiting() + counts.getRetrying() + counts.getRunning() > 0
        && queue.getActions().getReadAllTopics()) {
      page.action(action("Purge", queue, "purge").dangerous());
    }
  }

  static Link pauseOrResume(GroupServiceDescribeResponse queue) {
    return queue.getGroup().getQueue().hasPausedAt()
        ? action("Resume", queue, "resume")
        : action("Pause", queue, "pause");
  }

  static Cell ofFailedJobs(GroupServiceDescribeResponse queue) {
    return queue.getGroup().getQueue().getCounts().getFailed() > 0
            && queue.getActions().getReadAllTopics()
            && queue.getActions().getListDeadLetters()
        ? Cell.actions(
            action("Send all failed back", queue, "redrive"),
            action("Dismiss all failed", queue, "dismiss").dangerous())
        : Cell.actions();
  }

  private static Link action(String label, GroupServiceDescribeResponse queue, String view) {
    return Link.action(label, Urls.group(queue.getGroup().getName(), view));
  }

  public static Dialog askPause(Request request) {
    String group = request.query("group");
    return new Dialog("Pause " + group + "?", home(request))
        .text(
            "Workers get no jobs until it is resumed. Running jobs can finish, and new ones wait.")
        .command(new ShellCommand("group pause", group))
        .submit("Pause");
  }

  public static Response pause(Request request) {
    var pause = QueueServicePauseRequest.newBuilder().setGroup(request.query("group"));
    boolean changed = queues(request).pause(pause.build()).getChanged();
    return done(request, changed ? "Paused %s." : "%s was paused already.");
  }

  public static Dialog askResume(Request request) {
    String group = request.query("group");
    return new Dialog("Resume " + group + "?", home(request))
        .text("Workers get the waiting jobs at once.")
        .add(QueueViews.addCounts(Facts.list(""), GroupViews.describe(request).getGroup()))
        .command(new ShellCommand("group resume", group))
        .submit("Resume");
  }

  public static Response resume(Request request) {
    var resume = QueueServiceResumeRequest.newBuilder().setGroup(request.query("group"));
    boolean changed = queues(request).resume(resume.build()).getChanged();
    return done(request, changed ? "Resumed %s." : "%s was not paused.");
  }

  private static Response done(Request request, String notice) {
    return new Response.Redirect(home(request), notice.formatted(request.query("group")));
  }

  /**
   * @param failed dismisses the failed jobs, instead of purging the waiting and retrying ones
   */
  public static Dialog askPurge(Request request, boolean failed) {
    String group = request.query("group");
    var purge = QueueServicePurgeRequest.newBuilder().setGroup(group).setFailed(failed);
    var preview = queues(request).purge(purge.clone().setValidateOnly(true).build());
    String verb = failed ? "Dismiss" : "Purge";
    QueueCounts counts = GroupViews.describe(request).getGroup().getQueue().getCounts();
    String delayed = failed ? "" : QueueOutput.unpurged(counts);
    if (preview.getPurgedJobs() + preview.getRunningJobs() == 0) {
      return new Dialog(failed ? "No job has failed" : "No job is unfinished", home(request))
          .text(delayed);
    }
    return new Dialog("%s %s of %s?".formatted(verb, jobs(preview, failed), group), home(request))
        .text(
            failed
                ? "They can then no longer be listed or sent back. Jobs that fail from now on are kept."
                : "These waiting and retrying jobs never run. Jobs that are added from now on are kept.")
        .text(running(preview))
        .text(delayed)
        .text("The records stay in their topics, for other groups. This cannot be undone.")
        .command(new ShellCommand(failed ? "group purge --failed" : "group purge", group))
        .previewed(purge.setPreviewToken(preview.getPreviewToken()).build())
        .destroy(verb);
  }

  public static Response purge(Request request) {
    var purge = request.previewed(QueueServicePurgeRequest.parser());
    var done = queues(request).purge(purge);
    String verb = purge.getFailed() ? "Dismissed" : "Purged";
    return new Response.Redirect(
        home(request), "%s %s. %s".formatted(verb, jobs(done, purge.getFailed()), running(done)));
  }

  private static String jobs(QueueServicePurgeResponse purge, boolean failed) {
    return (purge.getAtMost() ? "at most " : "")
        + Counted.grouped(purge.getPurgedJobs(), failed ? "failed job" : "job");
  }

  private static String running(QueueServicePurgeResponse purge) {
    return purge.getRunningJobs() == 0
        ? ""
        : Counted.grouped(purge.getRunningJobs(), "running job") + " can finish, without a retry.";
  }
}
