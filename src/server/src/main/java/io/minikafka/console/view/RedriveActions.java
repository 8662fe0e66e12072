package io.minikafka.console.view;

import io.grpc.Deadline;
import io.grpc.StatusRuntimeException;
import io.minikafka.Counted;
import io.minikafka.admin.v1.GroupServiceRedriveDeadLettersRequest;
import io.minikafka.admin.v1.GroupServiceRedriveDeadLettersResponse;
import io.minikafka.cli.output.ShellCommand;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Dialog;
import io.minikafka.console.ui.Field;
import io.minikafka.console.ui.Response;
import io.minikafka.console.ui.Tone;
import java.util.concurrent.TimeUnit;

/** Sends one or all failed jobs back to their queue. */
public final class RedriveActions {
  /** How long one request goes on with further pages. */
  private static final long PAGING_S = 3;

  private RedriveActions() {}

  public static Dialog ask(Request request) {
    String group = request.query("group");
    var command = new ShellCommand("group redrive", group);
    var redrive = GroupServiceRedriveDeadLettersRequest.newBuilder().setGroup(group);
    Dialog dialog;
    if (request.query("offset").isEmpty()) {
      var found = send(request, redrive.clone().setValidateOnly(true));
      long count = (long) found.getRedrivenCount() + found.getMissingCount();
      if (count == 0 && found.getRemainingCount() == 0) {
        return new Dialog("There are no failed jobs to send back", QueueActions.home(request));
      }
      redrive.addAllRanges(found.getScopeList());
      String jobs = Counted.grouped(count, "failed job");
      dialog = question(request, (found.getRemainingCount() > 0 ? "at least " : "") + jobs);
    } else {
      String topic = request.query("topic");
      int partition = Request.smallNumber("The partition", request.query("partition"));
      long offset = Request.number("The offset", request.query("offset"));
      var range = redrive.addRangesBuilder().setTopic(topic).setPartition(partition);
      range.setFromOffset(offset).setToOffset(offset + 1);
      command.option("--letter", (topic.isEmpty() ? "" : topic + ":") + partition + ":" + offset);
      dialog = question(request, "this job");
    }
    return dialog
        .add(
            Field.checkbox("append", "Append a copy if the original is gone")
                .explained("Every group that reads the topic receives that copy."))
        .command(command)
        .previewed(redrive.build())
        .submit("Send back");
  }

  private static Dialog question(Request request, String jobs) {
    String title = "Send %s back to %s?".formatted(jobs, request.query("group"));
    return new Dialog(title, QueueActions.home(request))
        .text("Only this queue receives the original records again, with all their attempts.");
  }

  public static Response redrive(Request request) {
    var redrive = request.previewed(GroupServiceRedriveDeadLettersRequest.parser()).toBuilder();
    var done = send(request, redrive.setAppendMissing(!request.field("append").isEmpty()));
    long sent = (long) done.getRedrivenCount() + done.getAppendedCount();
    return new Response.Redirect(
            QueueActions.home(request),
            "Sent %s back.".formatted(Counted.grouped(sent, "job")),
            sent == 0 ? Tone.NEUTRAL : Tone.GOOD)
        .warning(
            done.getMissingCount() == 0
                ? ""
                : "Kept %s whose original is gone."
                    .formatted(Counted.grouped(done.getMissingCount(), "dead letter")))
        .warning(
            done.getRemainingCount() > 0
                ? "More remain: repeat this, or run minikafka group redrive."
                : "");
  }

  /** Returns the sums of the pages that fit into a request, with the scope of the first. */
  private static GroupServiceRedriveDeadLettersResponse send(
      Request request, GroupServiceRedriveDeadLettersRequest.Builder redrive) {
    Deadline deadline = Deadline.after(PAGING_S, TimeUnit.SECONDS);
    var all = GroupViews.groups(request).redriveDeadLetters(redrive.build()).toBuilder();
    while (all.getRemainingCount() > 0 && !deadline.isExpired()) {
      redrive.clearRanges().addAllRanges(all.getRemainingList());
      GroupServiceRedriveDeadLettersResponse page;
      try {
        page = GroupViews.groups(request).redriveDeadLetters(redrive.build());
      } catch (StatusRuntimeException _) {
        // The visitor must learn how many were sent. A repeat shows the error.
        break;
      }
      all.setRedrivenCount(all.getRedrivenCount() + page.getRedrivenCount())
          .setAppendedCount(all.getAppendedCount() + page.getAppendedCount())
          .setMissingCount(all.getMissingCount() + page.getMissingCount())
          .clearRemaining()
          .addAllRemaining(page.getRemainingList());
    }
    return all.build();
  }
}
