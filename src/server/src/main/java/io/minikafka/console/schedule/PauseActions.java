package io.minikafka.console.schedule;

import io.minikafka.admin.v1.Schedule;
import io.minikafka.admin.v1.ScheduleServiceGrpc;
import io.minikafka.admin.v1.ScheduleServicePauseRequest;
import io.minikafka.admin.v1.ScheduleServiceResumeRequest;
import io.minikafka.cli.output.ShellCommand;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Dialog;
import io.minikafka.console.ui.Facts;
import io.minikafka.console.ui.Response;
import io.minikafka.console.view.ScheduleViews;
import io.minikafka.console.view.TopicViews;

/** Pauses and resumes the delivery of a schedule's jobs. */
final class PauseActions {
  private PauseActions() {}

  static Dialog askPause(Request request) {
    String name = request.name();
    return new Dialog("Pause " + name + "?", ScheduleViews.home(request, name))
        .text(
            "No job is delivered until it is resumed. Producers can still add, replace and cancel jobs.")
        .command(new ShellCommand("schedule pause", name))
        .submit("Pause");
  }

  static Response pause(Request request) {
    var pause = ScheduleServicePauseRequest.newBuilder().setTopic(request.name()).build();
    boolean changed =
        ScheduleServiceGrpc.newBlockingStub(request.admin()).pause(pause).getChanged();
    return done(request, changed ? "Paused %s." : "%s was paused already.");
  }

  static Dialog askResume(Request request) {
    String name = request.name();
    String topicId = TopicViews.id(request, name);
    Schedule schedule = ScheduleViews.require(request);
    var dialog =
        new Dialog("Resume " + name + "?", ScheduleViews.home(request, name))
            .text("Overdue jobs are delivered at once.")
            .carry(Dialog.TOPIC_ID, topicId)
            .add(ScheduleViews.describe(schedule, Facts.list("")))
            .command(new ShellCommand("schedule resume", name));
    return ScheduleViews.hasOverdueJobs(schedule)
        ? dialog.destroy("Resume")
        : dialog.submit("Resume");
  }

  static Response resume(Request request) {
    var resume =
        ScheduleServiceResumeRequest.newBuilder()
            .setTopic(request.name())
            .setExpectedTopicId(request.field(Dialog.TOPIC_ID))
            .build();
    var response = ScheduleServiceGrpc.newBlockingStub(request.admin()).resume(resume);
    return done(request, response.getChanged() ? "Resumed %s." : "%s was not paused.")
        .warning(ScheduledJobAction.RUN.warning(response.getSchedule()));
  }

  private static Response.Redirect done(Request request, String notice) {
    return new Response.Redirect(
        ScheduleViews.home(request, request.name()), notice.formatted(request.name()));
  }
}
