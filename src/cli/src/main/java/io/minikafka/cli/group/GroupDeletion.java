package io.minikafka.cli.group;

import io.minikafka.admin.v1.CommittedPartition;
import io.minikafka.cli.command.CallFailedException;
import io.minikafka.cli.command.ChangeCommand;
import io.minikafka.cli.option.ConsentOption;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.cli.output.StandardOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Mixin;

/** Deletes groups or some of their offsets, after one preview and one confirmation. */
abstract class GroupDeletion extends ChangeCommand {
  @Mixin ConsentOption consent;

  /**
   * @param digest identifies the offsets to the broker
   */
  record Offsets(
      String group, List<CommittedPartition> list, String digest, List<String> warnings) {}

  GroupDeletion() {}

  abstract List<String> groups();

  /**
   * @param expectedDigest that of the preview, or empty for the preview itself
   */
  abstract Offsets delete(String group, String expectedDigest, boolean validateOnly)
      throws IOException;

  abstract String action();

  /** What follows "deleted". */
  abstract String inWords(Offsets deleted);

  @Override
  public final Integer call() throws IOException {
    List<Offsets> previews = new ArrayList<>();
    for (String group : groups()) {
      previews.add(deleteIdle(group, "", true));
    }
    for (Offsets preview : previews) {
      output
          .forPeople(spec, !dryRun && !consent.yes)
          .ifPresent(to -> {
            if (previews.size() > 1) {
              to.println("group %s:".formatted(preview.group));
            }
            ResetOutput.committed(to, preview.list);
            preview.warnings.forEach(to::println);
          });
      if (dryRun) {
        tell(preview);
      }
    }
    if (dryRun) {
      return 0;
    }
    if (!consent.isGiven(spec, action())) {
      return 1;
    }
    for (Offsets preview : previews) {
      tellForSure(deleteIdle(preview.group, preview.digest, false));
    }
    return 0;
  }

  private Offsets deleteIdle(String group, String expectedDigest, boolean validateOnly)
      throws IOException {
    try {
      return delete(group, expectedDigest, validateOnly);
    } catch (CallFailedException e) {
      throw e.hint(CallFailedException.GROUP_IN_USE, "stop the members first");
    }
  }

  private void tell(Offsets deleted) {
    printResult(json(deleted), (dryRun ? "would delete " : "deleted ") + inWords(deleted));
  }

  /** The output is the only copy of the offsets, so it goes to standard error if it fails. */
  private void tellForSure(Offsets deleted) {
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

  private JsonObject json(Offsets deleted) {
    return new JsonObject()
        .put("group", deleted.group)
        .put("dryRun", dryRun)
        .putAll(ResetOutput.committed(deleted.list))
        .putIf(!deleted.warnings.isEmpty(), "warnings", deleted.warnings);
  }
}
