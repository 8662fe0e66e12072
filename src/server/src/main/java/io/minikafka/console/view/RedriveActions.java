package io.minikafka.console.view;

import io.grpc.Deadline;
import io.grpc.StatusRuntimeException;
import io.minikafka.Counted;
import io.minikafka.admin.v1.GroupServiceRedriveDeadLettersRequest;
import io.minikafka.cli.group.RedriveRun;
import io.minikafka.cli.output.ShellCommand;
import io.minikafka.console.http.Problem;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Alert;
import io.minikafka.console.ui.Block;
import io.minikafka.console.ui.Dialog;
import io.minikafka.console.ui.Field;
import io.minikafka.console.ui.Response;
import io.minikafka.console.ui.Tone;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Sends one or all failed jobs back to their queue. */
public final class RedriveActions {
  /** How long one request goes on with further pages. A longer redrive continues as a stream. */
  private static final long PAGING_S = 3;

  // The fields with which a stream learns what its first request has done.
  private static final String SENT = "sent";
  private static final String MISSING = "missing";

  private RedriveActions() {}

  /**
   * @param status empty at the end
   */
  record Progress(boolean update, String status, List<Alert> results) implements Block {
    @Override
    public String template() {
      return "resend-progress";
    }
  }

  public static Dialog ask(Request request) {
    String group = request.query("group");
    var command = new ShellCommand("group redrive", group);
    var redrive = GroupServiceRedriveDeadLettersRequest.newBuilder().setGroup(group);
    Dialog dialog;
    if (request.query("offset").isEmpty()) {
      var found = new RedriveRun(redrive.clone().setValidateOnly(true).build());
      boolean hasMore = runBriefly(request, found);
      long count = found.sent() + found.missing();
      if (count == 0 && !hasMore) {
        return new Dialog("There are no failed jobs to send back", QueueActions.home(request));
      }
      redrive.addAllRanges(found.scope());
      dialog =
          question(request, (hasMore ? "at least " : "") + Counted.grouped(count, "failed job"));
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
    var run = new RedriveRun(redrive.setAppendMissing(!request.field("append").isEmpty()).build());
    try {
      if (!runBriefly(request, run)) {
        return new Response.Redirect(
                QueueActions.home(request),
                sent(run.sent()),
                run.sent() == 0 ? Tone.NEUTRAL : Tone.GOOD)
            .warning(kept(run.missing()));
      }
    } catch (StatusRuntimeException e) {
      if (run.sent() == 0) {
        throw e;
      }
      // The visitor must learn how many were sent.
      return new Response.Redirect(QueueActions.home(request), sent(run.sent()))
          .warning("More remain: " + Problem.of(e).message());
    }
    String group = request.query("group");
    return new Dialog("Send failed jobs back to " + group, QueueActions.home(request))
        .add(new Progress(false, sent(run.sent()), List.of()))
        .carry(SENT, String.valueOf(run.sent()))
        .carry(MISSING, String.valueOf(run.missing()))
        .previewed(run.rest())
        .running(Urls.group(group, "redrive/run"));
  }

  /** Returns whether more remains. */
  private static boolean runBriefly(Request request, RedriveRun run) {
    Deadline deadline = Deadline.after(PAGING_S, TimeUnit.SECONDS);
    boolean hasMore = step(request, run);
    while (hasMore && !deadline.isExpired()) {
      hasMore = step(request, run);
    }
    return hasMore;
  }

  private static boolean step(Request request, RedriveRun run) {
    return run.step(GroupViews.groups(request)::redriveDeadLetters);
  }

  /** Sends the rest of a long redrive, and shows its progress. */
  public static Response stream(Request request) {
    var run = new RedriveRun(request.previewed(GroupServiceRedriveDeadLettersRequest.parser()));
    long sent = Request.number("The number of jobs", request.field(SENT));
    long missing = Request.number("The number of letters", request.field(MISSING));
    return new Response.Updates(page -> {
      String problem = "";
      try {
        do {
          String waits = run.isWaiting() ? " Waiting for the workers to catch up." : "";
          page.send(new Progress(true, sent(sent + run.sent()) + waits, List.of()));
        } while (step(request, run));
      } catch (StatusRuntimeException e) {
        problem = whyStopped(request, run, e);
      }
      String warning = (kept(missing + run.missing()) + " " + problem).strip();
      String text = (sent(sent + run.sent()) + " " + warning).strip();
      page.send(
          new Progress(
              true, "", List.of(new Alert(warning.isEmpty() ? Tone.GOOD : Tone.WARNING, text))));
    });
  }

  private static String whyStopped(Request request, RedriveRun run, StatusRuntimeException error) {
    if (!run.isStalled()) {
      return "More remain: " + Problem.of(error).message();
    }
    RedriveRun rest = run.countOfRest();
    String atLeast = runBriefly(request, rest) ? "at least " : "";
    return "There was no progress for %d s, with %s%s left: %s"
        .formatted(
            RedriveRun.PATIENCE.toSeconds(),
            atLeast,
            Counted.grouped(rest.sent() + rest.missing(), "job"),
            Problem.of(error).message());
  }

  private static String sent(long jobs) {
    return "Sent %s back.".formatted(Counted.grouped(jobs, "job"));
  }

  private static String kept(long letters) {
    return letters == 0
        ? ""
        : "Kept %s whose original is gone.".formatted(Counted.grouped(letters, "dead letter"));
  }
}
