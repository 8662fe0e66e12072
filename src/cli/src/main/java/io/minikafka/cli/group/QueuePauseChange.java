package io.minikafka.cli.group;

import io.minikafka.admin.v1.QueueStatus;
import io.minikafka.cli.command.ChangeCommand;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.text.Printable;
import picocli.CommandLine.Parameters;

/** What {@code pause} and {@code resume} share. */
abstract class QueuePauseChange extends ChangeCommand {
  @Parameters(paramLabel = "GROUP", description = "Group name.")
  String group = "";

  int print(QueueStatus after, boolean changed, String verb, String ifUnchanged) {
    String name = Printable.of(group);
    String action = dryRun ? "would " + verb : verb + "d";
    printResult(
        new JsonObject()
            .put("group", group)
            .put("queue", after)
            .put("changed", changed)
            .put("dryRun", dryRun),
        "%s: %s"
            .formatted(
                changed ? action + " " + name : name + " " + ifUnchanged,
                QueueOutput.inWords(after.getCounts())));
    return 0;
  }
}
