package io.minikafka.app.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.TestSettings;
import io.minikafka.app.kafkaenv.KafkaSecurity;
import io.minikafka.protocol.Pem;
import io.minikafka.protocol.StorePasswords;
import io.minikafka.security.TestCertificate;
import io.minikafka.security.TestStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class KeyStoresTest {
  @TempDir static Path dir;
  private static TestCertificate ca;
  private static TestCertificate first;
  private static TestCertificate second;

  @BeforeAll
  static void makeStores() throws Exception {
    ca = TestCertificate.ca(dir, "ca", TestCertificate.EC);
    first = ca.issue("first", 1);
    second = ca.issue("second", 2);
    String export = "pkcs12 -export -in first.crt -inkey first.key ";
    TestCertificate.openssl(dir, export + "-certfile ca.crt -passout pass:hunter2 -out own.p12");
    TestCertificate.openssl(dir, export + "-passout pass: -out open.p12");
    TestCertificate.openssl(
        dir, "pkcs12 -export -nokeys -in ca.crt -passout pass:hunter2 -out ca.p12");
    new TestStore("JKS").trust(ca).key(first, "hunter2").write(dir.resolve("own.jks"), "hunter2");
    new TestStore("JKS").key(first, "other").write(dir.resolve("split.jks"), "hunter2");
    new TestStore("JKS")
        .key(first, "hunter2")
        .key(second, "hunter2")
        .write(dir.resolve("two.jks"), "hunter2");
    new TestStore("JKS").trust(ca).write(dir.resolve("trust.jks"), "hunter2");
    new TestStore("PKCS12").trust(ca).write(dir.resolve("trust.p12"), "hunter2");
    for (String type : new String[] {"p12", "jks"}) {
      byte[] whole = Files.readAllBytes(dir.resolve("own." + type));
      Files.write(dir.resolve("half." + type), Arrays.copyOf(whole, whole.length / 2));
    }
  }

  private static Pem read(String file, String password) throws IOException {
    return Pem.read(dir.resolve(file), Files::newInputStream, StorePasswords.of(password));
  }

  @ParameterizedTest
  @CsvSource({"own.p12,hunter2", "own.jks,hunter2", "open.p12,''"})
  void readsTheKeyAndItsChain(String file, String password) throws IOException {
    Pem store = read(file, password);
    assertEquals("CN=first", store.certificates().getFirst().getSubjectX500Principal().getName());
    assertEquals(1, store.identity(store).getKeyManagers().length);
  }

  @ParameterizedTest
  @CsvSource({"trust.p12,hunter2", "trust.jks,hunter2", "trust.jks,''"})
  void readsATrustStore(String file, String password) throws IOException {
    assertEquals(read("ca.crt", "").certificates(), read(file, password).trusted());
  }

  @ParameterizedTest
  @CsvSource({
    "own.p12,hunter3,password of .* is wrong",
    "own.jks,hunter3,password of .* is wrong",
    "own.p12,'',needs its password",
    "own.jks,'',needs its password",
    "split.jks,hunter2,has another password",
    "two.jks,hunter2,has 2 private keys",
    "trust.jks,hunter2,has no private key",
    "half.p12,hunter2,truncated or corrupt",
    "half.jks,hunter2,truncated or corrupt"
  })
  void explainsAnUnusableKeyStore(String file, String password, String expected)
      throws IOException {
    Pem store = read(file, password);
    String message = assertThrows(IOException.class, () -> store.identity(store)).getMessage();
    assertTrue(message.matches(".*" + expected + ".*") && message.contains(file), message);
    assertFalse(message.contains("hunter"), message);
  }

  @ParameterizedTest
  @CsvSource({"trust.p12,'',needs its password", "ca.p12,hunter2,keytool -importcert"})
  void explainsAnUnusableTrustStore(String file, String password, String expected)
      throws IOException {
    String message = assertThrows(IOException.class, read(file, password)::trust).getMessage();
    assertTrue(message.contains(expected), message);
  }

  @ParameterizedTest
  @ValueSource(strings = {"PKCS12", "JKS"})
  void aStoreAndItsPasswordRotate(String type) throws Exception {
    Path store = new TestStore(type).key(first, "old").write(dir.resolve(type), "old");
    Path password = Files.writeString(dir.resolve(type + ".txt"), "\uFEFFold\r\n");
    var settings =
        TestSettings.of(dir, "tls.cert-file", "" + store, "tls.password-file", "" + password);
    TlsFiles files = TlsSetup.load(settings.tls(), KafkaSecurity.NONE);
    assertFalse(files.reload());
    new TestStore(type).key(second, "new").write(store, "new");
    assertFalse(files.reload());
    assertEquals(first.expiry(), files.expiry());
    Files.writeString(password, "new");
    assertTrue(files.reload());
    assertEquals(second.expiry(), files.expiry());
  }
}
