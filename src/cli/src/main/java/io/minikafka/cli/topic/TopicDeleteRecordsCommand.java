package io.minikafka.cli.topic;

import io.minikafka.admin.v1.DeleteRecordsResult;
import io.minikafka.admin.v1.DeleteRecordsTarget;
import io.minikafka.admin.v1.TopicServiceDeleteRecordsRequest;
import io.minikafka.admin.v1.TopicServiceDeleteRecordsResponse;
import io.minikafka.cli.command.ChangeCommand;
import io.minikafka.cli.option.ConsentOption;
import io.minikafka.cli.option.PartitionParameters;
import io.minikafka.cli.option.WholeNumber;
import io.minikafka.cli.output.JsonObject;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "delete-records",
    description = "Delete the oldest records of a partition.",
    footer = {
      "",
      "Shows how many records will be deleted and asks for confirmation.",
      "",
      "Examples:",
      "  minikafka topic delete-records access 0 --before 5000 --yes",
      "  minikafka topic delete-records access 0 --before -1 --dry-run"
    })
final class TopicDeleteRecordsCommand extends ChangeCommand {
  @Mixin PartitionParameters of;

  @Option(
      names = "--before",
      paramLabel = "OFFSET",
      required = true,
      converter = WholeNumber.OffsetOrEnd.class,
      description = "Delete records before this offset; -1 means the high watermark.")
  long before;

  @Mixin ConsentOption consent;

  private final Warnings warnings = new Warnings();

  /** The ID of the topic that the preview showed. */
  private String topicId = "";

  @Override
  public Integer call() throws IOException {
    if (!dryRun && !consent.yes && !confirm()) {
      return 1;
    }
    TopicServiceDeleteRecordsResponse answer =
        admin.call(stub -> stub.deleteRecords(request(dryRun)));
    RestoreText.warn(err(), answer.getUndoWarning());
    warnings.print(err(), answer.getScheduleWarningsList());
    if (dryRun && !output.isTextOnTerminal()) {
      RecordLoss.of(admin, request(true)).warnOfJobs(err());
    }
    for (DeleteRecordsResult result : answer.getResultsList()) {
      printResult(
          JsonObject.of(of.topic, result.getPartition())
              .put("logStartOffset", result.getLogStartOffset())
              .put("dryRun", dryRun),
          "%s-%d %s at offset %d"
              .formatted(
                  of.topic,
                  result.getPartition(),
                  dryRun ? "would begin" : "now begins",
                  result.getLogStartOffset()));
    }
    if (dryRun && output.isTextOnTerminal()) {
      RecordLoss.of(admin, request(true)).print(out());
    }
    return 0;
  }

  private boolean confirm() throws IOException {
    // Resolves -1 now, so that the records that arrive during the prompt are kept.
    var validated = admin.call(stub -> stub.deleteRecords(request(true)));
    before = validated.getResults(0).getLogStartOffset();
    topicId = validated.getTopicId();
    warnings.print(err(), validated.getScheduleWarningsList());
    RecordLoss loss = RecordLoss.of(admin, request(true));
    if (consent.asks()) {
      out().println("%s-%d would begin at offset %d".formatted(of.topic, of.partition, before));
      loss.print(out());
      loss.checkUndo(out());
    } else if (loss.isZero()) {
      return true;
    } else {
      loss.warnOfJobs(err());
    }
    return consent.isGiven(
        spec, "delete %s of %s-%d".formatted(loss.amount(), of.topic, of.partition));
  }

  private TopicServiceDeleteRecordsRequest request(boolean validateOnly) {
    return TopicServiceDeleteRecordsRequest.newBuilder()
        .setName(of.topic)
        .setExpectedTopicId(topicId)
        .addTargets(
            DeleteRecordsTarget.newBuilder().setPartition(of.partition).setBeforeOffset(before))
        .setValidateOnly(validateOnly)
        .build();
  }
}
