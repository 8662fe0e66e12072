package io.minikafka.cli.group;

import io.minikafka.admin.v1.GroupServiceUpdateConfigRequest;
import io.minikafka.admin.v1.GroupSetting;
import io.minikafka.cli.command.ChangeCommand;
import io.minikafka.cli.option.KeyValues;
import io.minikafka.text.Units;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "alter",
    description = "Change a group's configs.",
    footer = {
      "",
      "The group need not exist. Members get the change with their next heartbeat.",
      "",
      "Examples:",
      "  minikafka group alter jobs --config consumer.session.timeout.ms=10s",
      "  minikafka group alter jobs --reset consumer.session.timeout.ms"
    })
final class GroupAlterCommand extends ChangeCommand {
  @Parameters(paramLabel = "GROUP", description = "Group name.")
  String group = "";

  @Option(
      names = "--config",
      paramLabel = "KEY=VALUE",
      description = "Set a group config. Accepts units (30s). Repeatable.")
  List<String> config = new ArrayList<>();

  @Option(
      names = "--reset",
      paramLabel = "KEY",
      description = "Reset a config to its default. Repeatable.")
  List<String> reset = new ArrayList<>();

  @Override
  public Integer call() throws IOException {
    if (config.isEmpty() && reset.isEmpty()) {
      throw usageError("specify --config or --reset");
    }
    reset.replaceAll(KeyValues::key);
    var request =
        GroupServiceUpdateConfigRequest.newBuilder()
            .setGroup(group)
            .putAllSet(KeyValues.parse(config, spec))
            .addAllReset(reset)
            .setValidateOnly(dryRun)
            .build();
    var response = admin.groups(stub -> stub.updateConfig(request));
    List<GroupSetting> settings = response.getSettingsList();
    printResult(
        GroupConfigsCommand.json(group, settings).put("dryRun", dryRun),
        settings.stream()
            .filter(one -> request.containsSet(one.getKey()) || reset.contains(one.getKey()))
            .map(this::inWords)
            .collect(Collectors.joining(", ", dryRun ? "would be: " : "is now: ", "")));
    response.getWarningsList().forEach(warning -> err().println("warning: " + warning));
    return 0;
  }

  private String inWords(GroupSetting one) {
    return "%s = %s (%s)"
        .formatted(
            one.getKey(),
            Units.format(one.getKey(), one.getValue()),
            GroupConfigsCommand.source(one));
  }
}
