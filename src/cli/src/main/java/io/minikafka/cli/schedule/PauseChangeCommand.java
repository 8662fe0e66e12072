package io.minikafka.cli.schedule;

import io.minikafka.admin.v1.Schedule;
import io.minikafka.cli.command.ChangeCommand;
import picocli.CommandLine.Parameters;

/** What {@code pause} and {@code resume} share. */
abstract class PauseChangeCommand extends ChangeCommand {
  @Parameters(paramLabel = "SCHEDULE", description = "The schedule's topic.")
  String topic = "";

  int print(Schedule after, boolean changed, String verb, String ifUnchanged) {
    String action = dryRun ? "would " + verb : verb + "d";
    printResult(
        ScheduleOutput.json(after).put("changed", changed).put("dryRun", dryRun),
        changed ? action + " " + topic : topic + " " + ifUnchanged);
    if (!after.getPaused() && !after.getBlockedReason().isEmpty() && !dryRun) {
      err().println("due jobs still wait: " + after.getBlockedReason());
    }
    return 0;
  }
}
