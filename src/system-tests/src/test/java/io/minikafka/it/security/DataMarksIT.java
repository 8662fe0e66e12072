package io.minikafka.it.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bucket.Minio;
import io.minikafka.bucket.S3Server;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.WarmCommands;
import io.minikafka.suite.Poll;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which flags and variables count as an explicit choice. {@code DataMarksTest} has the rule. */
class DataMarksIT {
  @TempDir Path dir;

  @Test
  void aRestoredArchiveOfSecuredDataOpensOnlyOnRequest() throws Exception {
    Path password = Files.writeString(dir.resolve("password"), "secret-1");
    String login = " --user admin --password-file " + password;
    Path restored = dir.resolve("restored");
    try (var _ =
        BrokerProcess.startForCommands(
            dir.resolve("data"),
            "-Dminikafka.security.enabled=true",
            "-Dminikafka.security.admin-password-file=" + password)) {
      run("user create bob --new-password-file " + password + login);
      run("acl create bob --topic t --operation read" + login);
      run("backup create " + restored + ".backup" + login);
    }
    run("backup restore %1$s.backup --data-dir %1$s".formatted(restored));

    assertRefused("has served with security", restored);
    assertRefused("has served with security", restored, "--kafka-env");
    try (var open =
        BrokerProcess.startBy(List.of("env", "MINIKAFKA_SECURITY_ENABLED=false"), restored)) {
      new Poll(30, 50)
          .until(
              open::output, () -> open.output().contains("users and ACLs, which are not enforced"));
    }
  }

  @Test
  void noneRemovesTheBucketButAnEmptyValueDoesNot() throws Exception {
    Path data = dir.resolve("data");
    try (var minio = Minio.start(dir.resolve("minio"))) {
      List<String> keys = S3Server.env(minio.environment());
      String bucket = "--bucket=" + S3Server.url("marks");
      BrokerProcess.startBy(keys, data, bucket).close();

      assertRefused("had a bucket", data);
      assertRefused("had a bucket", data, "-Dminikafka.bucket.url=");
      for (String empty : List.of("MINIKAFKA_BUCKET_URL=", "MINIKAFKA_BUCKET_URL=\"\"")) {
        assertRefused("had a bucket", BrokerProcess.launchBy(List.of("env", empty), data));
      }
      BrokerProcess.startBy(List.of("env", "MINIKAFKA_BUCKET_URL=none"), data).close();
      BrokerProcess.startBy(List.of("env", "MINIKAFKA_BUCKET_URL="), data).close();

      BrokerProcess.startBy(keys, data, bucket).close();
      BrokerProcess.start(data, "--bucket=none").close();
    }
  }

  private static void assertRefused(String cause, Path data, String... flags) throws Exception {
    assertRefused(cause, BrokerProcess.launch(data, flags));
  }

  private static void assertRefused(String cause, BrokerProcess broker) throws Exception {
    try (broker) {
      assertEquals(1, broker.exitCode(), broker.output());
      assertTrue(broker.output().lines().toList().getLast().contains(cause), broker.output());
    }
  }

  private static void run(String line) throws IOException {
    Launcher.Result result = WarmCommands.run(line.split(" ", -1));
    assertEquals(0, result.exitCode(), result::toString);
  }
}
