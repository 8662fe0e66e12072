package io.minikafka.console.view;

import com.google.protobuf.Timestamp;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.minikafka.admin.v1.RestoredTopic;
import io.minikafka.admin.v1.TopicPoint;
import io.minikafka.admin.v1.TopicServiceGrpc;
import io.minikafka.admin.v1.TopicServiceListPointsRequest;
import io.minikafka.admin.v1.TopicServiceRestoreRequest;
import io.minikafka.admin.v1.TopicServiceRestoreResponse;
import io.minikafka.cli.option.TimeConverter;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.ShellCommand;
import io.minikafka.cli.topic.RestoreText;
import io.minikafka.console.http.Problem;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Alert;
import io.minikafka.console.ui.Block;
import io.minikafka.console.ui.Cell;
import io.minikafka.console.ui.Dialog;
import io.minikafka.console.ui.EmptyState;
import io.minikafka.console.ui.Facts;
import io.minikafka.console.ui.Field;
import io.minikafka.console.ui.Link;
import io.minikafka.console.ui.Page;
import io.minikafka.console.ui.Response;
import io.minikafka.console.ui.Sentence;
import io.minikafka.console.ui.Table;
import io.minikafka.console.ui.Tone;
import io.minikafka.console.ui.Url;
import io.minikafka.security.acl.Operation;
import io.minikafka.text.Pasted;
import java.util.ArrayList;
import java.util.List;

/** Lists deleted topics and recovery points, and restores a topic with progress. */
public final class RestoreViews {
  static final Url POINTS = Url.of("topics/~points");
  private static final Url TOPICS = Url.of("topics");
  private static final Url RESTORE = Url.of("topics/~restore");
  private static final String DIGEST = "plan-digest";

  private RestoreViews() {}

  /**
   * @param results empty while the restore runs
   */
  record Progress(boolean update, String text, long percent, List<Alert> results) implements Block {
    @Override
    public String template() {
      return "restore-progress";
    }
  }

  public static Page list(Request request) {
    String name = request.query("topic");
    Page page =
        new Page(name.isEmpty() ? "Deleted topics" : "Recovery points of " + name)
            .under("Topics", TOPICS);
    List<TopicPoint> points;
    try {
      points =
          TopicServiceGrpc.newBlockingStub(request.admin())
              .listPoints(TopicServiceListPointsRequest.newBuilder().setName(name).build())
              .getPointsList();
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() != Status.Code.FAILED_PRECONDITION) {
        throw e;
      }
      return page.add(new EmptyState("No history", Problem.of(e).message()));
    }
    String scope = request.access().allowsCluster(Operation.ALTER) ? "" : " that you may see";
    var table =
        new Table<>((name.isEmpty() ? "deleted topics" : "recovery points") + scope, points)
            .text(
                "Topic",
                point ->
                    Cell.text(point.getTopic().getName())
                        .linkedTo(POINTS.with("topic", point.getTopic().getName())))
            .text("As of", point -> Cell.time(point.getTime()))
            .text(
                "State",
                point ->
                    Cell.text(Formats.pointState(point.getProblemCount(), point.getLacksObjects())))
            .minor()
            .text(
                "Topic now",
                point -> Cell.badge(point.getDeleted() ? "deleted" : "exists", Tone.NEUTRAL))
            .minor()
            .number("Partitions", point -> Cell.count(point.getTopic().getPartitionCount()))
            .minor()
            .number("Offsets", point -> Cell.count(point.getOffsetCount()))
            .ifEmpty("A topic can be restored for as long as the bucket's history has it.");
    if (points.stream().anyMatch(point -> !point.getDeletedBy().isEmpty())) {
      table.text("Deleted by", point -> Cell.text(point.getDeletedBy()));
    }
    table.actions(point -> Cell.actions(restoreLink(point)));
    return page.add(table.paged(request.url()));
  }

  static Link restoreLink(TopicPoint point) {
    String name = point.getTopic().getName();
    return Link.action(
        "Restore",
        RESTORE
            .with("topic", name)
            .with("at", Formats.instant(point.getTime()))
            .with("as", point.getDeleted() ? name : name + "-old"));
  }

  public static Dialog ask(Request request) {
    return new Dialog("Restore " + request.query("topic"), POINTS)
        .add(Facts.list("").add("As of", Cell.time(pointTime(request))))
        .add(Field.text("name", "Restore as").mandatory().filledWith(request.query("as")))
        .add(
            Field.checkbox("replace", "Replace")
                .explained(
                    "Renames a topic that has this name. Not needed if clients created it after the deletion."))
        .add(
            Field.checkbox("accept-loss", "Accept loss")
                .explained("Restores what is left if data is missing."))
        .submit("Review");
  }

  private static Timestamp pointTime(Request request) {
    return TimeConverter.read(request.query("at"))
        .map(Formats::toProto)
        .orElseThrow(() -> Request.invalid("Choose a recovery point from the list."));
  }

  private static TopicServiceRestoreRequest.Builder restore(Request request) {
    return TopicServiceRestoreRequest.newBuilder()
        .setName(request.query("topic"))
        .setAt(pointTime(request))
        .setNewName(Pasted.trim(request.field("name")))
        .setReplace(!request.field("replace").isEmpty())
        .setAcceptLoss(!request.field("accept-loss").isEmpty());
  }

  public static Response review(Request request) {
    var restore = restore(request).setValidateOnly(true).build();
    if (request.isConfirmed()) {
      var running =
          new Dialog("Restore " + restore.getName(), TOPICS)
              .add(new Progress(false, "Starting", 0, List.of()));
      List.of("name", "replace", "accept-loss", DIGEST)
          .forEach(field -> running.carry(field, request.field(field)));
      return running.running(new Url(Url.of("topics/~restore/run").path(), request.url().query()));
    }
    var dialog = new Dialog("Restore " + restore.getName() + "?", POINTS).review(request.form());
    TopicServiceGrpc.newBlockingStub(request.admin())
        .withDeadline(Request.pageDeadline())
        .restore(restore)
        .forEachRemaining(message -> {
          if (message.hasResult()) {
            alerts(message.getResult(), true).forEach(dialog::add);
            dialog.carry(DIGEST, message.getResult().getPlanDigest());
          }
        });
    var command =
        new ShellCommand("topic restore", restore.getName())
            .option("--at", Formats.instant(restore.getAt()))
            .option("--as", restore.getNewName());
    if (restore.getReplace()) {
      command.flag("--replace");
    }
    if (restore.getAcceptLoss()) {
      command.flag("--accept-loss");
    }
    return dialog.command(command).submit("Restore topic");
  }

  public static Response run(Request request) {
    var restore = restore(request).setExpectedPlanDigest(request.field(DIGEST)).build();
    return new Response.Updates(page -> {
      try {
        var messages = TopicServiceGrpc.newBlockingStub(request.admin()).restore(restore);
        while (messages.hasNext()) {
          TopicServiceRestoreResponse message = messages.next();
          page.send(
              new Progress(
                  true,
                  RestoreText.progress(message),
                  100 * message.getDownloadedBytes() / Math.max(1, message.getTotalBytes()),
                  message.hasResult() ? results(request, message.getResult()) : List.of()));
        }
      } catch (StatusRuntimeException e) {
        Link again =
            Dialog.reviewAgain(
                new Url(RESTORE.path(), request.url().query()).with("as", restore.getNewName()));
        var failure = new Alert(Tone.BAD, Problem.of(e).message(), again);
        page.send(new Progress(true, "", 0, List.of(failure)));
      }
    });
  }

  private static List<Alert> results(Request request, RestoredTopic result) {
    List<Alert> alerts = alerts(result, false);
    String name = result.getTopic().getName();
    if (ScheduleViews.find(request, name).isPresent()) {
      alerts.add(
          new Alert(
              Tone.NEUTRAL,
              "Check which jobs wait in %s.".formatted(name),
              ScheduleViews.link(request, name)));
    }
    return alerts;
  }

  private static List<Alert> alerts(RestoredTopic result, boolean dryRun) {
    List<Alert> alerts = new ArrayList<>();
    Tone success = dryRun ? Tone.NEUTRAL : Tone.GOOD;
    for (String line : RestoreText.lines(result, dryRun)) {
      Tone tone = alerts.isEmpty() && result.getLossesCount() == 0 ? success : Tone.WARNING;
      // A period would be copied with the command that ends a line.
      alerts.add(new Alert(tone, Sentence.unfinished(line)));
    }
    return alerts;
  }
}
