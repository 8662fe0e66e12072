package io.minikafka.interop.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.suite.Interop;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The main classes of the scripts in Kafka's bin directory. */
@Interop
class KafkaToolsIT extends ClientFixture {
  private static final String TOPICS = "org.apache.kafka.tools.TopicCommand";
  private static final String CONFIGS = "org.apache.kafka.tools.ConfigCommand";
  private static final String GROUPS = "org.apache.kafka.tools.consumer.group.ConsumerGroupCommand";
  private static final String SHARE_GROUPS =
      "org.apache.kafka.tools.consumer.group.ShareGroupCommand";
  private static final String SHARE_CONSUMER =
      "org.apache.kafka.tools.consumer.ConsoleShareConsumer";
  private static final String PRODUCER = "org.apache.kafka.tools.ConsoleProducer";
  private static final String CONSUMER = "org.apache.kafka.tools.consumer.ConsoleConsumer";

  @Test
  void topicsTool() throws Exception {
    run(TOPICS, "--create --topic events --config cleanup.policy=compact");
    ChildProcess duplicate = start(tool(TOPICS, "--create --topic events"));
    assertEquals(1, duplicate.exitCode());
    assertTrue(duplicate.log().contains("TopicExistsException"), duplicate.log());

    run(TOPICS, "--alter --topic events --partitions 2");
    assertLinesMatch(
        List.of(
            "Topic: events TopicId: \\S{22} PartitionCount: 2 ReplicationFactor: 1 Configs: cleanup.policy=compact",
            "Topic: events Partition: 0 Leader: (\\d+) Replicas: \\1 Isr: \\1 .*",
            "Topic: events Partition: 1 Leader: (\\d+) Replicas: \\1 Isr: \\1 .*"),
        run(TOPICS, "--describe"));

    run(TOPICS, "--delete --topic events");
    assertEquals(Set.of(), topics());
  }

  @Test
  void configsTool() throws Exception {
    broker.createTopic("events", 1, "cleanup.policy", "compact");

    run(
        CONFIGS,
        "--alter --topic events --add-config retention.ms=3600000 --delete-config cleanup.policy");

    assertLinesMatch(
        List.of(
            "Dynamic configs for topic events are:",
            "retention.ms=3600000 sensitive=false synonyms=\\{DYNAMIC_TOPIC_CONFIG:retention.ms=3600000.*"),
        run(CONFIGS, "--describe --topic events"));
    assertEquals("delete", topicConfig("events", "cleanup.policy"));
    assertLinesMatch(
        List.of(
            "All configs for broker \\d+ are:",
            ">> others >>",
            "num.partitions=1 .*",
            ">> others >>"),
        run(CONFIGS, "--describe --entity-type brokers --all"));
  }

  @Test
  void configsToolForGroups() throws Exception {
    run(
        CONFIGS,
        "--alter --entity-type groups --entity-name jobs --add-config share.auto.offset.reset=earliest");

    assertLinesMatch(
        List.of(
            "Dynamic configs for group jobs are:",
            "share.auto.offset.reset=earliest sensitive=false synonyms=\\{DYNAMIC_GROUP_CONFIG:.*"),
        run(CONFIGS, "--describe --entity-type groups"));
  }

  @Test
  void consoleProducerAndConsumer() throws Exception {
    List<String> lines =
        List.of("a:1,b:2\tkey\tvalue", "a:null\tnull\tno key", "a:3\ttombstone\tnull");
    start(
            tool(
                PRODUCER,
                "--topic events --compression-codec zstd --reader-property parse.key=true"
                    + " --reader-property parse.headers=true --reader-property null.marker=null"),
            lines)
        .output();

    assertEquals(
        List.of("key|value|a=1,b=2", "NULL|no key|a=NULL", "tombstone|NULL|a=3"),
        read("events").stream().map(RecordLine::withoutTimestamp).toList());
    assertFirstBatchUses("zstd", "events");
    Program consumer =
        tool(
            CONSUMER,
            "--topic events --group readers --from-beginning --max-messages 3"
                + " --formatter-property print.key=true --formatter-property print.headers=true");
    assertEquals(lines, start(consumer).output());
    assertEquals(Map.of("events-0", 3L), committed("readers"));
  }

  @Test
  void consumerGroupsTool() throws Exception {
    broker.createTopic("events", 1);
    writeValues("events", 0, "a", "b", "c");
    run(GROUPS, "--group readers --reset-offsets --topic events --to-offset 1 --execute");

    try (var member =
        broker.consumer("group.id", "readers", "client.id", "app", "enable.auto.commit", "false")) {
      member.subscribe(List.of("events"));
      assertEquals(1, member.poll(ChildProcess.TIMEOUT).iterator().next().offset());
      assertLinesMatch(
          List.of(
              "GROUP TOPIC PARTITION CURRENT-OFFSET LOG-END-OFFSET LAG CONSUMER-ID HOST CLIENT-ID",
              "readers events 0 1 3 2 app-\\S+ /127.0.0.1 app"),
          run(GROUPS, "--group readers --describe"));
      assertEquals(List.of("GROUP STATE", "readers Stable"), run(GROUPS, "--list --state"));
    }

    run(GROUPS, "--group readers --delete");
    assertEquals(List.of(), List.copyOf(admin.listGroups().all().get()));
  }

  @Test
  void shareConsumerAndShareGroupsTool() throws Exception {
    broker.createTopic("jobs", 1);
    writeValues("jobs", 0, "a", "b", "c");
    run(SHARE_GROUPS, "--group workers --reset-offsets --topic jobs --to-earliest --execute");
    assertEquals(
        List.of("a", "b"), run(SHARE_CONSUMER, "--topic jobs --group workers --max-messages 2"));
    assertLinesMatch(
        List.of("GROUP TOPIC PARTITION .*START-OFFSET LAG", "workers jobs 0 .*2 1"),
        run(SHARE_GROUPS, "--group workers --describe"));
    assertEquals(List.of("GROUP STATE", "workers Empty"), run(SHARE_GROUPS, "--list --state"));
    run(SHARE_GROUPS, "--group workers --delete-offsets --topic jobs");
    assertEquals(Map.of(), committed("workers"));
    run(SHARE_GROUPS, "--group workers --delete");
    assertEquals(List.of(), List.copyOf(admin.listGroups().all().get()));
  }

  private Program tool(String mainClass, String args) throws Exception {
    return Program.kafka(mainClass)
        .with("--bootstrap-server", broker.address())
        .with(args.split(" ", -1));
  }

  /** The output without blank lines and column padding. */
  private List<String> run(String mainClass, String args) throws Exception {
    return start(tool(mainClass, args)).output().stream()
        .map(line -> line.strip().replaceAll("\\s+", " "))
        .filter(line -> !line.isEmpty())
        .toList();
  }
}
