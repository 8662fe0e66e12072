package io.minikafka.cli.group;

import io.minikafka.admin.v1.CommittedPartition;
import io.minikafka.cli.command.CallFailedException;
import io.minikafka.cli.command.ChangeCommand;
import io.minikafka.cli.option.ConsentOption;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.cli.output.StandardOutput;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** What the commands that delete of a group have in common: show, ask, delete, tell. */
abstract class GroupDeletion extends ChangeCommand {
  @Parameters(paramLabel = "GROUP", description = "Group name.")
  String group = "";

  @Mixin ConsentOption consent;

  GroupDeletion() {}

  /**
   * Makes the call.
   *
   * @return what goes
   */
  abstract List<CommittedPartition> delete(boolean validateOnly) throws IOException;

  abstract String action();

  /** What follows "deleted". */
  abstract String inWords(List<CommittedPartition> deleted);

  @Override
  public final Integer call() throws IOException {
    List<CommittedPartition> offsets = deleteIdle(true);
    output
        .forPeople(spec, !dryRun && !consent.yes)
        .ifPresent(to -> ResetOutput.committed(to, offsets));
    if (dryRun) {
      tell(offsets);
      return 0;
    }
    if (!consent.isGiven(spec, action())) {
      return 1;
    }
    tellForSure(deleteIdle(false));
    return 0;
  }

  private List<CommittedPartition> deleteIdle(boolean validateOnly) throws IOException {
    try {
      return delete(validateOnly);
    } catch (CallFailedException e) {
      throw e.hint(CallFailedException.GROUP_IN_USE, "stop the members first");
    }
  }

  private void tell(List<CommittedPartition> deleted) {
    printResult(json(deleted), (dryRun ? "would delete " : "deleted ") + inWords(deleted));
  }

  /** What is gone is known to nobody else. */
  private void tellForSure(List<CommittedPartition> deleted) {
    tell(deleted);
    if (!output.isJson()) {
      return;
    }
    try {
      StandardOutput.check(out());
    } catch (IOException e) {
      err().println(json(deleted));
    }
  }

  private JsonObject json(List<CommittedPartition> deleted) {
    return new JsonObject()
        .put("group", group)
        .put("dryRun", dryRun)
        .putAll(ResetOutput.committed(deleted));
  }
}
