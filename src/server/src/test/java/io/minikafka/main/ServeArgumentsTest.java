package io.minikafka.main;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.settings.BrokerSettings;
import io.smallrye.config.ConfigMappings.ConfigClass;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;

class ServeArgumentsTest {
  @Test
  void flagsAreReadWithTheirValues() {
    assertEquals(
        Optional.of(
            new ServeArguments(
                Map.of(ServeFlag.PORT, "0", ServeFlag.DATA_DIR, "d", ServeFlag.HTTP_PORT, "8081"),
                Map.of("a.b", "1", "c", "x=y", "e", "2"),
                true)),
        parseSimple(
            "serve --port 0 --kafka-env -Da.b=1 --data-dir=d -D c=x=y -De=2 --http-port 8081"));
  }

  @Test
  void serveWithoutFlagsIsParsed() {
    assertEquals(Optional.of(new ServeArguments(Map.of(), Map.of(), false)), parseSimple("serve"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "topic list",
        "--help",
        "serve --help",
        "serve -h",
        "serve --port",
        "serve --port --help",
        "serve --port 1 --port 2",
        "serve --port=",
        "serve --http-port x",
        "serve --http-port -1",
        "serve --retention-bytes -1",
        "serve --prot 1",
        "serve --kafka-env --kafka-env",
        "serve --kafka-env=true",
        "serve here",
        "serve -D",
        "serve -Dname",
        "serve -D=name=value",
        "serve -D name=",
        "serve -D =value",
        "serve -Pa=b",
        "serve @file",
        "serve --data-dir @file",
        "serve --data-dir \"d\"",
        "serve -- --port 1",
        "-Da=b serve"
      })
  void leavesEverythingElseToPicocli(String line) {
    assertEquals(Optional.empty(), parseSimple(line));
  }

  @Test
  void helpListsTheFlagsInOrderWithTheirDeclaredDefaults() {
    var defaults = new HashMap<>(ConfigClass.configClass(BrokerSettings.class).getProperties());
    defaults.put("quarkus.http.port", "8080");
    String usage = new CommandLine(new ServeCommand()).getUsageMessage(Ansi.OFF);
    int position = usage.indexOf("Run the broker");
    for (ServeFlag flag : ServeFlag.values()) {
      String value = defaults.get(flag.setting);
      if (value == null || value.isEmpty()) {
        assertFalse(flag.help.contains("Default:"), flag.option);
      } else {
        assertTrue(
            flag.help.matches(".*Default: (\\./)?" + Pattern.quote(value) + "[., ].*"),
            flag.option);
      }
      position = usage.indexOf(flag.option + "=", position);
      assertTrue(position > 0, flag.option);
    }
    assertTrue(usage.indexOf("-D, ") > position, usage);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "serve --port 0 -Da.b=1 --data-dir=d -D c=x=y -De=2 --http-port 8081",
        "serve --kafka-env",
        "serve --host :: --kafka-env --flush=none --segment-bytes 1024 --index-interval 4096",
        "serve --retention-ms 5 --retention-bytes=7 -Da=1 -Da=2"
      })
  void picocliReadsTheSame(String line) {
    ServeCommand command = new ServeCommand();
    String[] words = line.split(" ");
    new CommandLine(command)
        .parseArgs(List.of(words).subList(1, words.length).toArray(String[]::new));
    assertEquals(Optional.of(command.arguments()), parseSimple(line));
  }

  @Test
  void onlyTheSettingOfTheBucketMayBeEmpty() {
    String error = usageError("--bucket", "");
    assertTrue(error.contains("--bucket is empty"), error);
    assertTrue(error.contains("or none"), error);

    assertFalse(usageError("-Dminikafka.bucket.url=").contains("bucket"));
    assertFalse(usageError("--bucket", "s3://logs/eu").contains("bucket"));
  }

  /** Adds an invalid port, so that no broker starts. */
  private static String usageError(String... words) {
    ServeCommand command = new ServeCommand();
    new CommandLine(command)
        .parseArgs(
            Stream.concat(Stream.of("--http-port=70000"), Stream.of(words)).toArray(String[]::new));
    var error = new StringBuilder();
    assertEquals(2, command.arguments().run(error::append));
    return error.toString();
  }

  private static Optional<ServeArguments> parseSimple(String line) {
    return ServeArguments.parseSimple(line.split(" "));
  }
}
