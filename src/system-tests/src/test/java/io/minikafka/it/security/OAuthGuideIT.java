package io.minikafka.it.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.security.TestIssuer;
import io.minikafka.security.TestKey;
import io.minikafka.suite.Slow;
import io.minikafka.suite.TestTools;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the OAuth setup of docs/operate/security.md with an issuer on loopback. */
@Timeout(300)
@Slow
class OAuthGuideIT {
  /** Kafka's script is replaced by the one of the image, which uses the same client. */
  private static final String PROLOGUE =
      """
      cd "$DIR"
      minikafka() { "$LAUNCHER" "$@"; }
      kafka-topics.sh() {
        "$JAVA" -XX:TieredStopAtLevel=1 $KAFKA_OPTS -cp "${LAUNCHER%/*}/quarkus-app/quarkus-run.jar" \\
          io.minikafka.main.KafkaScripts kafka-topics "$@"
      }
      """;

  @TempDir Path dir;

  @Test
  void bothClientsSeeOnlyTheAllowedTopic() throws Exception {
    TestTools.require("curl");
    TestTools.require("jq");
    Path password = Files.writeString(dir.resolve("admin.txt"), "password");
    try (var issuer = new TestIssuer()) {
      String page = Files.readString(Path.of("docs/operate/security.md"));
      String steps =
          page.substring(page.indexOf("## OAuth"), page.indexOf("## Quotas"))
              .replace(TestKey.ISSUER + "/", issuer.url("/"));
      List<String> files = blocks(steps, "properties");
      Files.writeString(dir.resolve("client.properties"), files.get(1));
      String[] flags =
          (files.getFirst() + "\nminikafka.topics=hidden")
              .lines()
              .map(line -> "-D" + line.replace("admin.txt", password.toString()))
              .toArray(String[]::new);
      try (var broker = BrokerProcess.start(dir.resolve("data"), flags)) {
        List<String> scripts = blocks(steps, "sh");
        run(scripts.get(0), broker);
        assertEquals("orders\n", run(scripts.get(1), broker));
        String topics = run(scripts.get(2), broker);
        assertTrue(topics.contains("orders") && !topics.contains("hidden"), topics);
        assertTrue(broker.output().contains(blocks(steps, "text").getFirst()), broker.output());
      }
    }
  }

  private static List<String> blocks(String text, String language) {
    return Pattern.compile("(?s)```" + language + "\n(.*?)```")
        .matcher(text)
        .results()
        .map(block -> block.group(1).stripIndent().strip())
        .toList();
  }

  private String run(String script, BrokerProcess broker) throws Exception {
    String address = "127.0.0.1:" + broker.port();
    Launcher.Result result =
        Launcher.runCommand(
            Map.of(
                "DIR",
                dir.toString(),
                "LAUNCHER",
                Launcher.path().toAbsolutePath().toString(),
                "JAVA",
                System.getProperty("java.home") + "/bin/java",
                "MINIKAFKA_ADMIN",
                "127.0.0.1:" + broker.httpPort()),
            List.of("bash", "-ec", PROLOGUE + script.replace("localhost:9092", address)),
            120);
    assertEquals(0, result.exitCode(), result.out() + result.err());
    return result.out();
  }
}
