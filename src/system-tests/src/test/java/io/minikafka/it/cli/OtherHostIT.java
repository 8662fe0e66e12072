package io.minikafka.it.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.minikafka.it.fixture.Launcher;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands run in an empty network namespace, so they reach no real localhost:8080. */
class OtherHostIT {
  @BeforeAll
  static void needsANetworkNamespace() throws Exception {
    assumeTrue(isolated("true").exitCode() == 0, "cannot create a network namespace");
  }

  @ParameterizedTest
  @CsvSource({
    "MINIKAFKA_BROKER, topic list, set MINIKAFKA_ADMIN or --admin",
    "MINIKAFKA_BROKER, topic delete t --yes, set MINIKAFKA_ADMIN or --admin",
    "MINIKAFKA_BROKER, doctor, set MINIKAFKA_ADMIN or --admin",
    "MINIKAFKA_ADMIN, produce t --file /dev/null, set MINIKAFKA_BROKER or --broker",
    "MINIKAFKA_ADMIN, consume t, set MINIKAFKA_BROKER or --broker"
  })
  void aCommandDoesNotFallBackToLocalhost(String variable, String command, String fix)
      throws Exception {
    Launcher.Result result = isolated(variable + "=events.example:1 $0 " + command);

    assertEquals(2, result.exitCode(), result::err);
    assertTrue(result.err().contains(variable + " is events.example:1, but"), result::err);
    assertTrue(result.err().contains(fix), result::err);
    assertEquals("", result.out());
  }

  @Test
  void jsonOutputHasOnlyTheError() throws Exception {
    String err = isolated("MINIKAFKA_BROKER=events.example:9092 $0 topic list --output json").err();
    assertTrue(err.matches("\\{.*\"WRONG_USAGE\".*}\n"), err);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "MINIKAFKA_BROKER=127.0.0.1:9093 $0 topic list",
        "MINIKAFKA_BROKER=events.example:9092 $0 topic list --admin localhost:8080",
        "MINIKAFKA_BROKER=events.example:9092 MINIKAFKA_ADMIN=localhost:8080 $0 topic list"
      })
  void aLocalBrokerOrAChosenAddressIsUsed(String line) throws Exception {
    String err = isolated(line).err();
    assertTrue(err.matches("minikafka topic list: .*localhost:8080.*\n"), err);
  }

  @Test
  void aChosenDataPortIsUsed() throws Exception {
    String line =
        "MINIKAFKA_ADMIN=events.example:8080 $0 offsets t --broker localhost:9092 --timeout 1";
    Launcher.Result result = isolated(line);
    assertTrue(result.err().contains("localhost:9092"), result::err);
  }

  private static Launcher.Result isolated(String line) throws Exception {
    String script =
        "env -u MINIKAFKA_ADMIN -u MINIKAFKA_BROKER unshare -rn sh -c '%s' \"$0\"".formatted(line);
    return Launcher.runCommand(Map.of(), List.of("sh", "-c", script, "" + Launcher.path()));
  }
}
