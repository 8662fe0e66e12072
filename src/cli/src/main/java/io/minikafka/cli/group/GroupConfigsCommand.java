package io.minikafka.cli.group;

import io.minikafka.admin.v1.GroupServiceDescribeConfigRequest;
import io.minikafka.admin.v1.GroupSetting;
import io.minikafka.cli.command.AdminCommand;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.cli.output.Table;
import io.minikafka.text.Units;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "configs",
    description = "Show a group's configs and their valid values.",
    footer = {"", "The group need not exist.", "", "Examples:", "  minikafka group configs jobs"})
final class GroupConfigsCommand extends AdminCommand {
  private static final Pattern NUMBER = Pattern.compile("\\d+");

  @Parameters(paramLabel = "GROUP", description = "Group name.")
  String group = "";

  @Override
  public Integer call() throws IOException {
    var request = GroupServiceDescribeConfigRequest.newBuilder().setGroup(group).build();
    List<GroupSetting> settings =
        admin.groups(stub -> stub.describeConfig(request)).getSettingsList();
    if (output.isJson()) {
      json(group, settings).print();
      return 0;
    }
    Table table = new Table("SETTING", "VALUE", "FROM", "ALLOWED");
    for (GroupSetting one : settings) {
      String key = one.getKey();
      String allowed =
          NUMBER.matcher(one.getAllowed()).replaceAll(bound -> Units.format(key, bound.group()));
      table.row(key, Units.format(key, one.getValue()), source(one), allowed);
    }
    table.print(out());
    return 0;
  }

  /** The same shape as the settings of a topic. */
  static JsonObject json(String group, List<GroupSetting> settings) {
    JsonObject byKey = new JsonObject();
    for (GroupSetting one : settings) {
      byKey.put(
          one.getKey(), new JsonObject().put("value", one.getValue()).put("source", source(one)));
    }
    return new JsonObject().put("group", group).put("settings", byKey);
  }

  static String source(GroupSetting setting) {
    return setting.getOverridden() ? "group" : "broker";
  }
}
