package io.minikafka.console.schedule;

import io.minikafka.admin.v1.PreviewMode;
import io.minikafka.admin.v1.TopicServiceGrpc;
import io.minikafka.admin.v1.TopicServiceUpdateConfigRequest;
import io.minikafka.cli.output.ShellCommand;
import io.minikafka.cli.topic.RecordLoss;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Alert;
import io.minikafka.console.ui.Cell;
import io.minikafka.console.ui.Dialog;
import io.minikafka.console.ui.Facts;
import io.minikafka.console.ui.Field;
import io.minikafka.console.ui.Response;
import io.minikafka.console.view.ScheduleViews;
import io.minikafka.console.view.Urls;
import io.minikafka.text.Pasted;

/** Turns an ordinary topic into a schedule, such as one that a producer has auto-created. */
final class ConvertAction {
  private ConvertAction() {}

  static Dialog ask(Request request) {
    return dialog(request, "Convert %s to a schedule")
        .text("A schedule copies each record to its target at the record's timestamp.")
        .add(Field.text("target", "Target topic").mandatory())
        .submit("Review");
  }

  static Response convert(Request request) {
    String name = request.name();
    String target = Pasted.trim(request.field("target"));
    if (target.isEmpty()) {
      throw Request.invalid("Enter the target topic.");
    }
    var update =
        TopicServiceUpdateConfigRequest.newBuilder()
            .setName(name)
            .putSet(ScheduleViews.TARGET, target)
            .setAllowScheduleConversion(true);
    if (ScheduleViews.find(request, name).isPresent()) {
      throw Request.invalid(name + " is a schedule already. Change its target under Settings.");
    }
    if (request.isConfirmed()) {
      update.setExpectedTopicId(request.field(Dialog.TOPIC_ID));
    } else {
      update.setValidateOnly(true).setPreviewMode(PreviewMode.PREVIEW_MODE_COUNT);
    }
    var response = TopicServiceGrpc.newBlockingStub(request.admin()).updateConfig(update.build());
    if (request.isConfirmed()) {
      return new Response.Redirect(ScheduleViews.home(request, name), name + " is now a schedule.")
          .warnings(response.getScheduleWarningsList());
    }
    return dialog(request, "Convert %s to a schedule?")
        .add(Facts.list("").add("Target", Cell.text(target)))
        .add(Alert.warning(RecordLoss.text(response.getPreview())))
        .warnings(response.getScheduleWarningsList())
        .command(
            new ShellCommand("topic alter", name)
                .option("--config", ScheduleViews.TARGET + "=" + target))
        .review(request.form())
        .carry(Dialog.TOPIC_ID, response.getTopic().getId())
        .destroy("Convert");
  }

  private static Dialog dialog(Request request, String title) {
    return new Dialog(title.formatted(request.name()), Urls.topic(request.name(), "/settings"));
  }
}
