package io.minikafka.it.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.WarmCommands;
import io.minikafka.security.TestCertificate;
import io.minikafka.suite.Slow;
import io.minikafka.suite.TestTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.AuthenticationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What each client reports for a wrong password, a wrong host name and an expired certificate. */
@Timeout(120)
@Slow
class TlsErrorsIT {
  @TempDir Path dir;

  @ParameterizedTest
  @CsvSource({
    "password, invalid user name or password, invalid user name or password",
    "host, No subject alternative|any IP SANs, certificate verify failed",
    "expired, expired, certificate verify failed"
  })
  void everyClientNamesTheMistake(String mistake, String expected, String expectedOfKcat)
      throws Exception {
    TestCertificate ca = TestCertificate.ca(dir, "ca", TestCertificate.EC);
    boolean expired = mistake.equals("expired");
    // The CA's own certificate is trusted but names no host.
    TestCertificate served = mistake.equals("host") ? ca : ca.issue("broker", expired ? 0 : 1);
    try (var broker = launch(served, ca)) {
      awaitOutput(broker, "serves:");
      if (expired) {
        awaitExpiry(served);
      }
      String data = "127.0.0.1:" + broker.port();
      String http = "127.0.0.1:" + broker.httpPort();
      assertMentions(expected, commandError("offsets t --broker " + data, ca));
      assertMentions(expected, commandError("topic list --admin " + http, ca));
      assertMentions(expected, kafkaClientsError(data, ca));
      assertKcatReports(expectedOfKcat, data, ca);
      assertMentions(
          expected,
          shellError(
              "grpcurl -cacert %s -H \"authorization: Basic $(printf admin:wrong | base64)\" %s list"
                  .formatted(ca.cert(), http)));
    }
  }

  @Test
  void bothPortsRefuseAProtocolThatTheJdkDisables() throws Exception {
    TestCertificate served = TestCertificate.ca(dir, "served", TestCertificate.EC);
    Path policy = Files.writeString(dir.resolve("policy"), "jdk.tls.disabledAlgorithms=TLSv1.2");
    try (var broker =
        BrokerProcess.launchBy(
            List.of("env", "JAVA_OPTS=-Djava.security.properties=" + policy),
            dir.resolve("data"),
            "-Dminikafka.tls.cert-file=" + served.cert(),
            "-Dminikafka.tls.key-file=" + served.key())) {
      awaitOutput(broker, "serves:");
      for (int port : List.of(broker.port(), broker.httpPort())) {
        handshake(served, port, "TLSv1.3");
        assertThrows(IOException.class, () -> handshake(served, port, "TLSv1.2"));
      }
      assertMentions("'TLSv1.2' in jdk.tls.disabledAlgorithms", broker.output());
    }
  }

  private static void handshake(TestCertificate trusted, int port, String protocol)
      throws Exception {
    try (var socket =
        (SSLSocket) trusted.trustingContext().getSocketFactory().createSocket("127.0.0.1", port)) {
      socket.setEnabledProtocols(new String[] {protocol});
      socket.startHandshake();
    }
  }

  @Test
  void brokerLogsAnExpiredClientCertificate() throws Exception {
    TestCertificate ca = TestCertificate.ca(dir, "ca", TestCertificate.EC);
    TestCertificate client = ca.issue("orders", 0);
    try (var broker = launch(ca.issue("broker", 1), ca)) {
      awaitOutput(broker, "serves:");
      awaitExpiry(client);
      try (var socket =
          client.context(ca).getSocketFactory().createSocket("127.0.0.1", broker.httpPort())) {
        assertThrows(IOException.class, () -> socket.getInputStream().read());
      }
      assertMentions(
          "Rejected the client certificate 'CN=orders'.* to " + client.expiry(), broker.output());
    }
  }

  @Test
  void certificatesWithoutASubjectAndNamesWithATrailingDot() throws Exception {
    TestCertificate ca = TestCertificate.ca(dir, "ca", TestCertificate.EC);
    TestCertificate served = ca.issueWithoutSubject("broker");
    try (var broker = launch(served, ca)) {
      awaitOutput(broker, "serves:");
      List<Executable> checks = new ArrayList<>();
      for (int port : List.of(broker.port(), broker.httpPort())) {
        // Unlike Java, OpenSSL sends the name as it is given.
        checks.add(() ->
            assertMentions(
                "Verification: OK(?s).*Cipher is TLS",
                Launcher.runCommand(
                        Map.of(),
                        List.of(
                            "sh",
                            "-c",
                            "openssl s_client -connect 127.0.0.1:%d -servername localhost. -CAfile %s </dev/null"
                                .formatted(port, ca.cert())))
                    .out()));
      }
      for (String command :
          List.of(
              "offsets t --broker 127.0.0.1:" + broker.port(),
              "topic list --admin 127.0.0.1:" + broker.httpPort())) {
        String named = command + " --tls-server-name localhost.";
        checks.add(() -> assertMentions("invalid user name", commandError(named, ca)));
        checks.add(() -> assertMentions("another host name", commandError(command, ca)));
        String[] withCertificate =
            "%s --tls-server-name localhost --ca-file %s --client-cert-file %s --client-key-file %s"
                .formatted(command, ca.cert(), served.cert(), served.key())
                .split(" ");
        checks.add(() -> assertMentions("empty subject", WarmCommands.run(withCertificate).err()));
      }
      assertAll(checks);
      awaitOutput(broker, "TLS handshake on the HTTP port");
      assertMentions("The client rejected the broker's certificate", broker.output());
    }
  }

  private BrokerProcess launch(TestCertificate served, TestCertificate ca) throws IOException {
    return BrokerProcess.launch(
        dir.resolve("data"),
        "-Dminikafka.security.enabled=true",
        "-Dminikafka.security.admin-password-file="
            + Files.writeString(dir.resolve("password"), "secret"),
        "-Dminikafka.tls.cert-file=" + served.cert(),
        "-Dminikafka.tls.key-file=" + served.key(),
        "-Dminikafka.tls.client-ca-file=" + ca.cert());
  }

  private static void awaitOutput(BrokerProcess broker, String text) throws Exception {
    while (!broker.output().contains(text)) {
      assertTrue(ProcessHandle.of(broker.pid()).isPresent(), broker.output());
      Thread.sleep(20);
    }
  }

  private static void awaitExpiry(TestCertificate certificate) throws Exception {
    while (Instant.now().isBefore(certificate.expiry().plusSeconds(1))) {
      Thread.sleep(20);
    }
  }

  private String commandError(String command, TestCertificate ca) throws Exception {
    Launcher.Result result =
        WarmCommands.run(
            "%s --ca-file %s --user admin --password-file %s"
                .formatted(command, ca.cert(), Files.writeString(dir.resolve("wrong"), "wrong"))
                .split(" "));
    assertEquals(1, result.exitCode(), result::err);
    return result.err();
  }

  private static String kafkaClientsError(String address, TestCertificate ca) {
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers", address,
            "security.protocol", "SASL_SSL",
            "ssl.truststore.type", "PEM",
            "ssl.truststore.location", ca.cert().toString(),
            "sasl.mechanism", "SCRAM-SHA-512",
            "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=admin password=wrong;");
    try (Admin admin = Admin.create(config)) {
      Throwable failure =
          assertThrows(ExecutionException.class, () -> admin.listTopics().names().get());
      assertInstanceOf(AuthenticationException.class, failure.getCause());
      return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).toList().toString();
    }
  }

  /** kcat retries until it times out and may then crash, so its exit code is not checked. */
  private static void assertKcatReports(String message, String address, TestCertificate ca)
      throws Exception {
    String command =
        "exec kcat -L -m 60 -b %s -X ssl.ca.location=%s".formatted(address, ca.cert())
            + " -X security.protocol=SASL_SSL -X ssl.endpoint.identification.algorithm=https"
            + " -X sasl.mechanism=PLAIN -X sasl.username=kcat -X sasl.password=wrong";
    Process kcat = new ProcessBuilder("sh", "-c", command).redirectErrorStream(true).start();
    try (var reader = kcat.inputReader(UTF_8)) {
      var output = new StringBuilder();
      for (String line = reader.readLine(); line != null; line = reader.readLine()) {
        if (line.toLowerCase(Locale.ROOT).contains(message)) {
          return;
        }
        output.append(line).append('\n');
      }
      TestTools.require(kcat.waitFor() != 127, "kcat");
      fail("kcat did not report '%s':%n%s".formatted(message, output));
    } finally {
      kcat.destroyForcibly().waitFor();
    }
  }

  private static String shellError(String line) throws Exception {
    Launcher.Result result = Launcher.runCommand(Map.of(), List.of("sh", "-c", line));
    TestTools.require(result.exitCode() != 127, line);
    assertEquals(1, result.exitCode(), result::err);
    return result.err();
  }

  private static void assertMentions(String regex, String error) {
    assertTrue(Pattern.compile(regex, Pattern.CASE_INSENSITIVE).matcher(error).find(), error);
  }
}
