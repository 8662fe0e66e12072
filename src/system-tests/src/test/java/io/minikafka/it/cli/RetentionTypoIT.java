package io.minikafka.it.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.fixture.CommandLineRig;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.SharedRig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands refuse {@code retention.ms=7}, which is usually meant as {@code 7d}. */
@NullMarked
class RetentionTypoIT {
  @RegisterExtension static final SharedRig SHARED = new SharedRig();

  private final CommandLineRig rig;
  private final Path file;

  RetentionTypoIT(@TempDir Path dir) throws Exception {
    rig = SHARED.get();
    file = dir.resolve("topics.yaml");
  }

  @ParameterizedTest
  @ValueSource(strings = {"1", "7", "999"})
  void aNewOrChangedValueNeedsAUnit(String value) throws Exception {
    String advice = "%sd for days or %sms".formatted(value, value);
    String config = "--config=Retention.ms=" + value;
    assertRefused(2, advice, rig.run("topic", "create", "t", config));
    assertRefused(1, advice, apply("t", value));
    assertEquals("", rig.ok("topic", "list", "--output=json"));

    rig.ok("topic", "create", "t");
    assertRefused(2, advice, rig.run("topic", "alter", "t", config, "--yes"));
    assertRefused(1, advice, apply("t", value));
    rig.ok("topic", "create", "t", config, "--if-not-exists");
    assertEquals(List.of(), rig.ok("export").lines().filter(l -> l.contains("retention")).toList());
  }

  @ParameterizedTest
  @ValueSource(strings = {"7ms", "7d", "1000", "0", "-1"})
  void otherValuesPass(String value) throws Exception {
    String config = "--config=retention.ms=" + value;
    rig.ok("topic", "create", "a", config, "--config=delete.retention.ms=100");
    rig.ok("topic", "create", "b");
    rig.ok("topic", "alter", "b", config);
    assertEquals(0, apply("c", value).exitCode());
  }

  @Test
  void aValueFromKafkasApiStaysUsableAndIsExportedWithItsUnit() throws Exception {
    String address = "127.0.0.1:" + rig.broker().port();
    try (var admin = Admin.create(Map.<String, Object>of("bootstrap.servers", address))) {
      var topic = new NewTopic("t", 1, (short) 1).configs(Map.of("retention.ms", "7"));
      admin.createTopics(List.of(topic)).all().get();
    }
    rig.ok("topic", "alter", "t", "--config=retention.ms=7", "--config=segment.ms=1h");
    assertEquals(0, apply("t", "7").exitCode());

    String exported = rig.ok("export");
    assertTrue(exported.contains("retention.ms: \"7ms\""), exported);
    rig.ok("topic", "delete", "t", "--yes");
    rig.ok("apply", "-f", Files.writeString(file, exported).toString());
  }

  private Launcher.Result apply(String topic, String retention) throws Exception {
    Files.writeString(
        file, "topics: [{name: %s, config: {retention.ms: %s}}]".formatted(topic, retention));
    return rig.run("apply", "-f", file.toString(), "--allow-data-loss");
  }

  private static void assertRefused(int exitCode, String advice, Launcher.Result result) {
    assertEquals(exitCode, result.exitCode(), result::toString);
    assertTrue(result.err().contains(advice), result::toString);
  }
}
