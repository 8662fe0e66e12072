package io.minikafka.broker.deadletter;

import static io.minikafka.security.acl.ResourceType.TOPIC;

import io.minikafka.broker.data.Locator;
import io.minikafka.broker.topics.TopicAdministration;
import io.minikafka.caller.Caller;
import io.minikafka.caller.UserGroups;
import io.minikafka.group.config.GroupConfig;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Result;
import io.minikafka.security.Security;
import io.minikafka.security.acl.Access;
import io.minikafka.security.acl.Operation;
import io.minikafka.security.acl.TopicOrigins;
import io.minikafka.topic.SettingChange;
import io.minikafka.topic.SettingKey;
import io.minikafka.topic.Topic;
import io.minikafka.topic.Topics;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Decides where a group's dead letters may go. As in Kafka, this is checked when they are written,
 * because topics and permissions change after a group is configured. Any thread.
 *
 * @param prefix what the name of a dead-letter topic must start with
 */
public record DeadLetterTopics(
    Topics topics,
    TopicAdministration administration,
    Security security,
    String prefix,
    boolean autoCreate) {
  private static final SettingKey ENABLE = SettingKey.ERRORS_DEADLETTERQUEUE_GROUP_ENABLE;

  /** All reasons why no letter can be written with this config, which names a topic. */
  Optional<String> problem(GroupConfig config) {
    String name = config.deadLetterTopic();
    List<String> problems = new ArrayList<>();
    if (!name.startsWith(prefix)) {
      problems.add(
          "the name of topic '%s' must start with '%s' (minikafka.group.dead-letter-prefix)"
              .formatted(name, prefix));
    }
    Access access = access(config);
    Optional<Topic> topic = topics.topic(name);
    if (!access.allows(Operation.WRITE, TOPIC, name)) {
      problems.add(denied(config, Operation.WRITE, name));
    } else if (topic.isPresent()) {
      addProblems(topic.get(), problems);
    } else if (!autoCreate
        || !(access.allows(Operation.CREATE, TOPIC, name)
            || access.allowsCluster(Operation.CREATE))) {
      problems.add(
          "topic '%s' does not exist; create it with %s=true".formatted(name, ENABLE.key()));
    }
    return problems.isEmpty() ? Optional.empty() : Optional.of(String.join(". Also, ", problems));
  }

  private static void addProblems(Topic topic, List<String> problems) {
    String name = topic.name();
    if (!Boolean.parseBoolean(topic.entry().own().own().get(ENABLE))) {
      problems.add("topic '%s' needs the config %s=true".formatted(name, ENABLE.key()));
    }
    if (!topic.settings().schemas().roles().isEmpty()) {
      problems.add(
          "schema validation would refuse dead letters; turn it off for topic '%s'"
              .formatted(name));
    }
    if (topic.settings().store().cleanup().compacts()) {
      problems.add(
          "compaction would delete dead letters from topic '%s'; set cleanup.policy=delete"
              .formatted(name));
    }
  }

  /** The topic for the letters of a source topic, created if the settings allow it. */
  CompletableFuture<Result<Topic>> open(GroupConfig config, String source) {
    Optional<String> problem = problem(config).or(() -> sourceProblem(config, source));
    if (problem.isPresent()) {
      return Result.refusedFuture(BrokerError.NOT_POSSIBLE, problem.get());
    }
    String name = config.deadLetterTopic();
    var locator = new Locator(topics);
    return !autoCreate || topics.topic(name).isPresent()
        ? CompletableFuture.completedFuture(locator.topic(name))
        : administration
            .create(
                config.deadLetterUser().orElse(Caller.BROKER),
                name,
                1,
                List.of(
                    SettingChange.set(ENABLE.key(), "true"),
                    SettingChange.set(SettingKey.CLEANUP_POLICY.key(), "delete")),
                false)
            .thenApply(created -> created.flatMap(_ -> locator.topic(name)));
  }

  /** Stores what must be durable before a letter is visible, and returns the key that signs it. */
  CompletableFuture<Result<String>> prepare(GroupConfig config, Topic source, Topic letters) {
    TopicOrigins origins = security.origins();
    return config.deadLetterCopies()
        ? origins
            .addSource(letters.id(), letters.name(), origins.of(source.id(), source.name()))
            .thenCompose(added -> added.compose(_ -> security.letterKeys().getOrCreate()))
        : security.letterKeys().getOrCreate();
  }

  private Optional<String> sourceProblem(GroupConfig config, String source) {
    if (source.equals(config.deadLetterTopic())) {
      return Optional.of(
          "the group reads its own dead-letter topic, so a failing record would never end");
    }
    Operation needed = config.deadLetterCopies() ? Operation.READ : Operation.DESCRIBE;
    return access(config).allows(needed, TOPIC, source)
        ? Optional.empty()
        : Optional.of(denied(config, needed, source));
  }

  private Access access(GroupConfig config) {
    return config.deadLetterUser().map(security::access).orElse(Access.UNRESTRICTED);
  }

  private String denied(GroupConfig config, Operation operation, String topic) {
    boolean isKnown = topic.equals(config.deadLetterTopic()) || access(config).seesTopic(topic);
    Caller user = config.deadLetterUser().orElseThrow();
    return "user '%s', who set the dead-letter configs, may not %s %s; %s"
        .formatted(
            user.principal(),
            operation,
            isKnown ? "topic '" + topic + "'" : "a topic of the group",
            user.groups().equals(UserGroups.UNKNOWN)
                ? "the token's groups are not stored, so every group's denies apply and no group's allows; grant that to the user, or set the configs as a user with a password or certificate"
                : "grant that, or set them as another user");
  }
}
