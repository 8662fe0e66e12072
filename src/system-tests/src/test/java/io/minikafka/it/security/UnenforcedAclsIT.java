package io.minikafka.it.security;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.WarmCommands;
import io.minikafka.suite.Poll;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnenforcedAclsIT {
  private static final String WARNING = "not enforced";

  @TempDir Path dir;

  @Test
  void aRestoreAndAStartWithoutSecurityWarn() throws Exception {
    Path password = Files.writeString(dir.resolve("password"), "secret-1");
    String login = " --user admin --password-file " + password;
    try (var _ =
        BrokerProcess.startForCommands(
            dir.resolve("data"),
            "-Dminikafka.security.enabled=true",
            "-Dminikafka.security.admin-password-file=" + password)) {
      run("backup create " + dir.resolve("plain.backup") + login);
      run("user create bob --new-password-file " + password + login);
      run("acl create bob --topic t --operation read" + login);
      run("backup create " + dir.resolve("secured.backup") + login);
    }
    String restore = "backup restore %1$s.backup --data-dir %1$s";
    String plain = run(restore.formatted(dir.resolve("plain")));
    assertFalse(plain.contains(WARNING), plain);
    String secured = run(restore.formatted(dir.resolve("secured")));
    try (var open = BrokerProcess.start(dir.resolve("secured"))) {
      assertAll(
          () -> assertTrue(secured.contains(WARNING), secured),
          () ->
              new Poll(30, 50)
                  .until(
                      open::output,
                      () -> open.output().contains("users and ACLs, which are " + WARNING)));
    }
  }

  /** Returns standard error. */
  private static String run(String line) throws IOException {
    Launcher.Result result = WarmCommands.run(line.split(" ", -1));
    assertEquals(0, result.exitCode(), result::toString);
    return result.err();
  }
}
