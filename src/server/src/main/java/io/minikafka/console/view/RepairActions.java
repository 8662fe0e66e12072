package io.minikafka.console.view;

import io.grpc.StatusRuntimeException;
import io.minikafka.admin.v1.LogServiceGrpc;
import io.minikafka.admin.v1.LogServiceRepairPartitionRequest;
import io.minikafka.admin.v1.LogServiceRepairPartitionResponse;
import io.minikafka.admin.v1.OffsetRange;
import io.minikafka.admin.v1.RepairAction;
import io.minikafka.admin.v1.TopicServiceGrpc;
import io.minikafka.cli.output.ShellCommand;
import io.minikafka.cli.topic.RestoreText;
import io.minikafka.console.http.Problem;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Alert;
import io.minikafka.console.ui.Block;
import io.minikafka.console.ui.Cell;
import io.minikafka.console.ui.Dialog;
import io.minikafka.console.ui.Field;
import io.minikafka.console.ui.Response;
import io.minikafka.console.ui.Sentence;
import io.minikafka.console.ui.Tone;
import io.minikafka.console.ui.Url;
import io.minikafka.text.LossAdvice;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Repairs a corrupt range. It may copy a large segment, so it runs as a stream. */
public final class RepairActions {
  private static final Url VERIFY = Url.of("verify");
  private static final int DEADLINE_MINUTES = 10;
  private static final int POINTS_DEADLINE_S = 5;

  private RepairActions() {}

  /**
   * @param result null while the repair runs
   */
  record Progress(boolean update, @Nullable Alert result) implements Block {
    @Override
    public String template() {
      return "repair-progress";
    }
  }

  private static String partition(Request request) {
    return request.query("topic") + " partition " + request.query("partition");
  }

  public static Dialog ask(Request request) {
    var dialog = new Dialog("Repair " + partition(request), VERIFY);
    var topics =
        TopicServiceGrpc.newBlockingStub(request.admin())
            .withDeadlineAfter(POINTS_DEADLINE_S, TimeUnit.SECONDS);
    RestoreText.lastSoundPoint(topics, request.query("topic"))
        .ifPresent(point ->
            dialog.add(
                new Alert(
                    Tone.WARNING,
                    Sentence.of(RestoreText.restoreAdvice(point)),
                    RestoreViews.restoreLink(point))));
    return dialog
        .add(
            Field.select("method", "Method")
                .option("skip", "Skip the corrupt records and keep all others")
                .option("cut", "Truncate the log at the corrupt records")
                .explained("Truncating also deletes all later records."))
        .submit("Review");
  }

  private static LogServiceRepairPartitionRequest.Builder repair(Request request) {
    boolean cut = request.field("method").equals("cut");
    return LogServiceRepairPartitionRequest.newBuilder()
        .setTopic(request.query("topic"))
        .setExpectedTopicId(request.field(Dialog.TOPIC_ID))
        .setPartition(Request.smallNumber("The partition", request.query("partition")))
        .setOffset(Request.number("The offset", request.query("offset")))
        .setAction(cut ? RepairAction.REPAIR_ACTION_CUT : RepairAction.REPAIR_ACTION_SKIP);
  }

  public static Response review(Request request) {
    if (request.isConfirmed()) {
      return new Dialog("Repair " + partition(request), VERIFY)
          .add(new Progress(false, null))
          .carry("method", request.field("method"))
          .carry(Dialog.TOPIC_ID, request.field(Dialog.TOPIC_ID))
          .running(new Url(Url.of("verify/repair/run").path(), request.url().query()));
    }
    var repair = repair(request).setValidateOnly(true).build();
    var effect = LogServiceGrpc.newBlockingStub(request.admin()).repairPartition(repair);
    String option = repair.getAction() == RepairAction.REPAIR_ACTION_CUT ? "--cut " : "--skip ";
    return new Dialog("Repair " + partition(request) + "?", VERIFY)
        .text(
            "This removes %s from the log. The removed bytes (%s) are copied to the quarantine directory."
                .formatted(lost(effect), Cell.bytes(effect.getSetAsideBytes()).label()))
        .text(
            repair.getAction() == RepairAction.REPAIR_ACTION_CUT
                ? "Records that arrive before you confirm are removed too."
                : "")
        .warnings(effect.getJobWarningsList())
        .warnings(effect.getScheduleWarningsList())
        .command(
            new ShellCommand("log repair " + option + repair.getOffset(), repair.getTopic())
                + " "
                + repair.getPartition())
        .review(request.form())
        .carry(Dialog.TOPIC_ID, effect.getTopicId())
        .destroy("Repair");
  }

  private static String lost(LogServiceRepairPartitionResponse effect) {
    OffsetRange lost = effect.getLost();
    long count = lost.getToOffset() - lost.getFromOffset();
    return RecordCount.upTo(count)
        + (count == 0
            ? ""
            : " (offsets %d to %d)".formatted(lost.getFromOffset(), lost.getToOffset() - 1));
  }

  public static Response run(Request request) {
    var repair = repair(request).build();
    var logs =
        LogServiceGrpc.newBlockingStub(request.admin())
            .withDeadlineAfter(DEADLINE_MINUTES, TimeUnit.MINUTES);
    return new Response.Updates(page -> {
      page.send(new Progress(true, null));
      Alert result;
      try {
        var effect = logs.repairPartition(repair);
        boolean truncated =
            repair.getAction() == RepairAction.REPAIR_ACTION_CUT
                && effect.getLost().getToOffset() > effect.getLost().getFromOffset();
        String advice = truncated ? " " + LossAdvice.TEXT : "";
        String done = "Repaired. Removed " + lost(effect) + "." + advice;
        result =
            effect.getScheduleWarningsCount() == 0
                ? new Alert(Tone.GOOD, done)
                : new Alert(
                    Tone.WARNING,
                    done + " " + Sentence.of(String.join("; ", effect.getScheduleWarningsList())),
                    ScheduleViews.link(request, repair.getTopic()));
      } catch (StatusRuntimeException e) {
        result = new Alert(Tone.BAD, Problem.of(e).message());
      }
      page.send(new Progress(true, result));
    });
  }
}
