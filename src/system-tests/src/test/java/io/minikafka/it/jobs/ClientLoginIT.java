package io.minikafka.it.jobs;

import static io.minikafka.it.jobs.ClientRig.assertContains;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.WarmCommands;
import io.minikafka.it.jobs.ClientProcess.Language;
import io.minikafka.security.TestCertificate;
import io.minikafka.security.TestIssuer;
import io.minikafka.security.TestKey;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The logins of the Node and Python clients, over TLS. */
class ClientLoginIT {
  private static final String PASSWORD = "a:long/p@ssword%é";

  private static TestIssuer issuer;
  private static TestCertificate ca;
  private static TestCertificate client;
  private static BrokerProcess broker;

  @BeforeAll
  static void start(@TempDir Path dir) throws Exception {
    issuer = new TestIssuer();
    ca = TestCertificate.ca(dir, "ca", TestCertificate.EC);
    client = ca.issue("shop", 1);
    TestCertificate served = ca.issue("broker", 1);
    Path password = Files.writeString(dir.resolve("password"), PASSWORD);
    broker =
        BrokerProcess.launch(
            dir.resolve("data"),
            "-Dminikafka.tls.cert-file=" + served.cert(),
            "-Dminikafka.tls.key-file=" + served.key(),
            "-Dminikafka.tls.client-ca-file=" + ca.cert(),
            "-Dminikafka.security.enabled=true",
            "-Dminikafka.security.use-common-name=true",
            "-Dminikafka.security.admin-password-file=" + password,
            "-Dminikafka.security.oauth-jwks-url=" + issuer.url("/jwks"),
            "-Dminikafka.security.oauth-issuer=" + TestKey.ISSUER,
            "-Dminikafka.security.oauth-audience=" + TestKey.AUDIENCE);
    broker.awaitReadyLine();
    for (String line :
        List.of(
            "topic create mails",
            "acl create shop --operation write --topic mails",
            "acl create alice --operation write --topic mails")) {
      String words =
          "%s --admin 127.0.0.1:%d --ca-file %s --user admin --password-file %s"
              .formatted(line, broker.httpPort(), ca.cert(), password);
      var result = WarmCommands.run(words.split(" "));
      assertEquals(0, result.exitCode(), result::err);
    }
  }

  @AfterAll
  static void stop() {
    broker.close();
    issuer.close();
  }

  @ParameterizedTest
  @EnumSource
  void everyKindOfLoginWorks(Language language) throws Exception {
    String inUrl = "admin:" + URLEncoder.encode(PASSWORD, StandardCharsets.UTF_8) + "@";
    for (Map<String, String> login :
        List.of(
            Map.of("user", "admin", "password", PASSWORD),
            Map.of("url", url(inUrl) + "/"),
            Map.of("token", issuer.token("alice")),
            Map.of("cert", client.cert().toString(), "key", client.key().toString()))) {
      try (var sender = send(language, login)) {
        assertEquals(1, sender.finish().events("sent").size(), sender::toString);
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"NODE", "PYTHON"})
  void aWrongLoginOrCertificateFails(Language language) throws Exception {
    try (var wrongCa = send(language, Map.of("ca", client.cert().toString()));
        var wrongPassword = send(language, Map.of("url", url("admin:guess@")));
        var noRight = start(language, Map.of("token", issuer.token("alice"), "group", "mailers"))) {
      assertContains("(401 from " + url(""), wrongPassword.finish().events("failed"));
      assertEquals(List.of(), wrongPassword.retries());
      assertFalse(wrongPassword.toString().contains("guess"));
      assertContains("(403 from ", noRight.awaitExit(1));
      assertContains("certificate", wrongCa.finish().events("failed"));
    }
  }

  @Test
  void nodeRefusesAPathInPlaceOfACertificate(@TempDir Path dir) throws Exception {
    // The driver passes the file's content.
    Path file = Files.writeString(dir.resolve("ca"), "ca.crt");
    try (var sender = start(Language.NODE, Map.of("ca", file.toString(), "group", "mailers"))) {
      assertContains("ca must be PEM text", sender.awaitExit(1));
    }
  }

  private static String url(String login) {
    return "https://%s127.0.0.1:%d".formatted(login, broker.httpPort());
  }

  private static ClientProcess send(Language language, Map<String, String> login) throws Exception {
    return start(language, login).send(List.of(Map.of("value", "job")));
  }

  private static ClientProcess start(Language language, Map<String, String> more) throws Exception {
    var options = new HashMap<>(Map.of("url", url(""), "topic", "mails", "ca", "" + ca.cert()));
    options.putAll(more);
    return new ClientProcess(language, options);
  }
}
