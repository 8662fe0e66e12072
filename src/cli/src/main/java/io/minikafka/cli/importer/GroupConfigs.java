package io.minikafka.cli.importer;

import io.minikafka.cli.importer.Scope.Part;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.jspecify.annotations.Nullable;

/** Copies and compares the configs of groups, including groups that have not started yet. */
record GroupConfigs(Cluster source, Cluster target, Scope scope, Report report) {
  /** They decide what a share group delivers, so the source broker's defaults are copied too. */
  private static final Set<String> DELIVERY =
      Set.of(
          "share.auto.offset.reset",
          "share.delivery.count.limit",
          "share.isolation.level",
          "share.record.lock.duration.ms");

  /** They decide that too. A target that lacks one behaves as with this value. */
  private static final Map<String, String> NEWER_DEFAULTS =
      Map.of(
          "errors.deadletterqueue.copy.record.enable",
          "false",
          "errors.deadletterqueue.topic.name",
          "",
          "share.max.deliveries.per.second",
          "0",
          "share.ordered",
          "false",
          "share.retry.backoff.max.ms",
          "900000",
          "share.retry.backoff.ms",
          "0");

  /**
   * @param groups the source's selected groups
   */
  void run(Map<String, GroupType> groups, Mode mode) throws IOException {
    if (scope.skips(Part.GROUP_CONFIGS)) {
      return;
    }
    Set<String> names = new TreeSet<>(groups.keySet());
    // No config applies to a classic group, and older brokers have none.
    names.removeIf(name -> groups.get(name) == GroupType.CLASSIC);
    report.attemptOther("group", "group configs", () -> names.addAll(configured()));
    for (List<String> some : Cluster.chunks(names, Cluster.NAMES_PER_REQUEST)) {
      var resources = some.stream().map(GroupConfigs::resource).toList();
      var originals = source.admin().describeConfigs(resources).values();
      var copies = target.admin().describeConfigs(resources).values();
      for (var original : originals.entrySet()) {
        String group = original.getKey().name();
        report.attemptGroup(
            group,
            () -> {
              boolean share = groups.get(group) == GroupType.SHARE;
              var wanted = wanted(group, read(source, original.getValue()), share);
              if (!wanted.isEmpty()) {
                align(group, wanted, read(target, copies.get(original.getKey())), mode);
              }
            });
      }
    }
  }

  private static Config read(Cluster cluster, @Nullable Future<Config> config) throws IOException {
    return cluster.get(
        "cannot read its configs (--skip group-configs leaves them out)",
        Objects.requireNonNull(config));
  }

  private List<String> configured() throws IOException {
    var result =
        source
            .admin()
            .listConfigResources(
                Set.of(ConfigResource.Type.GROUP), new ListConfigResourcesOptions());
    try {
      return source.get(result.all()).stream()
          .map(ConfigResource::name)
          .filter(scope.groups())
          .toList();
    } catch (IOException e) {
      if (e.getCause() instanceof ClusterAuthorizationException) {
        report.note(
            "configs of groups that have not started yet are not copied; listing them needs"
                + " describe-configs on the source cluster");
      } else if (!(e.getCause() instanceof UnsupportedVersionException)) {
        throw e;
      }
      return List.of();
    }
  }

  private SortedMap<String, String> wanted(String group, Config config, boolean share) {
    SortedMap<String, String> wanted = new TreeMap<>();
    for (ConfigEntry entry : config.entries()) {
      boolean set = entry.source() == ConfigEntry.ConfigSource.DYNAMIC_GROUP_CONFIG;
      if (set && entry.name().startsWith("streams.")) {
        report.note(
            "group %s: %s has no effect here and is not copied".formatted(group, entry.name()));
      } else if (entry.value() != null
          && (set
              || (share
                  && !yieldsToTheTarget(entry)
                  && (DELIVERY.contains(entry.name())
                      || NEWER_DEFAULTS.containsKey(entry.name()))))) {
        wanted.put(entry.name(), entry.value());
      }
    }
    return wanted;
  }

  /**
   * Whether the entry is a built-in default that must not replace the target's: Kafka's isolation
   * level runs aborted jobs, and not every target has a retry delay, a rate or an order. The start
   * is copied all the same, because Kafka stores no offset for a topic in which the group has only
   * skipped records.
   */
  private static boolean yieldsToTheTarget(ConfigEntry entry) {
    return entry.source() == ConfigEntry.ConfigSource.DEFAULT_CONFIG
        && (Set.of("share.retry.backoff.ms", "share.max.deliveries.per.second", "share.ordered")
                .contains(entry.name())
            || (entry.name().equals("share.isolation.level")
                && "read_uncommitted".equals(entry.value())));
  }

  private void align(String group, Map<String, String> wanted, Config current, Mode mode)
      throws IOException {
    SortedMap<String, String> changes = new TreeMap<>();
    wanted.forEach((name, value) -> {
      ConfigEntry present = current.get(name);
      if (present == null) {
        if (!value.equals(NEWER_DEFAULTS.get(name))) {
          report.failGroup(group, "the target does not support its config " + name);
        }
      } else if (!isSame(value.strip(), present)) {
        changes.put(name, value.strip());
        if (mode == Mode.VERIFY) {
          report.failGroup(
              group,
              "%s is %s on the target, but %s on the source"
                  .formatted(name, present.value(), value));
        }
      }
    });
    if (changes.isEmpty() || mode == Mode.VERIFY) {
      return;
    }
    try {
      // Together, because a heartbeat interval is checked against its session timeout.
      set(group, changes, mode);
    } catch (IOException e) {
      if (!(e.getCause() instanceof InvalidConfigurationException)) {
        throw e;
      }
      for (var change : changes.reversed().entrySet()) {
        report.attemptGroup(group, () -> set(group, Map.ofEntries(change), mode));
      }
    }
  }

  private static boolean isSame(String value, ConfigEntry present) {
    return present.type() == ConfigEntry.ConfigType.BOOLEAN
        ? value.equalsIgnoreCase(present.value())
        : value.equals(present.value());
  }

  private void set(String group, Map<String, String> values, Mode mode) throws IOException {
    var options = new AlterConfigsOptions().validateOnly(mode == Mode.DRY_RUN);
    Map<ConfigResource, Collection<AlterConfigOp>> request =
        Map.of(resource(group), TopicConfig.operations(values));
    target.get(
        "cannot set " + String.join(", ", values.keySet()),
        target.admin().incrementalAlterConfigs(request, options).all());
  }

  private static ConfigResource resource(String group) {
    return new ConfigResource(ConfigResource.Type.GROUP, group);
  }
}
