package io.minikafka.cli.group;

import io.minikafka.admin.v1.GroupServiceUndoOffsetResetRequest;
import io.minikafka.admin.v1.GroupServiceUndoOffsetResetResponse;
import io.minikafka.cli.command.CallFailedException;
import io.minikafka.cli.command.ChangeCommand;
import io.minikafka.cli.option.ConsentOption;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.cli.output.ShellCommand;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "undo",
    description = "Undo a group's last offset reset.",
    footer = {
      "",
      "Restores all partitions or none, and fails if the group has moved its offsets"
          + " since the reset. A reset can be undone once, even after a broker restart. Shows"
          + " the plan and asks for confirmation.",
      "",
      "Examples:",
      "  minikafka group undo invoices --dry-run",
      "  minikafka group undo invoices --yes"
    })
final class GroupUndoCommand extends ChangeCommand {
  @Parameters(paramLabel = "GROUP", description = "Group name.")
  String group = "";

  @Option(
      names = "--force",
      description = "Undo even if the group has members; they continue from the old offsets.")
  boolean force;

  @Mixin ConsentOption consent;

  @Override
  public Integer call() throws IOException {
    GroupServiceUndoOffsetResetResponse trial = undo(request().setValidateOnly(true));

    output
        .forPeople(spec, !dryRun && !consent.yes)
        .ifPresent(to -> {
          to.println("group %s was reset at %s".formatted(group, Formats.time(trial.getResetAt())));
          ResetOutput.table(to, trial.getPartitionsList(), List.of());
        });
    if (dryRun) {
      printResult(json(trial), "no changes made");
      return 0;
    }
    if (!consent.isGiven(spec, "undo that reset of group %s".formatted(group))) {
      return 1;
    }
    GroupServiceUndoOffsetResetResponse done =
        undo(request().setExpectedResetAt(trial.getResetAt()));
    printResult(
        json(done),
        done.getGroupGone()
            ? "undone: deleted group %s, which the reset had created".formatted(group)
            : "undone");
    return 0;
  }

  private GroupServiceUndoOffsetResetRequest.Builder request() {
    return GroupServiceUndoOffsetResetRequest.newBuilder().setGroup(group).setForce(force);
  }

  private GroupServiceUndoOffsetResetResponse undo(
      GroupServiceUndoOffsetResetRequest.Builder request) throws IOException {
    try {
      return admin.groups(stub -> stub.undoOffsetReset(request.build()));
    } catch (CallFailedException e) {
      String instead =
          "nothing was undone; use %s instead"
              .formatted(new ShellCommand("group reset", group).option("--to-offset", "N"));
      throw e.hint(CallFailedException.GROUP_IN_USE, "use --force to undo anyway")
          .hint(
              CallFailedException.STATE_MOVED,
              request.getValidateOnly() ? instead : "run the command again for a new preview");
    }
  }

  private JsonObject json(GroupServiceUndoOffsetResetResponse answer) {
    return new JsonObject()
        .put("group", group)
        .put("dryRun", dryRun)
        .put("resetAt", answer.getResetAt())
        .put("groupGone", answer.getGroupGone())
        .putAll(ResetOutput.json(answer.getPartitionsList(), List.of()));
  }
}
