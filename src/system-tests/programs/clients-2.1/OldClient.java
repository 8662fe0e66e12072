import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.interop.clients.RecordLine;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AdminClient;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** The commands of ClientContract.java, with kafka-clients 2.1. */
public final class OldClient {
  private final Map<String, Object> config = new HashMap<>();

  private OldClient(String address) {
    config.put("bootstrap.servers", address);
  }

  public static void main(String[] args) throws Exception {
    OldClient client = new OldClient(args[0]);
    switch (args[1]) {
      case "produce" -> client.produce(List.of(args).subList(2, args.length));
      case "consume" -> client.consume(args[2], args[3], Integer.parseInt(args[4]));
      case "offsets" -> client.offsets(args[2], Long.parseLong(args[3]));
      case "admin" -> client.admin(args[2], args[3]);
      default -> throw new IllegalArgumentException(args[1]);
    }
  }

  private void produce(List<String> codecs) throws Exception {
    List<String> lines = new String(System.in.readAllBytes(), UTF_8).lines().toList();
    for (String codec : codecs) {
      config.put("compression.type", codec);
      try (var producer =
          new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer())) {
        for (var sent :
            lines.stream()
                .map(line -> producer.send(RecordLine.parse(codec, null, line)))
                .toList()) {
          System.out.println(sent.get().offset());
        }
      }
    }
  }

  private void consume(String topic, String group, int count) {
    config.put("group.id", group);
    config.put("auto.offset.reset", "earliest");
    try (var consumer = consumer()) {
      consumer.subscribe(List.of(topic));
      for (int read = 0; read < count; ) {
        for (var record : consumer.poll(Duration.ofSeconds(1))) {
          System.out.println(RecordLine.format(record));
          read++;
        }
      }
    }
  }

  private void offsets(String topic, long timestamp) {
    TopicPartition partition = new TopicPartition(topic, 0);
    try (var consumer = consumer()) {
      System.out.printf(
          "%d %d %d%n",
          consumer.beginningOffsets(List.of(partition)).get(partition),
          consumer.offsetsForTimes(Map.of(partition, timestamp)).get(partition).offset(),
          consumer.endOffsets(List.of(partition)).get(partition));
    }
  }

  private void admin(String created, String deleted) throws Exception {
    try (AdminClient admin = AdminClient.create(config)) {
      admin.createTopics(List.of(new NewTopic(created, 2, (short) 1))).all().get();
      admin.createPartitions(Map.of(created, NewPartitions.increaseTo(3))).all().get();
      admin.deleteTopics(List.of(deleted)).all().get();
      var resource = new ConfigResource(ConfigResource.Type.TOPIC, created);
      var retention = new Config(List.of(new ConfigEntry("retention.ms", "3600000")));
      admin.alterConfigs(Map.of(resource, retention)).all().get();
      Config described = admin.describeConfigs(List.of(resource)).all().get().get(resource);
      System.out.println(described.get("retention.ms").value());
    }
  }

  private KafkaConsumer<byte[], byte[]> consumer() {
    return new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }
}
