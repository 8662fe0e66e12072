package io.minikafka.it.week;

import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The operator's file for {@code apply}. Each user gets only the rights that its clients need. */
final class Resources {
  static final List<String> USERS = List.of("shop", "hr", "billing", "reports");
  static final List<String> TOPICS =
      List.of("orders", "payroll", "jobs", "clicks", "debits", "credits", "invoices");

  private final Access access;
  private final Map<String, List<Integer>> partitionCounts = new HashMap<>();
  private int revision;

  Resources(Access access) throws IOException {
    this.access = access;
    for (String topic : TOPICS) {
      int count = Map.of("orders", 6, "payroll", 3).getOrDefault(topic, 2);
      partitionCounts.put(topic, new ArrayList<>(List.of(count)));
    }
    for (String user : USERS) {
      Files.writeString(access.passwordFile(user), user + "-secret");
    }
    Files.writeString(access.passwordFile(DeniedUser.NAME), "intern-secret");
  }

  /** Every count that the operator has given the topic, oldest first. */
  List<Integer> partitionCounts(String topic) {
    return List.copyOf(partitionCounts.get(topic));
  }

  /** Returns the new count. */
  int addPartition(String topic) {
    List<Integer> counts = partitionCounts.get(topic);
    counts.add(counts.getLast() + 1);
    return counts.getLast();
  }

  /** Each revision replaces one topic and one ACL, and changes a quota. */
  Path writeNextRevision() throws IOException {
    String yaml =
        """
        topics:
        - {name: dlq.jobs, config: {errors.deadletterqueue.group.enable: true}}
        - {name: trial-%1$d}
        %2$s
        groups:
        - name: workers
          config: {share.retry.backoff.ms: 50, errors.deadletterqueue.topic.name: dlq.jobs}
        quotas:
        - {user: shop, produce: %1$dMiB}
        users:
        - {name: intern, passwordFile: intern.password}
        %3$s
        acls:
        - {principal: intern, topic: "*", operations: [read]}
        - {principal: intern, topic: payroll, operations: [all], deny: true}
        - {principal: reports, topic: trial-%1$d, operations: [read]}
        %4$s
        """
            .formatted(
                ++revision,
                lines(TOPICS.stream().map(this::topic)),
                lines(USERS.stream().map("- {name: %1$s, passwordFile: %1$s.password}"::formatted)),
                lines(Stream.of(Client.values()).flatMap(Resources::acls)));
    return Files.writeString(access.directory().resolve("resources.yaml"), yaml);
  }

  private String topic(String name) {
    return "- {name: %s, partitions: %d}".formatted(name, partitionCounts(name).getLast());
  }

  private static Stream<String> acls(Client client) {
    String onTopics = client.isProducer() ? "write, create" : "read";
    return Stream.concat(
        client.topics().stream().map(topic -> acl(client, "topic", topic, onTopics)),
        switch (client.role) {
          case PRODUCER -> Stream.empty();
          case TRANSACTIONAL -> Stream.of(acl(client, "transactionalId", client.group(), "write"));
          default -> Stream.of(acl(client, "group", client.group(), "read"));
        });
  }

  private static String acl(Client client, String type, String name, String operations) {
    return "- {principal: %s, %s: %s, operations: [%s]}"
        .formatted(client.user, type, name, operations);
  }

  private static String lines(Stream<String> items) {
    return items.distinct().collect(joining("\n"));
  }
}
