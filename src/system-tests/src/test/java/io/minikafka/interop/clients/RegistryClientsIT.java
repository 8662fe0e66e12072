package io.minikafka.interop.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.SecuredBroker;
import io.minikafka.security.TestAcls;
import io.minikafka.suite.Interop;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Outside serializers use the built-in registry, with a schema that refers to another. Each program
 * takes the broker's address, the registry's URL, a file of Protobuf descriptors and a command:
 *
 * <ul>
 *   <li>{@code write TOPIC...} registers the schemas, and sends standard input to each topic in the
 *       format that the topic's name ends with.
 *   <li>{@code read TOPIC...} prints each topic's name and its record as JSON.
 * </ul>
 */
@Interop
class RegistryClientsIT {
  private static final String ORDER =
      "{\"customer\":{\"name\":\"Café Zürich\"},\"items\":{\"tea\":2}}";

  @TempDir static Path dir;
  private static BrokerProcess broker;

  @BeforeAll
  static void startBroker() throws Exception {
    broker = BrokerProcess.start(dir.resolve("data"));
  }

  @AfterAll
  static void stopBroker() {
    broker.close();
  }

  @Test
  void confluentsClientsReadWhatPythonWrites() throws Exception {
    roundTrip("python", python(), python(), javaScript());
  }

  @Test
  void confluentsClientsReadWhatJavaScriptWrites() throws Exception {
    roundTrip("javascript", javaScript(), javaScript(), python());
  }

  /** It writes Protobuf without message indexes, which Confluent's clients expect. */
  @Test
  void kafkaJsReadsWhatItWrites() throws Exception {
    Program kafkaJs =
        Program.node("registry/kafkajs-registry.js", "@kafkajs/confluent-schema-registry");

    roundTrip("kafkajs", kafkaJs, kafkaJs);
  }

  @Test
  void theRightsOnATopicAreEnoughForEachNameStrategy(@TempDir Path own) throws Exception {
    Program program =
        Program.condaPython("registry/name_strategies.py", "confluent_kafka, fastavro, httpx");
    List<String> topics = List.of("orders", "eu-returns");
    try (var secured = new SecuredBroker(own)) {
      for (String topic : topics) {
        secured.createUser(topic + "-writer");
        secured.createUser(topic + "-reader");
        for (String acl : List.of("-writer --operation write", "-reader --operation read")) {
          assertEquals(
              0,
              secured.run("admin", "acl create " + topic + acl + " --topic " + topic).exitCode());
        }
      }
      String url = "http://127.0.0.1:" + secured.process.httpPort();

      assertEquals(
          Collections.nCopies(18, "avro protobuf"),
          run(program.with(url, descriptors("strategies"), TestAcls.PASSWORD).with(topics)));
    }
  }

  private static Program python() throws InterruptedException {
    return Program.condaPython(
        "registry/confluent_serializers.py", "confluent_kafka, fastavro, httpx");
  }

  private static Program javaScript() throws InterruptedException {
    return Program.node("registry/confluent-serializers.js", "@confluentinc/schemaregistry");
  }

  private static String descriptors(String name) throws Exception {
    String descriptors = dir.resolve(name + ".binpb").toString();
    run(
        Program.buf()
            .with(
                "build",
                "src/system-tests/programs/registry",
                "--config",
                "{\"version\":\"v1\"}",
                "--as-file-descriptor-set",
                "-o",
                descriptors));
    return descriptors;
  }

  private static void roundTrip(String name, Program writer, Program... readers) throws Exception {
    String descriptors = descriptors(name);
    List<String> topics =
        Stream.of("AVRO", "JSON", "PROTOBUF").map(type -> name + "-" + type).toList();
    List<String> common =
        List.of("127.0.0.1:" + broker.port(), "http://127.0.0.1:" + broker.httpPort(), descriptors);

    run(writer.with(common).with("write").with(topics));

    for (Program reader : readers) {
      assertEquals(
          topics.stream().map(topic -> topic + " " + ORDER).toList(),
          run(reader.with(common).with("read").with(topics)).stream().sorted().toList());
    }
  }

  private static List<String> run(Program program) throws Exception {
    var child =
        new ChildProcess(program, List.of(ORDER), Files.createTempDirectory(dir, "process-"));
    try {
      return child.output();
    } finally {
      child.kill();
    }
  }
}
