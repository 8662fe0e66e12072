package io.minikafka.cli.topic;

import io.minikafka.Counted;
import io.minikafka.admin.v1.Setting;
import io.minikafka.admin.v1.TopicServiceAddPartitionsRequest;
import io.minikafka.admin.v1.TopicServiceUpdateConfigRequest;
import io.minikafka.admin.v1.TopicServiceUpdateConfigResponse;
import io.minikafka.cli.command.ChangeCommand;
import io.minikafka.cli.option.ConsentOption;
import io.minikafka.cli.option.KeyValues;
import io.minikafka.cli.option.WholeNumber;
import io.minikafka.text.Units;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "alter",
    description = "Change a topic's configs or add partitions.",
    footer = {
      "",
      "Adding partitions changes which partition a key maps to. Partitions cannot be removed.",
      "A change that can delete records shows how many, and asks for confirmation.",
      "",
      "Examples:",
      "  minikafka topic alter access --config retention.ms=7d",
      "  minikafka topic alter access --reset retention.ms",
      "  minikafka topic alter access --partitions 16"
    })
final class TopicAlterCommand extends ChangeCommand {
  @Parameters(paramLabel = "TOPIC", description = "Topic name.")
  String topic = "";

  @Option(
      names = "--config",
      paramLabel = "KEY=VALUE",
      description = "Set a topic config. Accepts units (7d, 64MiB). Repeatable.")
  List<String> config = new ArrayList<>();

  @Option(
      names = "--reset",
      paramLabel = "KEY",
      description = "Reset a config to the broker's default. Repeatable.")
  List<String> reset = new ArrayList<>();

  @Option(
      names = "--partitions",
      paramLabel = "N",
      converter = WholeNumber.PartitionCount.class,
      description = "New partition count. At least the current count.")
  @Nullable Integer partitions;

  @Mixin ConsentOption consent;

  private final Warnings warnings = new Warnings();

  /** The ID of the topic that the preview showed. */
  private String topicId = "";

  @Override
  public Integer call() throws IOException {
    Map<String, String> set = KeyValues.parse(config, spec);
    reset.replaceAll(KeyValues::key);
    boolean settings = !set.isEmpty() || !reset.isEmpty();
    if (settings == (partitions != null)) {
      throw usageError("specify either --config and --reset, or --partitions");
    }
    if (partitions != null) {
      addPartitions(partitions);
      return 0;
    }
    if (KeyValues.retentionTypo(config).isPresent()) {
      refuseChangedTypo(set);
    }
    return changeSettings(set);
  }

  /** A retention that the topic already has is not a typo. */
  private void refuseChangedTypo(Map<String, String> set) throws IOException {
    Map<String, String> changed = new HashMap<>(set);
    admin
        .describeTopic(topic)
        .getSettingsList()
        .forEach(now -> changed.remove(now.getKey(), now.getValue()));
    List<String> options =
        config.stream()
            .filter(option -> changed.containsKey(KeyValues.key(option.split("=", 2)[0])))
            .toList();
    Optional<String> typo = KeyValues.retentionTypo(options);
    if (typo.isPresent()) {
      throw usageError(typo.get());
    }
  }

  private int changeSettings(Map<String, String> set) throws IOException {
    TopicServiceUpdateConfigRequest request =
        TopicServiceUpdateConfigRequest.newBuilder()
            .setName(topic)
            .putAllSet(set)
            .addAllReset(reset)
            .setAllowScheduleConversion(true)
            .setValidateOnly(dryRun)
            .build();
    if (!dryRun && !consent.yes && !confirm(request)) {
      return 1;
    }
    TopicServiceUpdateConfigResponse answer =
        admin.call(
            stub -> stub.updateConfig(request.toBuilder().setExpectedTopicId(topicId).build()));
    RestoreText.warn(err(), answer.getUndoWarning());
    warnings.print(err(), answer.getScheduleWarningsList());
    if (dryRun && !output.isTextOnTerminal()) {
      RecordLoss.of(admin, request).warnOfJobs(err());
    }
    if (output.isJson()) {
      TopicJson.topic(answer.getTopic())
          .put("dryRun", dryRun)
          .put("settings", TopicJson.settings(answer.getSettingsList()))
          .print();
      return 0;
    }
    printSettings(request, answer);
    if (dryRun && output.isTextOnTerminal()) {
      RecordLoss.of(admin, request).print(out());
    }
    return 0;
  }

  private boolean confirm(TopicServiceUpdateConfigRequest change) throws IOException {
    RecordLoss loss = RecordLoss.of(admin, change);
    if (consent.asks() && loss.isPossible()) {
      var validation = change.toBuilder().setValidateOnly(true).build();
      var validated = admin.call(stub -> stub.updateConfig(validation));
      topicId = validated.getTopic().getId();
      printSettings(validation, validated);
      warnings.print(err(), validated.getScheduleWarningsList());
      loss.print(out());
      loss.checkUndo(out());
      return consent.isGiven(spec, "change " + topic);
    }
    if (loss.convertsToSchedule()) {
      return consent.isGiven(
          spec,
          "turn %s into a schedule, which runs its records as jobs and cannot be undone"
              .formatted(topic));
    }
    loss.warnOfJobs(err());
    // A script may lower a limit that no record has reached yet, as it does for a new topic.
    return loss.isZero()
        || consent.isGiven(spec, "change %s, which can delete %s".formatted(topic, loss.amount()));
  }

  private void printSettings(
      TopicServiceUpdateConfigRequest request, TopicServiceUpdateConfigResponse answer) {
    PrintWriter out = out();
    for (Setting setting : answer.getSettingsList()) {
      if (request.containsSet(setting.getKey()) || reset.contains(setting.getKey())) {
        out.println(
            "%s %s = %s (%s)"
                .formatted(
                    request.getValidateOnly() ? "would be:" : "is now:",
                    setting.getKey(),
                    Units.format(setting.getKey(), setting.getValue()),
                    TopicJson.source(setting)));
      }
    }
  }

  private void addPartitions(int count) throws IOException {
    TopicServiceAddPartitionsRequest request =
        TopicServiceAddPartitionsRequest.newBuilder()
            .setName(topic)
            .setPartitionCount(count)
            .setValidateOnly(dryRun)
            .build();
    var answer = admin.call(stub -> stub.addPartitions(request));
    RestoreText.warn(err(), answer.getOrderWarning());
    printResult(
        TopicJson.topic(answer.getTopic()).put("dryRun", dryRun),
        "%s %s %s".formatted(topic, dryRun ? "would have" : "has", Counted.of(count, "partition")));
  }
}
