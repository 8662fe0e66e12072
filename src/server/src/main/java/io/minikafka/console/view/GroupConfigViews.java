package io.minikafka.console.view;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.minikafka.admin.v1.GroupKind;
import io.minikafka.admin.v1.GroupServiceDescribeConfigRequest;
import io.minikafka.admin.v1.GroupServiceDescribeResponse;
import io.minikafka.admin.v1.GroupServiceUpdateConfigRequest;
import io.minikafka.admin.v1.GroupSetting;
import io.minikafka.cli.output.Formats;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Alert;
import io.minikafka.console.ui.Block;
import io.minikafka.console.ui.Cell;
import io.minikafka.console.ui.Dialog;
import io.minikafka.console.ui.Field;
import io.minikafka.console.ui.Link;
import io.minikafka.console.ui.Page;
import io.minikafka.console.ui.Response;
import io.minikafka.console.ui.Table;
import io.minikafka.console.ui.Tone;
import io.minikafka.console.ui.Url;
import io.minikafka.text.Pasted;
import java.util.List;

/** Shows and changes the configs of a group. */
public final class GroupConfigViews {

  private GroupConfigViews() {}

  private static List<GroupSetting> configs(Request request) {
    var describe = GroupServiceDescribeConfigRequest.newBuilder().setGroup(request.query("group"));
    return GroupViews.groups(request).describeConfig(describe.build()).getSettingsList();
  }

  /** The group need not exist. */
  public static Page show(Request request) {
    GroupServiceDescribeResponse described;
    try {
      described = GroupViews.describe(request);
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() != Status.Code.NOT_FOUND) {
        throw e;
      }
      return new Page(request.query("group"))
          .under("Groups", GroupViews.GROUPS)
          .add(
              new Alert(
                  Tone.NEUTRAL,
                  "This group has no members or offsets. Its configs apply when a consumer joins it."))
          .add(table(request, configs(request)));
    }
    return show(request, described);
  }

  /** Of the configs for other protocols, it shows only those that are set. */
  private static Page show(Request request, GroupServiceDescribeResponse described) {
    GroupKind kind = described.getGroup().getKind();
    String relevant =
        kind == GroupKind.GROUP_KIND_SHARE ? "(share|errors)\\..*" : "(commit|consumer)\\..*";
    List<GroupSetting> shown =
        configs(request).stream()
            .filter(config -> config.getOverridden() || config.getKey().matches(relevant))
            .toList();
    Page page = GroupViews.page(request, described);
    if (kind != GroupKind.GROUP_KIND_SHARE && kind != GroupKind.GROUP_KIND_CONSUMER) {
      page.add(
          new Alert(
              Tone.NEUTRAL,
              "The consumer.* configs apply only to members with group.protocol=consumer. This group uses the %s protocol, whose members choose their own timeouts."
                  .formatted(Formats.kind(kind))));
    }
    return page.add(table(request, shown));
  }

  public static Dialog askName(Request request) {
    return new Dialog("Configure a group", GroupViews.GROUPS)
        .add(Field.text("group", "Group").mandatory().explained("It need not exist yet."))
        .submit("Show configs");
  }

  public static Response open(Request request) {
    return new Response.Redirect(Urls.group(Pasted.trim(request.field("group")), "configs"), "");
  }

  private static Block table(Request request, List<GroupSetting> shown) {
    String group = request.query("group");
    var table =
        new Table<>("configs", shown)
            .text("Config", config -> Cell.code(config.getKey()))
            .text("Value", config -> Cell.text(readable(config)))
            .text(
                "Source",
                config ->
                    config.getOverridden()
                        ? Cell.badge("group", Tone.GOOD)
                        : Cell.badge("default", Tone.NEUTRAL))
            .minor()
            .text("Description", config -> Cell.text(config.getDescription()).toned(Tone.MUTED))
            .minor();
    Url edit = Urls.group(group, "configure");
    table.actions(config -> Cell.actions(Link.action("Edit", edit.with("key", config.getKey()))));
    return table.paged(request.url());
  }

  private static String readable(GroupSetting config) {
    return TopicViews.readable(config.getKey(), config.getValue());
  }

  private static GroupSetting chosen(Request request, List<GroupSetting> configs) {
    String key = request.query("key");
    return configs.stream()
        .filter(config -> config.getKey().equals(key))
        .findFirst()
        .orElseThrow(() -> Request.invalid("There is no group config '%s'.".formatted(key)));
  }

  public static Dialog askChange(Request request) {
    GroupSetting config = chosen(request, configs(request));
    return new Dialog("Change " + config.getKey(), Urls.group(request.query("group"), "configs"))
        .text(config.getDescription())
        .add(
            Field.text("value", "Value")
                .filledWith(config.getValue())
                .explained(
                    "Allowed: %s%s. Leave it empty to use the default."
                        .formatted(
                            config.getAllowed(),
                            config.getKey().endsWith(".ms")
                                ? " ms, or a duration such as 30s"
                                : "")))
        .submit("Change config");
  }

  public static Response change(Request request) {
    String group = request.query("group");
    String key = chosen(request, configs(request)).getKey();
    var update = GroupServiceUpdateConfigRequest.newBuilder().setGroup(group);
    if (request.field("value").isBlank()) {
      update.addReset(key);
    } else {
      update.putSet(key, request.field("value"));
    }
    var response = GroupViews.groups(request).updateConfig(update.build());
    String value = readable(chosen(request, response.getSettingsList()));
    return new Response.Redirect(
            Urls.group(group, "configs"),
            "%s is now %s.".formatted(key, value.isEmpty() ? "empty" : value))
        .warnings(response.getWarningsList());
  }
}
