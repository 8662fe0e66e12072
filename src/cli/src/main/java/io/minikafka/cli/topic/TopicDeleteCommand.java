package io.minikafka.cli.topic;

import io.minikafka.Counted;
import io.minikafka.admin.v1.Topic;
import io.minikafka.admin.v1.TopicServiceDeleteRequest;
import io.minikafka.cli.command.ChangeCommand;
import io.minikafka.cli.option.ConsentOption;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "delete",
    description = "Delete a topic and all its records.",
    footer = {
      "",
      "Shows what will be deleted and asks for confirmation.",
      "Only a broker with a bucket can undo it, with 'minikafka topic restore'.",
      "",
      "Examples:",
      "  minikafka topic delete access",
      "  minikafka topic delete access --yes"
    })
final class TopicDeleteCommand extends ChangeCommand {
  @Parameters(paramLabel = "TOPIC", description = "Topic name.")
  String topic = "";

  @Mixin ConsentOption consent;

  private final Warnings warnings = new Warnings();

  @Override
  public Integer call() throws IOException {
    if (!dryRun && !consent.yes) {
      Topic found = delete(true);
      output.forPeople(spec, true).ifPresent(to -> to.println("would delete " + inWords(found)));
      if (consent.asks()) {
        RecordLoss loss = RecordLoss.of(admin, request(true));
        loss.print(out());
        loss.checkUndo(out());
      }
    }
    if (!dryRun && !consent.isGiven(spec, "delete %s and all its records".formatted(topic))) {
      return 1;
    }
    Topic deleted = delete(dryRun);
    printResult(
        TopicJson.topic(deleted).put("dryRun", dryRun),
        dryRun ? "would delete " + inWords(deleted) : "deleted " + deleted.getName());
    if (dryRun && output.isTextOnTerminal()) {
      RecordLoss.of(admin, request(true)).print(out());
    }
    return 0;
  }

  private TopicServiceDeleteRequest request(boolean validateOnly) {
    return TopicServiceDeleteRequest.newBuilder()
        .setName(topic)
        .setValidateOnly(validateOnly)
        .build();
  }

  private Topic delete(boolean validateOnly) throws IOException {
    var response = admin.call(stub -> stub.delete(request(validateOnly)));
    RestoreText.warn(err(), response.getUndoWarning());
    warnings.print(err(), response.getScheduleWarningsList());
    return response.getTopic();
  }

  private static String inWords(Topic found) {
    return "%s with %s, id %s"
        .formatted(
            found.getName(), Counted.of(found.getPartitionCount(), "partition"), found.getId());
  }
}
