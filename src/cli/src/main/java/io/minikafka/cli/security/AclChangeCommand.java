package io.minikafka.cli.security;

import io.minikafka.Counted;
import io.minikafka.admin.v1.Acl;
import io.minikafka.cli.command.ChangeCommand;
import io.minikafka.cli.option.ConsentOption;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options that describe ACLs. The same options create them and delete them again. */
abstract class AclChangeCommand extends ChangeCommand {
  @Parameters(
      paramLabel = "PRINCIPAL",
      description = "User name, certificate subject, Group:NAME, or '*' for every user.")
  String principal = "";

  @Option(
      names = "--producer",
      description = "Shortcut: write and create on the topics, write on the transactional ids.")
  boolean producer;

  @Option(names = "--consumer", description = "Shortcut: read on the topics and groups.")
  boolean consumer;

  @Option(
      names = "--operation",
      paramLabel = "OP",
      split = ",",
      description =
          "Operations on every given resource: all, read, write, create, delete, alter,"
              + " describe, describe-configs, alter-configs or idempotent-write.")
  List<String> operations = new ArrayList<>();

  @Option(names = "--topic", paramLabel = "NAME", description = "Topic, or '*'. Repeatable.")
  List<String> topics = new ArrayList<>();

  @Option(names = "--group", paramLabel = "NAME", description = "Group, or '*'. Repeatable.")
  List<String> groups = new ArrayList<>();

  @Option(
      names = "--transactional-id",
      paramLabel = "ID",
      description = "Transactional id, or '*'. Repeatable.")
  List<String> transactionalIds = new ArrayList<>();

  @Option(names = "--cluster", description = "The broker itself, including its users and ACLs.")
  boolean cluster;

  @Option(names = "--prefixed", description = "Treat the resource names as prefixes.")
  boolean prefixed;

  @Option(names = "--host", paramLabel = "IP", description = "Client address. Default: any.")
  String host = "*";

  @Option(names = "--deny", description = "Deny instead of allow. A deny overrides every allow.")
  boolean deny;

  @Mixin ConsentOption consent;

  boolean describesAcls() {
    return hasResource()
        || producer
        || consumer
        || !operations.isEmpty()
        || prefixed
        || deny
        || !host.equals("*");
  }

  private boolean hasResource() {
    return cluster || !topics.isEmpty() || !groups.isEmpty() || !transactionalIds.isEmpty();
  }

  List<Acl> acls() {
    if ((producer || consumer) && topics.isEmpty()) {
      throw usageError("--producer and --consumer need --topic");
    }
    if (!hasResource()) {
      throw usageError("give --topic, --group, --transactional-id or --cluster");
    }
    if (host.isEmpty()) {
      throw usageError("--host is empty, must be an IP address or *");
    }
    List<Acl> acls = new ArrayList<>();
    add(acls, "topic", topics);
    add(acls, "group", groups);
    add(acls, "transactional-id", transactionalIds);
    add(acls, "cluster", cluster ? List.of("kafka-cluster") : List.of());
    return acls;
  }

  private void add(List<Acl> acls, String type, List<String> names) {
    List<String> ofProducer = AclRole.PRODUCER.operations(type);
    List<String> ofConsumer = AclRole.CONSUMER.operations(type);
    List<String> wanted = new ArrayList<>(operations);
    wanted.addAll(producer ? ofProducer : List.of());
    wanted.addAll(consumer ? ofConsumer : List.of());
    if (wanted.isEmpty() && !names.isEmpty()) {
      throw usageError(
          "--%s needs --operation%s%s"
              .formatted(
                  type,
                  ofProducer.isEmpty() ? "" : " or --producer",
                  ofConsumer.isEmpty() ? "" : " or --consumer"));
    }
    for (String name : names) {
      for (String operation : wanted) {
        acls.add(
            Acl.newBuilder()
                .setPrincipal(AclText.principal(principal))
                .setHost(host)
                .setOperation(operation)
                .setResourceType(type)
                .setResourceName(name)
                .setPrefixed(prefixed && !type.equals("cluster") && !name.equals("*"))
                .setDeny(deny)
                .build());
      }
    }
  }

  /** Shows the ACLs that the action concerns, and requests consent. */
  boolean confirm(List<Acl> acls, List<String> warnings, String action) throws IOException {
    if (consent.asks() || !output.isJson()) {
      AclText.table(acls).print(out());
      warnings.forEach(out()::println);
    }
    return consent.isGiven(spec, action + " of " + AclText.principal(principal));
  }

  void print(List<Acl> changed, String verb) {
    if (!output.isJson() && !changed.isEmpty()) {
      out().println(verb + " " + Counted.of(changed.size(), "ACL"));
    }
    printList(
        changed,
        acl -> AclText.json(acl).put("dryRun", dryRun),
        AclText::table,
        "no changes needed");
  }
}
