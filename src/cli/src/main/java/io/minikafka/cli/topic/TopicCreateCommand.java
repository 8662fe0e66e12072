package io.minikafka.cli.topic;

import io.grpc.Status;
import io.minikafka.Counted;
import io.minikafka.Names;
import io.minikafka.admin.v1.Setting;
import io.minikafka.admin.v1.Topic;
import io.minikafka.admin.v1.TopicServiceCreateRequest;
import io.minikafka.admin.v1.TopicServiceDescribeResponse;
import io.minikafka.cli.command.CallFailedException;
import io.minikafka.cli.command.ChangeCommand;
import io.minikafka.cli.option.KeyValues;
import io.minikafka.cli.option.WholeNumber;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.text.Units;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "create",
    description = "Create a topic.",
    footer = {
      "",
      "Examples:",
      "  minikafka topic create access --partitions 8",
      "  minikafka topic create mails --queue",
      "  minikafka topic create audit --config retention.ms=-1",
    })
final class TopicCreateCommand extends ChangeCommand {
  @Parameters(
      paramLabel = "TOPIC",
      description = "Topic name: 1 to 249 characters from A-Z a-z 0-9 . _ -")
  String topic = "";

  @Option(
      names = "--partitions",
      paramLabel = "N",
      defaultValue = "1",
      converter = WholeNumber.PartitionCount.class,
      description = "Create 1 to 10000 partitions. Default: 1.")
  int partitions;

  @Option(
      names = "--config",
      paramLabel = "KEY=VALUE",
      description = {
        "Set a topic config; topic describe lists them. Repeatable.",
        "Durations and sizes accept units: 7d, 64MiB."
      })
  List<String> config = new ArrayList<>();

  @Option(
      names = "--queue",
      description =
          "Create a job queue, with the group TOPIC and the schedule TOPIC.later. It deletes finished jobs after 7 days.")
  boolean queue;

  @Option(
      names = "--if-not-exists",
      description = "Succeed without changes if the topic exists, and warn of differences.")
  boolean ifNotExists;

  @Override
  public Integer call() throws IOException {
    Names.topicNameError(topic)
        .ifPresent(wrong -> {
          throw usageError(wrong);
        });
    TopicServiceCreateRequest request =
        TopicServiceCreateRequest.newBuilder()
            .setName(topic)
            .setPartitionCount(partitions)
            .putAllSettings(KeyValues.parse(config, spec))
            .setValidateOnly(dryRun)
            .build();
    if (queue) {
      try (var _ = admin.keepConnections()) {
        createQueue(request);
      }
    } else {
      createTopic(request);
    }
    return 0;
  }

  private void createQueue(TopicServiceCreateRequest request) throws IOException {
    Optional<String> typo = KeyValues.retentionTypo(config);
    if (typo.isPresent()) {
      throw usageError(typo.get());
    }
    QueueCreation.Outcome outcome =
        admin.call(stub -> {
          QueueCreation.Outcome done = new QueueCreation(stub).run(request);
          if (!ifNotExists) {
            done.requireChange();
          }
          return done;
        });
    printResult(
        json(outcome.topic(), outcome.topicExisted())
            .put("group", outcome.queue().group())
            .put("schedule", outcome.queue().schedule()),
        outcome.topicExisted() && outcome.changed()
            ? "%s the queue %s".formatted(dryRun ? "would complete" : "completed", topic)
            : text(outcome.topic(), outcome.topicExisted()),
        outcome.usage());
    new Warnings().print(err(), outcome.warnings());
    if (outcome.topicExisted()) {
      new Warnings().print(err(), differences(request, admin.describeTopic(topic)));
    }
  }

  private void createTopic(TopicServiceCreateRequest request) throws IOException {
    try {
      Optional<String> typo = KeyValues.retentionTypo(config);
      if (typo.isPresent()) {
        // With --if-not-exists, an existing topic still succeeds.
        admin.call(stub -> stub.create(request.toBuilder().setValidateOnly(true).build()));
        throw usageError(typo.get());
      }
      var response = admin.call(stub -> stub.create(request));
      print(response.getTopic(), false);
      new Warnings().print(err(), response.getScheduleWarningsList());
    } catch (CallFailedException e) {
      if (!ifNotExists || e.code() != Status.Code.ALREADY_EXISTS) {
        throw e;
      }
      TopicServiceDescribeResponse existing = admin.describeTopic(topic);
      print(existing.getTopic(), true);
      new Warnings().print(err(), differences(request, existing));
    }
  }

  /** Compares only what the command line names, because the defaults are not a wish. */
  private List<String> differences(
      TopicServiceCreateRequest wanted, TopicServiceDescribeResponse existing) {
    List<String> differences = new ArrayList<>();
    int count = existing.getTopic().getPartitionCount();
    if (count != partitions
        && spec.commandLine().getParseResult().hasMatchedOption("--partitions")) {
      differences.add(
          "%s has %s, not %d".formatted(topic, Counted.of(count, "partition"), partitions));
    }
    if (existing.getSettingsCount() == 0 && !config.isEmpty()) {
      differences.add(
          "the configs of %s were not compared; that needs DESCRIBE_CONFIGS".formatted(topic));
      return differences;
    }
    Map<String, String> actual =
        existing.getSettingsList().stream()
            .collect(Collectors.toMap(Setting::getKey, Setting::getValue));
    new TreeMap<>(wanted.getSettingsMap())
        .forEach((key, value) -> {
          String now = actual.get(key);
          if (now == null) {
            differences.add("%s does not have %s=%s".formatted(topic, key, value));
          } else if (!canonical(key, now).equals(canonical(key, value))) {
            differences.add(
                "%s has %s=%s, not %s"
                    .formatted(topic, key, Units.format(key, now), Units.format(key, value)));
          }
        });
    return differences;
  }

  /** Ignores units, the order of a list, and the letter case of all but a topic's name. */
  private static Set<String> canonical(String key, String value) {
    String plain = Units.normalize(key, value.strip());
    return Set.copyOf(
        List.of(
            (key.endsWith(".topic") ? plain : plain.toLowerCase(Locale.ROOT))
                .split("\\s*,\\s*", -1)));
  }

  private void print(Topic result, boolean existed) {
    printResult(json(result, existed), text(result, existed));
  }

  private JsonObject json(Topic result, boolean existed) {
    return TopicJson.topic(result).put("dryRun", dryRun).putIf(ifNotExists, "existed", existed);
  }

  private String text(Topic result, boolean existed) {
    String size = Counted.of(result.getPartitionCount(), "partition");
    String created =
        dryRun
            ? "would create %s with %s".formatted(topic, size)
            : "created %s with %s, id %s".formatted(topic, size, result.getId());
    return existed ? "%s already exists with %s; no changes made".formatted(topic, size) : created;
  }
}
