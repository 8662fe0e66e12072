package io.minikafka.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.LogLines;
import io.minikafka.app.tls.TestEngines;
import io.minikafka.app.tls.TlsFiles;
import io.minikafka.protocol.StorePasswords;
import io.minikafka.security.TestCertificate;
import io.minikafka.suite.Extended;
import io.netty.handler.ssl.OpenSslEngine;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The data port with the broker's own engines. An EC key gets BoringSSL, an EdDSA key the JDK. */
@Timeout(120)
@Extended
class TlsProvidersTest extends DataPortHarness {
  private static final String EDDSA = "ed25519";
  private static final String P521 = "ec -pkeyopt ec_paramgen_curve:P-521";

  private volatile TlsFiles files;
  private volatile SSLEngine lastEngine;

  @Override
  boolean usesTls() {
    return true;
  }

  @Override
  SSLEngine newEngine() {
    SSLEngine engine = TestEngines.newEngine(files);
    engine.setWantClientAuth(true);
    lastEngine = engine;
    return engine;
  }

  private void serve(String keyType, Optional<TestCertificate> clientCa) throws Exception {
    TestCertificate served = replaceCertificate(keyType);
    files =
        new TlsFiles(
            new TlsFiles.Sources(
                served.cert(),
                served.key(),
                clientCa.map(TestCertificate::cert),
                StorePasswords.Source.NONE,
                StorePasswords.Source.NONE),
            InstantSource.system());
    create("t", 1);
  }

  /** New clients trust only this certificate, and have none that the broker would ask for. */
  private TestCertificate replaceCertificate(String keyType) throws Exception {
    TestCertificate served = TestCertificate.ca(directory, "served", keyType);
    tls = served.trustingContext();
    return served;
  }

  private static int metadata(WireClient client) throws IOException {
    return client.ask(Requests.metadata0(1, "t")).error();
  }

  @ParameterizedTest
  @CsvSource({
    "rsa:2048, TLSv1.3, true",
    "rsa:2048, TLSv1.2, true",
    TestCertificate.EC + ", TLSv1.2, true",
    P521 + ", TLSv1.3, true",
    P521 + ", TLSv1.2, true",
    EDDSA + ", TLSv1.3, false"
  })
  void everyKindOfKeyServes(String keyType, String protocol, boolean boringSsl) throws Exception {
    serve(keyType, Optional.empty());
    WireClient client = connect();
    ((SSLSocket) client.socket()).setEnabledProtocols(new String[] {protocol});

    assertEquals(0, metadata(client));
    assertEquals(boringSsl && OS.LINUX.isCurrentOs(), lastEngine instanceof OpenSslEngine);
  }

  @ParameterizedTest
  @CsvSource({"rsa:2048, RSA, ECDSA", TestCertificate.EC + ", ECDSA, RSA"})
  void theBrokerNeverSignsWithSha1(String keyType, String own, String other) throws Exception {
    serve(keyType, Optional.empty());
    String weak = "%s+SHA1:%s+SHA256".formatted(own, other);
    assertEquals(List.of("Peer signing digest: SHA384"), digests(weak + ":" + own + "+SHA384"));
    assertEquals(List.of(), digests(weak));
  }

  private List<String> digests(String offered) throws IOException {
    String command =
        "openssl s_client -connect 127.0.0.1:%d -tls1_2 -cipher ALL:@SECLEVEL=0 -sigalgs %s"
            .formatted(port, offered);
    Process client = new ProcessBuilder(command.split(" ")).redirectErrorStream(true).start();
    client.getOutputStream().close();
    try (var output = client.inputReader()) {
      return output.lines().filter(line -> line.startsWith("Peer signing digest")).toList();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"rsa:2048", P521, EDDSA})
  void everyKindOfClientKeyAuthenticates(String keyType) throws Exception {
    serve(TestCertificate.EC, Optional.of(ca));
    TestCertificate served =
        new TestCertificate(directory.resolve("served.crt"), directory.resolve("served.key"));
    tls = ca.issue("alice", keyType).context(served);

    assertEquals(0, metadata(connect()));
    assertEquals("CN=alice", lastEngine.getSession().getPeerPrincipal().getName());
  }

  @ParameterizedTest
  @ValueSource(strings = {TestCertificate.EC, EDDSA})
  void aReloadServesNewConnectionsAndKeepsOpenOnes(String keyType) throws Exception {
    serve(keyType, Optional.empty());
    WireClient before = connect();
    assertEquals(0, metadata(before));

    replaceCertificate(keyType);
    assertTrue(files.reload());
    // Finalizes the replaced native context, unless its open connection still holds it.
    System.gc();

    WireClient after = connect();
    assertEquals(0, metadata(after));
    assertEquals(0, metadata(before));
    assertNotEquals(certificateOf(before), certificateOf(after));
  }

  private static Object certificateOf(WireClient client) throws IOException {
    return ((SSLSocket) client.socket()).getSession().getPeerCertificates()[0];
  }

  @ParameterizedTest
  @ValueSource(strings = {TestCertificate.EC, EDDSA})
  void theLogExplainsARejectedCertificate(String keyType) throws Exception {
    serve(keyType, Optional.empty());
    tls = ca.trustingContext();
    try (var log = new LogLines(WrongProtocol.class.getName())) {
      assertThrows(IOException.class, () -> metadata(connect()));
      await(
          "the explanation",
          () -> log.lines().toString().contains("The client rejected the broker's certificate"));
    }
    await("the reason", () -> observed.refused.contains("tls failed"));
  }

  @ParameterizedTest
  @ValueSource(strings = {TestCertificate.EC, EDDSA})
  void slowReadersGetEveryByteOrReleaseTheirMemory(String keyType) throws Exception {
    serve(keyType, Optional.empty());
    var random = new Random(1);
    List<byte[]> values = new ArrayList<>();
    // Around the sizes at which a response is copied, and at which it needs several chunks.
    for (int bytes : new int[] {10, 15_900, 16_400, 63_950, 80_100, 1_000_003}) {
      byte[] value = new byte[bytes];
      random.nextBytes(value);
      byte[] record = Wire.record(0, 1234, "k", value);
      assertEquals(0, connect().ask(Requests.produce0(1, "t", 0, record)).error());
      values.add(value);
    }
    byte[][] fetches = new byte[values.size()][];
    for (int i = 0; i < fetches.length; i++) {
      fetches[i] = Requests.fetch0(i, 0, "t", 0, i, values.get(i).length + 200);
    }
    WireClient leaving = connect(4096).send(fetches);
    WireClient slow = connect(4096).send(fetches);
    await("unsent responses", () -> memory.usedBytes() > 0);
    leaving.close();

    for (int i = 0; i < fetches.length; i++) {
      WireClient.Answer response = slow.read();
      String expected = latin1(values.get(response.correlationId()));
      assertTrue(latin1(response.bytes()).contains(expected), "record " + response.correlationId());
    }
    assertFalse(observed.refused.contains("tls failed"));
  }

  private static String latin1(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }
}
