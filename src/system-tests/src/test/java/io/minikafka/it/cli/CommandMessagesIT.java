package io.minikafka.it.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.SecuredBroker;
import io.minikafka.it.fixture.WarmCommands;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What commands say about names that match nothing. */
@Timeout(120)
public class CommandMessagesIT {
  @TempDir static Path dir;
  private static SecuredBroker broker;

  @BeforeAll
  static void start() throws Exception {
    broker = new SecuredBroker(dir);
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  @ParameterizedTest
  @CsvSource({
    "'CN = app, O = Example', true",
    "'CN=app, O=Example', true",
    "/CN=app/O=Example, true",
    "subject=CN=app, true",
    "'O=Example Inc,CN=app', false",
    "User:CN=app, false",
    "alice, false"
  })
  void warnsOfASubjectThatNoCertificateMatches(String principal, boolean warns) throws Exception {
    for (String command : List.of("acl create --producer --topic t", "quota set --fetch 1MiB")) {
      List<String> words = new ArrayList<>(List.of(command.split(" ")));
      words.addAll(
          List.of("--user=admin", "--password-file=" + dir.resolve("password"), principal));
      Launcher.Result result = WarmCommands.run(words.toArray(String[]::new));
      assertEquals(0, result.exitCode(), result::err);
      assertEquals(warns, result.err().contains("matches no certificate"), result::err);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "acl,create,bob ,--deny,--consumer,--topic=t | 1 | the user 'bob ' starts or ends",
        "acl,create,user:alice,--consumer,--topic=t | 1 | the prefix in 'user:alice'",
        "acl,create,bob,--consumer,--topic=payments ,--deny | 1 | no topic can match 'payments '",
        "acl,create,bob,--operation=write,--group=g,--deny | 0 | warning: no request needs WRITE",
        "quota,set,bob ,--fetch=1MiB | 1 | The quota would never apply"
      })
  void aNameThatCannotMatchIsReported(String command, int exitCode, String message)
      throws Exception {
    List<String> words = new ArrayList<>(List.of(command.split(",", -1)));
    words.addAll(List.of("--user=admin", "--password-file=" + dir.resolve("password")));
    Launcher.Result result = WarmCommands.run(words.toArray(String[]::new));
    assertEquals(exitCode, result.exitCode(), result::err);
    assertTrue(result.err().contains(message), result::err);
  }

  @Test
  void resetNamesAnUnknownTopicOnce() throws Exception {
    Path offsets = Files.writeString(dir.resolve("offsets.csv"), "typo,0,1\ntypo,1,1\n");
    assertEquals(
        "minikafka group reset: there is no topic 'typo'\n",
        broker.run("admin", "group reset g --dry-run --from-file " + offsets).err());
  }
}
