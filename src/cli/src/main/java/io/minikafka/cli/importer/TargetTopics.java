package io.minikafka.cli.importer;

import io.minikafka.cli.importer.Cluster.Topic;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.CreatePartitionsOptions;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicExistsException;

/** Gives the target's topics the partitions and configs of the source's. */
final class TargetTopics {
  private final Cluster target;
  private final Report report;
  private final boolean dryRun;
  private final Map<String, Applied> applied = new HashMap<>();

  private record Applied(Uuid targetId, Map<String, String> config) {}

  TargetTopics(Cluster target, Report report, boolean dryRun) {
    this.target = target;
    this.report = report;
    this.dryRun = dryRun;
  }

  void align(Collection<Topic> topics, Map<String, TopicConfig> configs) throws IOException {
    boolean grown = false;
    for (List<Topic> some : Cluster.chunks(topics, Cluster.NAMES_PER_REQUEST)) {
      List<NewTopic> missing = new ArrayList<>();
      Map<String, NewPartitions> smaller = new HashMap<>();
      Map<String, Applied> changed = new HashMap<>();
      for (Topic topic : some) {
        var config = Objects.requireNonNull(configs.get(topic.name())).whileCopying();
        int count = topic.leaders().size();
        Topic copy = target.topics().get(topic.name());
        if (copy == null) {
          missing.add(
              new NewTopic(topic.name(), Optional.of(count), Optional.empty()).configs(config));
          continue;
        }
        if (copy.leaders().size() < count) {
          smaller.put(topic.name(), NewPartitions.increaseTo(count));
        }
        Applied wanted = new Applied(copy.id(), config);
        if (!wanted.equals(applied.get(topic.name()))) {
          changed.put(topic.name(), wanted);
        }
      }
      configure(changed);
      var create = new CreateTopicsOptions().validateOnly(dryRun);
      await(target.admin().createTopics(missing, create).values());
      var grow = new CreatePartitionsOptions().validateOnly(dryRun);
      await(target.admin().createPartitions(smaller, grow).values());
      grown |= !missing.isEmpty() || !smaller.isEmpty();
    }
    if (grown) {
      target.refresh();
    }
  }

  /** Retention goes by the time of the append here, so a copy starts it again. */
  void noteRestartedRetention(Collection<Topic> topics, Map<String, TopicConfig> configs) {
    List<String> names =
        topics.stream()
            .map(Topic::name)
            .filter(name -> Objects.requireNonNull(configs.get(name)).cleanup().retentionMs() >= 0)
            .sorted()
            .toList();
    if (!names.isEmpty()) {
      report.note(
          "retention.ms counts from the copy, so old records stay up to twice as long (%s%s)"
              .formatted(
                  names.getFirst(),
                  names.size() > 1 ? " and " + (names.size() - 1) + " more" : ""));
    }
  }

  /** Ends the suspension of size retention, with limits that keep everything that was copied. */
  void limitSizes(Collection<Topic> topics, Map<String, TopicConfig> configs) throws IOException {
    SizeRetention retention = new SizeRetention(target);
    Map<String, Applied> limits = new HashMap<>();
    for (Topic topic : topics) {
      String name = topic.name();
      long original = Objects.requireNonNull(configs.get(name)).cleanup().retentionBytes();
      if (original < 0) {
        continue;
      }
      if (dryRun) {
        report.note("topic %s: retention.bytes is raised if the copy exceeds it".formatted(name));
        continue;
      }
      report.attempt(
          name,
          () -> {
            long limit = SizeRetention.limit(original, retention.heldBytes(name));
            var config = Map.of(TopicConfig.RETENTION_BYTES, String.valueOf(limit));
            limits.put(name, new Applied(target.topic(name).id(), config));
            // If the pass is repeated, it must suspend the limit again.
            applied.remove(name);
            if (limit > original) {
              report.note(
                  "topic %s: retention.bytes is raised from %d to %d to keep all records"
                      .formatted(name, original, limit));
            }
          });
    }
    for (List<String> some : Cluster.chunks(limits.keySet(), Cluster.NAMES_PER_REQUEST)) {
      configure(some.stream().collect(Collectors.toMap(name -> name, limits::get)));
    }
  }

  private void configure(Map<String, Applied> changed) throws IOException {
    Map<ConfigResource, Collection<AlterConfigOp>> changes = new HashMap<>();
    changed.forEach((topic, wanted) ->
        changes.put(TopicConfig.resource(topic), TopicConfig.operations(wanted.config)));
    var options = new AlterConfigsOptions().validateOnly(dryRun);
    for (var result :
        target.admin().incrementalAlterConfigs(changes, options).values().entrySet()) {
      String topic = result.getKey().name();
      report.attempt(
          topic,
          () -> {
            target.get("cannot set its configs", result.getValue());
            applied.put(topic, Objects.requireNonNull(changed.get(topic)));
          });
    }
  }

  private void await(Map<String, ? extends Future<?>> results) throws IOException {
    for (var result : results.entrySet()) {
      report.attempt(
          result.getKey(),
          () -> {
            try {
              target.get(result.getValue());
            } catch (IOException e) {
              // Someone else was faster, so the topic has not been checked.
              throw e.getCause() instanceof TopicExistsException
                  ? new RetryException(String.valueOf(e.getMessage()), false)
                  : e;
            }
          });
    }
  }
}
