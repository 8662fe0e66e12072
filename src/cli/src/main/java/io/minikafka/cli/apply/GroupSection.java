package io.minikafka.cli.apply;

import io.minikafka.admin.v1.GroupServiceDescribeConfigRequest;
import io.minikafka.admin.v1.GroupServiceListRequest;
import io.minikafka.admin.v1.GroupServiceUpdateConfigRequest;
import io.minikafka.cli.command.AdminOption;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Group configs. Members and committed offsets are never changed. */
final class GroupSection implements Section {
  private final AdminOption admin;
  private final Map<String, YamlValue> names = new HashMap<>();
  private final List<Declared> declared = new ArrayList<>();

  private record Declared(YamlValue item, String name, DeclaredConfigs configs) {}

  GroupSection(AdminOption admin) {
    this.admin = admin;
  }

  @Override
  public void parse(YamlValue item) throws LineException {
    item.allowKeys("name", "config");
    String name = item.get("name").text();
    item.addTo(names, name);
    declared.add(new Declared(item, name, DeclaredConfigs.of(item)));
  }

  @Override
  public void plan(Plan plan) throws IOException {
    List<String> others = list().stream().filter(name -> !names.containsKey(name)).toList();
    var current = Prefetched.of(names.keySet(), this::configs);
    for (Declared group : declared) {
      plan.check(
          group.item, () -> configure(plan, group.name, current.get(group.name), group.configs));
    }
    for (String name : plan.toPrune("groups", "configured group", others, group -> group)) {
      plan.checkPruning(
          () -> configure(plan, name, configs(name), new DeclaredConfigs(Map.of(), Map.of())));
    }
  }

  private void configure(Plan plan, String name, Configs before, DeclaredConfigs wanted)
      throws IOException {
    if (before.own().equals(wanted.values())) {
      return;
    }
    var request =
        GroupServiceUpdateConfigRequest.newBuilder()
            .setGroup(name)
            .putAllSet(wanted.toSet(before))
            .addAllReset(wanted.toReset(before));
    DeclaredConfigs.Request update =
        validate -> {
          var response =
              admin.groups(stub -> stub.updateConfig(request.setValidateOnly(validate).build()));
          // During validation, the file's topics do not exist yet.
          if (!validate) {
            response.getWarningsList().forEach(plan::warn);
          }
          return Configs.ofGroup(response.getSettingsList());
        };
    List<String> changes = before.changesTo(wanted.validate(update));
    if (!changes.isEmpty()) {
      plan.add(new Step(Step.Action.UPDATE, "group", name, changes, update::send));
    }
  }

  @Override
  public List<Map<String, Object>> export(Consumer<String> warnings) throws IOException {
    List<Map<String, Object>> items = new ArrayList<>();
    List<String> groups = list();
    var current = Prefetched.of(groups, this::configs);
    for (String name : groups) {
      Map<String, String> own = current.get(name).own();
      if (!own.isEmpty()) {
        Map<String, Object> item = new LinkedHashMap<>();
        item.put("name", name);
        item.put("config", Configs.withUnits(own));
        items.add(item);
      }
    }
    return items;
  }

  private Configs configs(String name) throws IOException {
    var request = GroupServiceDescribeConfigRequest.newBuilder().setGroup(name).build();
    return Configs.ofGroup(admin.groups(stub -> stub.describeConfig(request)).getSettingsList());
  }

  private List<String> list() throws IOException {
    var request = GroupServiceListRequest.newBuilder().setConfigured(true).build();
    return admin.groups(stub -> stub.list(request)).getConfigured().getNamesList();
  }
}
