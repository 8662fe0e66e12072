package io.minikafka.main;

import static java.util.stream.Collectors.joining;

import io.minikafka.text.Printable;
import io.minikafka.text.ProcessLocale;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The parts of Kafka's scripts that health checks and init containers use, for the Kafka-compatible
 * image. They use Kafka's protocol and client properties, so they work on any listener.
 */
@Command(
    name = "minikafka:",
    subcommands = {KafkaScripts.Topics.class, KafkaScripts.Brokers.class, Cub.class},
    mixinStandardHelpOptions = true,
    scope = CommandLine.ScopeType.INHERIT)
public final class KafkaScripts {
  private KafkaScripts() {}

  public static void main(String[] args) {
    ProcessLocale.install();
    System.exit(commandLine().execute(args));
  }

  static CommandLine commandLine() {
    return new CommandLine(new KafkaScripts())
        .setExecutionExceptionHandler((failure, command, parsed) -> {
          command
              .getErr()
              .println(Printable.of(command.getCommandName() + ": " + rootCause(failure)));
          return 1;
        });
  }

  static Throwable rootCause(Throwable failure) {
    Throwable cause = failure;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause;
  }

  abstract static class Script implements Callable<Integer> {
    @Spec CommandSpec spec;

    @Option(names = "--bootstrap-server", paramLabel = "HOST:PORT", required = true)
    String servers;

    @Option(names = "--command-config", paramLabel = "FILE")
    @Nullable String configFile;

    @Override
    public Integer call() throws IOException, ExecutionException, InterruptedException {
      Properties config = configFile == null ? new Properties() : Utils.loadProps(configFile);
      config.setProperty("bootstrap.servers", servers);
      PrintWriter out = spec.commandLine().getOut();
      try (Admin admin = Admin.create(config)) {
        run(admin, out);
      }
      out.flush();
      return 0;
    }

    abstract void run(Admin admin, PrintWriter out) throws ExecutionException, InterruptedException;
  }

  @Command(name = "kafka-broker-api-versions", description = "List the brokers, without versions.")
  static final class Brokers extends Script {
    @Override
    void run(Admin admin, PrintWriter out) throws ExecutionException, InterruptedException {
      admin.describeCluster().nodes().get().forEach(out::println);
    }
  }

  @Command(name = "kafka-topics", description = "List, describe or create topics.")
  static final class Topics extends Script {
    @ArgGroup(multiplicity = "1")
    Action action = new Action();

    @Option(names = "--topic", paramLabel = "NAME")
    @Nullable String topic;

    @Option(names = "--partitions", paramLabel = "N")
    @Nullable Integer partitions;

    @Option(names = "--replication-factor", paramLabel = "N")
    @Nullable Short replicas;

    @Option(names = "--config", paramLabel = "NAME=VALUE")
    Map<String, String> configs = new LinkedHashMap<>();

    @Option(names = "--if-not-exists")
    boolean ifNotExists;

    @Option(names = "--exclude-internal")
    boolean excludeInternal;

    static final class Action {
      @Option(names = "--list")
      boolean list;

      @Option(names = "--describe")
      boolean describe;

      @Option(names = "--create")
      boolean create;
    }

    @Override
    void run(Admin admin, PrintWriter out) throws ExecutionException, InterruptedException {
      if (action.create) {
        create(admin, out);
        return;
      }
      List<String> names =
          admin
              .listTopics(new ListTopicsOptions().listInternal(!excludeInternal))
              .names()
              .get()
              .stream()
              .filter(name -> topic == null || name.matches(topic.replace(',', '|')))
              .sorted()
              .toList();
      if (action.list) {
        names.forEach(out::println);
        return;
      }
      // Scripts wait for a topic by describing it until that succeeds.
      if (topic != null && names.isEmpty()) {
        throw new IllegalArgumentException("Topic '" + topic + "' does not exist");
      }
      for (KafkaFuture<TopicDescription> found :
          new TreeMap<>(admin.describeTopics(names).topicNameValues()).values()) {
        describe(found.get(), out);
      }
    }

    private void create(Admin admin, PrintWriter out)
        throws ExecutionException, InterruptedException {
      if (topic == null) {
        throw new ParameterException(spec.commandLine(), "--create needs --topic");
      }
      var wanted =
          new NewTopic(topic, Optional.ofNullable(partitions), Optional.ofNullable(replicas));
      try {
        admin.createTopics(List.of(wanted.configs(configs))).all().get();
        out.println("Created topic " + topic + ".");
      } catch (ExecutionException e) {
        if (!(ifNotExists && e.getCause() instanceof TopicExistsException)) {
          throw e;
        }
      }
    }

    private static void describe(TopicDescription topic, PrintWriter out) {
      out.printf(
          "Topic: %s\tTopicId: %s\tPartitionCount: %d%n",
          topic.name(), topic.topicId(), topic.partitions().size());
      for (TopicPartitionInfo partition : topic.partitions()) {
        out.printf(
            "\tTopic: %s\tPartition: %d\tLeader: %s\tReplicas: %s\tIsr: %s%n",
            topic.name(),
            partition.partition(),
            partition.leader() == null ? "none" : partition.leader().idString(),
            ids(partition.replicas()),
            ids(partition.isr()));
      }
    }

    private static String ids(List<Node> nodes) {
      return nodes.stream().map(Node::idString).collect(joining(","));
    }
  }
}
