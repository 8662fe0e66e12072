import io.quarkus.kafka.client.deployment.KafkaNativeContainer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.kafka.ConfluentKafkaContainer;
import org.testcontainers.kafka.KafkaContainer;
import org.testcontainers.utility.DockerImageName;

/** Starts the image that the argument names with three unchanged container classes. */
public final class StartImage {
  private static final List<String> CODECS = List.of("gzip", "snappy", "lz4", "zstd");

  public static void main(String[] args) throws Exception {
    DockerImageName image = DockerImageName.parse(args[0]);

    try (var kafka = new KafkaContainer(image.asCompatibleSubstituteFor("apache/kafka"))) {
      start(kafka);
      exchangeRecords(kafka.getBootstrapServers());
      String host = kafka.getContainerInfo().getConfig().getHostName();
      String inside = " --bootstrap-server localhost:9093";
      expect(
          host + ":9093",
          shell(kafka, "/opt/kafka/bin/kafka-broker-api-versions.sh" + inside).split(" ")[0]);
      expect("Created topic a.\n", shell(kafka, "kafka-topics --create --topic a" + inside));
      shell(kafka, "minikafka-ready && nc -z localhost 9092 && ! nc -z localhost 9");
      expect(String.join("\n", CODECS) + "\n", shell(kafka, "minikafka consume codecs"));
      shell(kafka, "grep -q broker.aot /proc/*/maps && test -n \"$(ls /var/lib/kafka/data)\"");
      System.out.println("apache passed");
    }
    try (var kafka =
        new ConfluentKafkaContainer(image.asCompatibleSubstituteFor("confluentinc/cp-kafka"))) {
      start(kafka);
      exchangeRecords(kafka.getBootstrapServers());
      System.out.println("confluent passed");
    }
    try (var kafka = new KafkaNativeContainer(image, 0, null, false)) {
      start(kafka);
      exchangeRecords(kafka.getBootstrapServers());
      System.out.println("quarkus passed");
    }
  }

  private static void start(GenericContainer<?> kafka) {
    kafka.addEnv("AWS_EC2_METADATA_DISABLED", "true");
    kafka.withLogConsumer(frame -> System.err.print(frame.getUtf8String())).start();
  }

  private static void exchangeRecords(String servers) throws Exception {
    for (String codec : CODECS) {
      Map<String, Object> config = Map.of("bootstrap.servers", servers, "compression.type", codec);
      try (var producer =
          new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
        producer.send(new ProducerRecord<>("codecs", codec)).get();
        Node leader = producer.partitionsFor("codecs").getFirst().leader();
        expect(servers.replace("PLAINTEXT://", ""), leader.host() + ":" + leader.port());
      }
    }
    Map<String, Object> config =
        Map.of("bootstrap.servers", servers, "group.id", "g", "auto.offset.reset", "earliest");
    try (var consumer =
        new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of("codecs"));
      List<String> values = new ArrayList<>();
      for (int poll = 0; poll < 60 && values.size() < CODECS.size(); poll++) {
        consumer.poll(Duration.ofSeconds(1)).forEach(record -> values.add(record.value()));
      }
      expect(CODECS, values);
    }
  }

  private static String shell(GenericContainer<?> kafka, String script) throws Exception {
    var result = kafka.execInContainer("sh", "-c", script);
    if (result.getExitCode() != 0) {
      throw new AssertionError(script + ": " + result);
    }
    return result.getStdout();
  }

  private static void expect(Object expected, Object actual) {
    if (!expected.equals(actual)) {
      throw new AssertionError("expected " + expected + " but got " + actual);
    }
  }
}
