package io.minikafka.it.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.it.fixture.CommandLineRig;
import io.minikafka.it.fixture.Launcher;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@link KeyPlacementIT} with ACLs. It is apart because only one rig can run at a time. */
@Timeout(180)
class SecuredKeyPlacementIT {
  private static final int KEYS = 30;

  @TempDir Path dir;

  @Test
  void aUserWhoMayOnlyWriteGetsTheHashFromTheBroker() throws Exception {
    Path password = Files.writeString(dir.resolve("password"), "a-long-enough-password");
    try (var rig =
        new CommandLineRig(
            dir,
            "-Dminikafka.security.enabled=true",
            "-Dminikafka.security.admin-password-file=" + password)) {
      Launcher.Result result =
          rig.shell(
              """
              set -e
              as() { MINIKAFKA "${@:2}" --user $1 --password-file %1$s; }
              as admin topic create t --partitions 6 >&2
              as admin user create shop --new-password-file %1$s >&2
              as admin acl create shop --producer --topic t >&2
              seq -f k%%g:v 30 | as admin produce t --key-separator : --partitioner crc32
              unset MINIKAFKA_ADMIN
              seq -f k%%g:v 30 | as shop produce t --key-separator :
              as admin consume t --format '%%k %%p\\n'
              """
                  .formatted(password));

      assertEquals(0, result.exitCode(), result::err);
      assertEquals(2 * KEYS, result.out().lines().count());
      assertEquals(KEYS, result.out().lines().distinct().count(), result::err);
    }
  }
}
