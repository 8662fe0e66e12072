package io.minikafka.cli.apply;

import static io.minikafka.cli.topic.QueueShorthand.SCHEDULE;
import static io.minikafka.cli.topic.QueueShorthand.TARGET;

import io.minikafka.Counted;
import io.minikafka.Names;
import io.minikafka.admin.v1.Setting;
import io.minikafka.admin.v1.Topic;
import io.minikafka.admin.v1.TopicServiceAddPartitionsRequest;
import io.minikafka.admin.v1.TopicServiceCreateRequest;
import io.minikafka.admin.v1.TopicServiceDeleteRequest;
import io.minikafka.admin.v1.TopicServiceListRequest;
import io.minikafka.admin.v1.TopicServiceListResponse;
import io.minikafka.admin.v1.TopicServiceUpdateConfigRequest;
import io.minikafka.cli.command.AdminOption;
import io.minikafka.cli.topic.QueueShorthand;
import io.minikafka.cli.topic.RecordLoss;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Topics, with their partition counts and configs. The parser expands a {@link QueueShorthand}, so
 * its schedule is planned and kept like a topic that the file names.
 */
final class TopicSection implements Section {
  private static final String CONVERSION =
      "it is an ordinary topic, which a producer may have auto-created; as a schedule it runs its records as jobs, and that cannot be undone";

  private final AdminOption admin;
  private final GroupSection groups;
  private final Map<String, YamlValue> names = new HashMap<>();
  private final Map<String, Declared> declared = new LinkedHashMap<>();
  private final Map<QueueShorthand, YamlValue> queues = new LinkedHashMap<>();

  /**
   * @param conflict given the configs of an existing topic of this name, why it must stay as it is
   */
  private record Declared(
      YamlValue item,
      String name,
      OptionalInt partitions,
      DeclaredConfigs configs,
      Function<Map<String, String>, Optional<String>> conflict) {
    /** The file may also list a queue's schedule, to give it configs. */
    Declared over(Declared implied) {
      return new Declared(item, name, partitions, configs.over(implied.configs.values()), conflict);
    }
  }

  TopicSection(AdminOption admin, GroupSection groups) {
    this.admin = admin;
    this.groups = groups;
  }

  @Override
  public void parse(YamlValue item) throws LineException {
    item.allowKeys("name", "partitions", "config", "queue");
    String name = item.get("name").text();
    item.addTo(names, name);
    var configs = DeclaredConfigs.of(item);
    Declared topic =
        item.flag("queue")
            ? expandQueue(item, name, configs)
            : new Declared(item, name, partitions(item), configs, _ -> Optional.empty());
    declared.merge(name, topic, (implied, explicit) -> explicit.over(implied));
  }

  /** Declares a queue's schedule, and returns its topic. */
  private Declared expandQueue(YamlValue item, String name, DeclaredConfigs configs)
      throws LineException {
    var queue = QueueShorthand.of(name, configs.values());
    if (queue.error().isPresent()) {
      throw item.error(queue.error().get());
    }
    queues.put(queue, item);
    var schedule =
        new Declared(
            item,
            queue.schedule(),
            OptionalInt.empty(),
            new DeclaredConfigs(queue.scheduleConfigs(), Map.of()),
            existing -> queue.scheduleError(existing, true));
    declared.merge(schedule.name, schedule, Declared::over);
    return new Declared(
        item, name, partitions(item), configs.over(queue.configs()), queue::topicError);
  }

  private static OptionalInt partitions(YamlValue item) throws LineException {
    Optional<YamlValue> value = item.find("partitions");
    if (value.isEmpty()) {
      return OptionalInt.empty();
    }
    String text = value.get().quantity();
    if (!text.matches("[1-9][0-9]{0,8}")) {
      throw value
          .get()
          .error("partitions is '%s', must be a positive whole number".formatted(text));
    }
    return OptionalInt.of(Integer.parseInt(text));
  }

  @Override
  public void plan(Plan plan) throws IOException {
    Map<String, Topic> existing = new TreeMap<>();
    TopicServiceListResponse listing = list();
    listing.getTopicsList().forEach(topic -> existing.put(topic.getName(), topic));
    Map<TopicServiceCreateRequest, List<String>> validated = new HashMap<>();
    for (Declared topic : declared.values()) {
      Topic current = existing.remove(topic.name);
      if (current == null) {
        // New topics that differ only in name share one validation, unless the name could be
        // refused.
        boolean nameIsAccepted =
            listing.getMayCreateAny()
                && Names.topicNameError(topic.name).isEmpty()
                && !topic.name.startsWith(Names.INTERNAL_PREFIX)
                && !topic.configs.values().containsKey(SCHEDULE);
        plan.check(
            topic.item, () -> create(plan, topic, nameIsAccepted ? validated : new HashMap<>()));
        continue;
      }
      if (!overrides(current).equals(Optional.of(topic.configs.values()))) {
        plan.check(topic.item, () -> configure(plan, topic, current.getId()));
      }
      int count = topic.partitions.orElse(current.getPartitionCount());
      if (count != current.getPartitionCount()) {
        plan.check(topic.item.get("partitions"), () -> addPartitions(plan, current, count));
      }
    }
    prune(plan, existing);
    planQueues(plan);
  }

  /**
   * A queue that stays keeps its schedule, also if only {@code --prune-exclude} keeps the queue.
   */
  private void prune(Plan plan, Map<String, Topic> undeclared) throws IOException {
    declared.values().forEach(one -> undeclared.remove(scheduleIn(one.configs.values())));
    Set<Topic> pruned =
        new LinkedHashSet<>(
            plan.toPrune("topics", "topic", List.copyOf(undeclared.values()), Topic::getName));
    Set<String> needed =
        undeclared.values().stream()
            .filter(topic -> !pruned.contains(topic))
            .map(topic -> scheduleIn(topic.getOverrides().getSettingsMap()))
            .collect(Collectors.toSet());
    for (Topic topic : pruned) {
      if (!needed.contains(topic.getName())) {
        plan.checkPruning(() -> delete(plan, topic.getName(), topic.getId()));
      }
    }
  }

  private static String scheduleIn(Map<String, String> configs) {
    return configs.getOrDefault(SCHEDULE, "");
  }

  private void planQueues(Plan plan) throws IOException {
    for (var entry : queues.entrySet()) {
      QueueShorthand queue = entry.getKey();
      Declared schedule = Objects.requireNonNull(declared.get(queue.schedule()));
      plan.check(
          entry.getValue(), () -> refuse(queue.scheduleError(schedule.configs.values(), true)));
    }
    // The group of a refused topic would only add a second error.
    if (!queues.isEmpty() && plan.errors().isEmpty()) {
      groups.planShorthands(plan, queues);
    }
  }

  private static void refuse(Optional<String> error) throws IOException {
    if (error.isPresent()) {
      throw new IOException(error.get());
    }
  }

  private void create(
      Plan plan, Declared topic, Map<TopicServiceCreateRequest, List<String>> validated)
      throws IOException {
    topic.configs.checkRetention(Map.of());
    var request =
        TopicServiceCreateRequest.newBuilder()
            .setName(topic.name)
            .setPartitionCount(topic.partitions.orElse(1))
            .putAllSettings(topic.configs.values());
    DeclaredConfigs.Request create =
        validate -> {
          var response = admin.call(stub -> stub.create(request.setValidateOnly(validate).build()));
          warn(plan, topic, response.getScheduleWarningsList());
          return Configs.ofTopic(response.getSettingsList());
        };
    TopicServiceCreateRequest unnamed = request.clone().clearName().build();
    if (!validated.containsKey(unnamed)) {
      List<String> details =
          new ArrayList<>(List.of(Counted.of(request.getPartitionCount(), "partition")));
      Configs.withUnits(topic.configs.validate(create).own())
          .forEach((key, value) -> details.add(key + "=" + value));
      validated.put(unnamed, details);
    }
    plan.add(
        new Step(Step.Action.CREATE, "topic", topic.name, validated.get(unnamed), create::send));
  }

  private void configure(Plan plan, Declared topic, String id) throws IOException {
    Configs before = configs(topic.name);
    if (before.own().equals(topic.configs.values())) {
      return;
    }
    refuse(topic.conflict.apply(before.own()));
    topic.configs.checkRetention(before.effective());
    boolean converts =
        topic.configs.values().containsKey(TARGET) && !before.own().containsKey(TARGET);
    // Sends every value: the broker reports effective ones, which may differ from those it stores.
    var request =
        TopicServiceUpdateConfigRequest.newBuilder()
            .setExpectedTopicId(id)
            .setName(topic.name)
            .putAllSet(topic.configs.values())
            .setAllowScheduleConversion(converts)
            .addAllReset(topic.configs.toReset(before));
    DeclaredConfigs.Request update =
        validate -> {
          var response =
              admin.call(stub -> stub.updateConfig(request.setValidateOnly(validate).build()));
          plan.warn(response.getUndoWarning());
          warn(plan, topic, response.getScheduleWarningsList());
          return Configs.ofTopic(response.getSettingsList());
        };
    Configs after = topic.configs.validate(update);
    if (!before.own().equals(after.own())) {
      plan.add(
          new Step(
              Step.Action.UPDATE,
              "topic",
              topic.name,
              before.changesTo(after),
              converts ? List.of(CONVERSION) : dataLoss(before, after, request.build()),
              update::send,
              Optional.of(() -> RecordLoss.of(admin, request.build()))));
    }
  }

  /** The broker cannot know that a missing target or schedule is about to be created. */
  private void warn(Plan plan, Declared topic, List<String> scheduleWarnings) {
    Map<String, String> configs = topic.configs.values();
    if (!declared.containsKey(configs.getOrDefault(TARGET, scheduleIn(configs)))) {
      scheduleWarnings.forEach(plan::warn);
    }
  }

  /** The configs do not show the higher limits of a retention hold; only the broker knows them. */
  private List<String> dataLoss(
      Configs before, Configs after, TopicServiceUpdateConfigRequest request) throws IOException {
    List<String> lowered = DataLoss.between(before, after);
    return lowered.isEmpty() && RecordLoss.of(admin, request).isReported()
        ? List.of("the new limit deletes records that are on hold")
        : lowered;
  }

  private void addPartitions(Plan plan, Topic topic, int count) throws IOException {
    var request =
        TopicServiceAddPartitionsRequest.newBuilder()
            .setExpectedTopicId(topic.getId())
            .setName(topic.getName())
            .setPartitionCount(count);
    Step.Call call =
        validate ->
            plan.warn(
                admin
                    .call(stub -> stub.addPartitions(request.setValidateOnly(validate).build()))
                    .getOrderWarning());
    String change = "partitions %d -> %d".formatted(topic.getPartitionCount(), count);
    plan.validateAndAdd(
        new Step(Step.Action.UPDATE, "topic", topic.getName(), List.of(change), call));
  }

  private void delete(Plan plan, String name, String id) throws IOException {
    var request = TopicServiceDeleteRequest.newBuilder().setName(name).setExpectedTopicId(id);
    Step.Call call =
        validate -> {
          var response = admin.call(stub -> stub.delete(request.setValidateOnly(validate).build()));
          plan.warn(response.getUndoWarning());
          response.getScheduleWarningsList().forEach(plan::warn);
        };
    plan.validateAndAdd(
        new Step(
            Step.Action.DELETE,
            "topic",
            name,
            List.of(),
            List.of("its records are deleted too"),
            call,
            Optional.of(() -> RecordLoss.of(admin, request.build()))));
  }

  @Override
  public List<Map<String, Object>> export(Consumer<String> warnings) throws IOException {
    TopicServiceListResponse all = list();
    Set<String> dynamic = new TreeSet<>(all.getDynamicDefaultsMap().keySet());
    if (!dynamic.isEmpty()) {
      warnings.accept(
          "apply does not set dynamic broker defaults, so each exported topic has its own value of "
              + String.join(", ", dynamic));
    }
    List<Map<String, Object>> items = new ArrayList<>();
    for (Topic topic : all.getTopicsList()) {
      Map<String, String> values = exportedConfigs(topic, all.getDynamicDefaultsMap());
      Map<String, Object> item = new LinkedHashMap<>();
      item.put("name", topic.getName());
      item.put("partitions", topic.getPartitionCount());
      if (!values.isEmpty()) {
        item.put("config", Configs.withUnits(values));
      }
      items.add(item);
    }
    return items;
  }

  private Map<String, String> exportedConfigs(Topic topic, Map<String, String> dynamicDefaults)
      throws IOException {
    Map<String, String> values = new TreeMap<>(dynamicDefaults);
    Optional<Map<String, String>> listed = overrides(topic);
    Map<String, String> own = listed.isPresent() ? listed.get() : configs(topic.getName()).own();
    if (own.containsKey(TARGET) && !values.isEmpty()) {
      // A schedule ignores some defaults, and would refuse them as configs.
      values.replaceAll(configs(topic.getName()).effective()::getOrDefault);
    }
    values.putAll(own);
    return values;
  }

  /** Empty if the caller may not see them, or the broker does not list them. */
  private static Optional<Map<String, String>> overrides(Topic topic) {
    return topic.hasOverrides()
        ? Optional.of(topic.getOverrides().getSettingsMap())
        : Optional.empty();
  }

  private Configs configs(String name) throws IOException {
    List<Setting> settings = admin.describeTopic(name).getSettingsList();
    if (settings.isEmpty()) {
      throw new IOException("not authorized to DESCRIBE_CONFIGS topic '%s'".formatted(name));
    }
    return Configs.ofTopic(settings);
  }

  /** All pages, merged. */
  private TopicServiceListResponse list() throws IOException {
    var all = TopicServiceListResponse.newBuilder();
    var request =
        TopicServiceListRequest.newBuilder()
            .setPageSize(1000)
            .setIncludeCreationInfo(true)
            .setIncludeOverrides(true);
    do {
      TopicServiceListResponse page = admin.call(stub -> stub.list(request.build()));
      all.mergeFrom(page);
      request.setPageToken(page.getNextPageToken());
    } while (!request.getPageToken().isEmpty());
    return all.build();
  }
}
