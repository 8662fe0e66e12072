package io.minikafka.cli.group;

import io.minikafka.Counted;
import io.minikafka.admin.v1.GroupServiceApplyOffsetResetRequest;
import io.minikafka.admin.v1.GroupServicePlanOffsetResetRequest;
import io.minikafka.admin.v1.GroupServicePlanOffsetResetResponse;
import io.minikafka.admin.v1.TopicPartitions;
import io.minikafka.cli.command.CallFailedException;
import io.minikafka.cli.command.ChangeCommand;
import io.minikafka.cli.option.ConsentOption;
import io.minikafka.cli.option.PartitionsConverter;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.cli.output.ShellCommand;
import io.minikafka.text.Listing;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "reset",
    description = "Preview and reset a group's committed offsets.",
    footer = {
      "",
      "Without --topic, resets every partition that the group has committed or"
          + " subscribed to, plus those committed by --to-group. Creates the group if needed."
          + " Shows the plan and asks for confirmation; with --output json, that preview goes"
          + " to standard error.",
      "",
      "Examples:",
      "  minikafka group reset invoices --to-earliest --topic orders --dry-run",
      "  minikafka group reset invoices --to-time 2026-01-31T12:00:00Z --yes",
      "  minikafka group reset invoices --to-latest --dry-run --output json > plan",
      "  minikafka group reset invoices --from-file plan --yes",
      "  minikafka group reset invoices --to-current --dry-run --output json > before",
      "  minikafka group reset invoices --shift-by -100 --topic orders:0,3",
      "  minikafka group reset invoices --to-group trial --force",
      "  minikafka group undo invoices"
    })
final class GroupResetCommand extends ChangeCommand {
  /** A message names no more members. */
  private static final int NAMED_MEMBERS = 5;

  @Parameters(paramLabel = "GROUP", description = "Group name.")
  String group = "";

  @ArgGroup(multiplicity = "1", order = 1)
  ResetTargetOptions target = new ResetTargetOptions();

  @Option(
      names = "--topic",
      paramLabel = "TOPIC[:N,N…]",
      converter = PartitionsConverter.class,
      description = "Limit to a topic or some of its partitions. Repeatable.")
  List<TopicPartitions> topics = new ArrayList<>();

  @Option(
      names = "--force",
      description = "Reset even if the group has members; they continue from the new offsets.")
  boolean force;

  @Mixin ConsentOption consent;

  @Override
  public Integer call() throws IOException {
    GroupServicePlanOffsetResetRequest.Builder request =
        GroupServicePlanOffsetResetRequest.newBuilder().setGroup(group).addAllPartitions(topics);
    List<String> warnings = new ArrayList<>();
    target.target(request, warnings::add);
    GroupServicePlanOffsetResetResponse plan =
        admin.groups(stub -> stub.planOffsetReset(request.build())).toBuilder()
            .addAllWarnings(warnings)
            .build();

    output
        .forPeople(spec, !dryRun && !consent.yes)
        .ifPresent(to -> ResetOutput.table(to, plan.getPartitionsList(), plan.getWarningsList()));
    if (dryRun) {
      if (isInUse(plan) && !output.isJson()) {
        out().println(inUse(plan.getMembersList()));
      }
      printResult(json(plan, 0), "no changes made");
      return 0;
    }
    if (isInUse(plan)) {
      throw CallFailedException.groupInUse(inUse(plan.getMembersList()));
    }
    if (!consent.isGiven(spec, "reset group %s".formatted(group))) {
      return 1;
    }
    var apply =
        GroupServiceApplyOffsetResetRequest.newBuilder().setToken(plan.getToken()).setForce(force);
    int changed =
        admin.groups(stub -> stub.applyOffsetReset(apply.build())).getChangedPartitionCount();
    printResult(
        json(plan, changed),
        changed == 0
            ? "no changes made" + ResetOutput.whyNothing(group, plan.getPartitionsList())
            : "reset %s of group %s; to revert, run: %s"
                .formatted(
                    Counted.of(changed, "partition"),
                    group,
                    new ShellCommand("minikafka group undo", group)));
    return 0;
  }

  private boolean isInUse(GroupServicePlanOffsetResetResponse plan) {
    return plan.getMembersCount() > 0 && !force;
  }

  private String inUse(List<String> members) {
    return "group %s has %s: %s; use --force to reset it anyway"
        .formatted(group, Counted.of(members.size(), "member"), Listing.of(members, NAMED_MEMBERS));
  }

  private JsonObject json(GroupServicePlanOffsetResetResponse plan, int changed) {
    return new JsonObject()
        .put("group", group)
        .put("dryRun", dryRun)
        .put("state", Formats.state(plan.getState()))
        .put("memberIds", plan.getMembersList())
        .putIf(!dryRun, "changedPartitionCount", changed)
        .putAll(ResetOutput.json(plan.getPartitionsList(), plan.getWarningsList()));
  }
}
