package io.minikafka.cli.log;

import io.minikafka.admin.v1.LogServiceRepairPartitionRequest;
import io.minikafka.admin.v1.LogServiceRepairPartitionResponse;
import io.minikafka.admin.v1.RepairAction;
import io.minikafka.cli.command.ChangeCommand;
import io.minikafka.cli.option.ConsentOption;
import io.minikafka.cli.option.PartitionParameters;
import io.minikafka.cli.option.WholeNumber;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.cli.output.ShellCommand;
import io.minikafka.cli.topic.RestoreText;
import io.minikafka.text.LossAdvice;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "repair",
    description = "Repair a partition by skipping or truncating a corrupt range.",
    footer = {
      "",
      "Shows the plan and asks for confirmation. Removed bytes are backed up first.",
      "",
      "Examples:",
      "  minikafka log repair access 0 --skip 1200 --dry-run",
      "  minikafka log repair access 0 --skip 1200",
      "  minikafka log repair access 0 --cut 5000 --yes"
    })
final class LogRepairCommand extends ChangeCommand {
  @Mixin PartitionParameters of;

  @ArgGroup(multiplicity = "1")
  Way way = new Way();

  /** What is to become of the damage. */
  static final class Way {
    @Option(
        names = "--skip",
        paramLabel = "OFFSET",
        converter = WholeNumber.Offset.class,
        required = true,
        description = "Skip the corrupt range at this offset and keep all other records.")
    @Nullable Long skip;

    @Option(
        names = "--cut",
        paramLabel = "OFFSET",
        converter = WholeNumber.Offset.class,
        required = true,
        description =
            "Truncate the log at the corrupt range at this offset, discarding all later records.")
    @Nullable Long cut;
  }

  @Mixin ConsentOption consent;

  /** The ID of the topic that the preview showed. */
  private String topicId = "";

  @Override
  public Integer call() throws IOException {
    if (dryRun) {
      print(ask(true), true);
      return 0;
    }
    if (!consent.yes) {
      LogServiceRepairPartitionResponse validated = ask(true);
      topicId = validated.getTopicId();
      List<String> plan = describe(validated, true);
      output.forPeople(spec, true).ifPresent(to -> plan.forEach(to::println));
    }
    if (!consent.isGiven(spec, "apply this repair")) {
      return 1;
    }
    LogServiceRepairPartitionResponse repair = ask(false);
    print(repair, false);
    if (way.cut != null && repair.getLost().getToOffset() > repair.getLost().getFromOffset()) {
      output.forPeople(spec, true).ifPresent(to -> LossAdvice.LINES.forEach(to::println));
    }
    return 0;
  }

  private LogServiceRepairPartitionResponse ask(boolean validateOnly) throws IOException {
    Long skip = way.skip;
    Long cut = way.cut;
    LogServiceRepairPartitionRequest request =
        LogServiceRepairPartitionRequest.newBuilder()
            .setTopic(of.topic)
            .setExpectedTopicId(topicId)
            .setPartition(of.partition)
            .setAction(
                skip == null ? RepairAction.REPAIR_ACTION_CUT : RepairAction.REPAIR_ACTION_SKIP)
            .setOffset(skip != null ? skip : cut == null ? 0 : cut)
            .setValidateOnly(validateOnly)
            .build();
    return admin.logs(stub -> stub.repairPartition(request));
  }

  private void print(LogServiceRepairPartitionResponse repair, boolean isPlan) throws IOException {
    printResult(
        JsonObject.of(of.topic, of.partition)
            .put("dryRun", isPlan)
            .put("action", way.skip == null ? "cut" : "skip")
            .put("damage", Formats.damageJson(repair.getRange()))
            .put(
                "lost",
                new JsonObject()
                    .putRange(repair.getLost().getFromOffset(), repair.getLost().getToOffset()))
            .put("logEndOffset", repair.getLogEndOffset())
            .put("setAsideBytes", repair.getSetAsideBytes())
            .put("copies", repair.getCopiesList())
            .put("rewrittenFiles", repair.getRewrittenFilesList())
            .put("removedFiles", repair.getRemovedFilesList())
            .putIf(repair.getJobWarningsCount() > 0, "jobWarnings", repair.getJobWarningsList()),
        describe(repair, isPlan).toArray(String[]::new));
  }

  private List<String> describe(LogServiceRepairPartitionResponse repair, boolean isPlan)
      throws IOException {
    long from = repair.getLost().getFromOffset();
    long count = repair.getLost().getToOffset() - from;
    String was = isPlan ? "would be" : "was";
    String were = isPlan ? "would be" : "were";
    String lost =
        "offsets %d to %d (%d) %s discarded".formatted(from, from + count - 1, count, were);
    String copies =
        repair.getCopiesCount() == 0 ? "" : ": " + String.join(", ", repair.getCopiesList());
    List<String> lines = new ArrayList<>();
    lines.add(
        "%s-%d: %s".formatted(of.topic, of.partition, count == 0 ? "no offset is lost" : lost));
    lines.add("  the log ends at offset " + repair.getLogEndOffset());
    lines.add("  %,d bytes %s backed up%s".formatted(repair.getSetAsideBytes(), were, copies));
    repair
        .getRewrittenFilesList()
        .forEach(name -> lines.add("  %s %s rewritten".formatted(name, was)));
    repair.getRemovedFilesList().forEach(name -> lines.add("  %s %s deleted".formatted(name, was)));
    repair.getJobWarningsList().forEach(warning -> lines.add("  " + warning));
    repair.getScheduleWarningsList().forEach(warning -> lines.add("  " + warning));
    if (isPlan && count > 0) {
      admin
          .call(stub -> RestoreText.lastSoundPoint(stub, of.topic))
          .ifPresent(point ->
              lines.add(
                  "%s: minikafka %s"
                      .formatted(
                          RestoreText.restoreAdvice(point),
                          new ShellCommand("topic restore", of.topic)
                              .option("--at", Formats.instant(point.getTime()))
                              .option("--as", of.topic + "-old"))));
    }
    return lines;
  }
}
