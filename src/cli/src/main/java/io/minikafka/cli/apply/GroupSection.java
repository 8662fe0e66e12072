package io.minikafka.cli.apply;

import io.minikafka.admin.v1.GroupServiceDescribeConfigRequest;
import io.minikafka.admin.v1.GroupServiceListRequest;
import io.minikafka.admin.v1.GroupServiceListResponse;
import io.minikafka.admin.v1.GroupServiceUpdateConfigRequest;
import io.minikafka.admin.v1.QueueTopics;
import io.minikafka.cli.command.AdminOption;
import io.minikafka.cli.topic.QueueShorthand;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Group configs, and the {@link DeclaredQueue}s. Members and existing offsets are never changed.
 */
final class GroupSection implements Section {
  private final AdminOption admin;
  private final Map<String, YamlValue> names = new HashMap<>();
  private final List<Declared> declared = new ArrayList<>();

  private record Declared(
      YamlValue item, String name, DeclaredConfigs configs, DeclaredQueue queue) {}

  GroupSection(AdminOption admin) {
    this.admin = admin;
  }

  @Override
  public void parse(YamlValue item) throws LineException {
    item.allowKeys("name", "config", "topics", "start");
    String name = item.get("name").text();
    item.addTo(names, name);
    var configs = DeclaredConfigs.of(item);
    declared.add(new Declared(item, name, configs, DeclaredQueue.of(item, configs)));
  }

  @Override
  public void plan(Plan plan) throws IOException {
    GroupServiceListResponse listing = list();
    List<String> others =
        listing.getConfigured().getNamesList().stream()
            .filter(name -> !names.containsKey(name))
            .toList();
    var current = Prefetched.of(names.keySet(), this::configs);
    for (Declared group : declared) {
      plan.check(
          group.item, () -> configure(plan, group.name, current.get(group.name), group.configs));
    }
    Map<String, List<String>> queues = queues(listing);
    for (Declared group : declared) {
      group.queue.plan(plan, admin, queues.getOrDefault(group.name, List.of()));
    }
    for (String name : plan.toPrune("groups", "configured group", others, group -> group)) {
      plan.checkPruning(
          () -> configure(plan, name, configs(name), new DeclaredConfigs(Map.of(), Map.of())));
    }
  }

  /**
   * Starts the groups of topics that have {@code queue: true}, unless this section declares their
   * start. The broker chooses it, which is the first job unless another group has finished some.
   * The groups' configs are left alone, because the file need not have this section.
   */
  void planShorthands(Plan plan, Map<QueueShorthand, YamlValue> shorthands) throws IOException {
    Map<String, List<String>> queues = queues(list());
    for (var entry : shorthands.entrySet()) {
      String group = entry.getKey().group();
      String topic = entry.getKey().name();
      if (declared.stream()
          .noneMatch(one -> one.name.equals(group) && one.queue.topics().containsKey(topic))) {
        new DeclaredQueue(group, Map.of(topic, entry.getValue()), "")
            .plan(plan, admin, queues.getOrDefault(group, List.of()));
      }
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
    GroupServiceListResponse listing = list();
    Map<String, List<String>> queues = queues(listing);
    Set<String> groups = new TreeSet<>(listing.getConfigured().getNamesList());
    Set<String> configured = Set.copyOf(groups);
    groups.addAll(queues.keySet());
    var current = Prefetched.of(configured, this::configs);
    for (String name : groups) {
      Map<String, Object> item = new LinkedHashMap<>(Map.of("name", name));
      if (queues.containsKey(name)) {
        item.put("topics", queues.get(name));
      }
      if (configured.contains(name) && !current.get(name).own().isEmpty()) {
        item.put("config", Configs.withUnits(current.get(name).own()));
      }
      if (item.size() > 1) {
        items.add(item);
      }
    }
    return items;
  }

  private Configs configs(String name) throws IOException {
    var request = GroupServiceDescribeConfigRequest.newBuilder().setGroup(name).build();
    return Configs.ofGroup(admin.groups(stub -> stub.describeConfig(request)).getSettingsList());
  }

  private static Map<String, List<String>> queues(GroupServiceListResponse listing) {
    return listing.getQueuesList().stream()
        .collect(Collectors.toMap(QueueTopics::getGroup, QueueTopics::getTopicsList));
  }

  private GroupServiceListResponse list() throws IOException {
    var request = GroupServiceListRequest.newBuilder().setConfigured(true).build();
    return admin.groups(stub -> stub.list(request));
  }
}
