package io.minikafka.cli.topic;

import io.minikafka.admin.v1.DeleteRecordsResult;
import io.minikafka.admin.v1.DeleteRecordsTarget;
import io.minikafka.admin.v1.TopicServiceDeleteRecordsRequest;
import io.minikafka.admin.v1.TopicServiceDeleteRecordsResponse;
import io.minikafka.cli.command.ChangeCommand;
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
      "Examples:",
      "  minikafka topic delete-records access 0 --before 5000",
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

  @Override
  public Integer call() throws IOException {
    TopicServiceDeleteRecordsRequest request =
        TopicServiceDeleteRecordsRequest.newBuilder()
            .setName(of.topic)
            .addTargets(
                DeleteRecordsTarget.newBuilder().setPartition(of.partition).setBeforeOffset(before))
            .setValidateOnly(dryRun)
            .build();
    TopicServiceDeleteRecordsResponse answer = admin.call(stub -> stub.deleteRecords(request));
    RestoreText.warn(err(), answer.getUndoWarning());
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
    return 0;
  }
}
