package io.minikafka.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.protocol.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Assumptions;

/** A certificate and key made by openssl. The test is skipped if openssl is not installed. */
public record TestCertificate(Path cert, Path key) {
  public static final String EC = "ec -pkeyopt ec_paramgen_curve:P-256";

  /** A self-signed CA. */
  public static TestCertificate ca(Path dir, String name, String keyType) throws IOException {
    openssl(
        dir,
        "req -x509 -nodes -newkey %2$s -subj /CN=%1$s -keyout %1$s.key -out %1$s.crt -days 90"
            .formatted(name, keyType));
    return new TestCertificate(dir.resolve(name + ".crt"), dir.resolve(name + ".key"));
  }

  /** A CA that declares its key usage, as Python requires by default since 3.13. */
  public static TestCertificate strictCa(Path dir, String name) throws IOException {
    return ca(dir, name, EC + " -addext keyUsage=critical,keyCertSign");
  }

  /** Valid for localhost and 127.0.0.1; with 0 days it has expired. */
  public TestCertificate issue(String name, int days) throws IOException {
    return issue(name, days, List.of("127.0.0.1"));
  }

  /** Valid for localhost and these IP addresses or host names. */
  public TestCertificate issue(String name, int days, List<String> addresses) throws IOException {
    return issue(name, days, addresses, EC);
  }

  /** With another kind of key than {@link #EC}. */
  public TestCertificate issue(String name, String keyType) throws IOException {
    return issue(name, 1, List.of("127.0.0.1"), keyType);
  }

  /** Valid for 127.0.0.1, but not for localhost. */
  public TestCertificate issueForAddressOnly(String name) throws IOException {
    return sign(name, 1, "IP:127.0.0.1", EC);
  }

  private TestCertificate issue(String name, int days, List<String> addresses, String keyType)
      throws IOException {
    var names = new StringBuilder("DNS:localhost");
    addresses.forEach(one -> names.append(one.matches("[0-9.:]+") ? ",IP:" : ",DNS:").append(one));
    return sign(name, days, names.toString(), keyType);
  }

  private TestCertificate sign(String name, int days, String altNames, String keyType)
      throws IOException {
    Path dir = cert.getParent();
    Files.writeString(dir.resolve("names"), "subjectAltName=" + altNames);
    openssl(
        dir,
        "req -nodes -newkey %2$s -subj /CN=%1$s -keyout %1$s.key -out request"
            .formatted(name, keyType));
    openssl(
        dir,
        "x509 -req -in request -CA %s -CAkey %s -CAcreateserial -extfile names -days %d -out %s.crt"
            .formatted(cert.getFileName(), key.getFileName(), days, name));
    return new TestCertificate(dir.resolve(name + ".crt"), dir.resolve(name + ".key"));
  }

  /** As cert-manager issues by default: no subject, a critical name and a PKCS #1 key. */
  public TestCertificate issueWithoutSubject(String name) throws IOException {
    Path dir = cert.getParent();
    Files.writeString(
        dir.resolve("names"),
        "subjectAltName=critical,DNS:localhost\nkeyUsage=critical,digitalSignature,keyEncipherment");
    openssl(dir, "genrsa -traditional -out %s.key 2048".formatted(name));
    openssl(dir, "req -new -subj / -key %s.key -out request".formatted(name));
    openssl(
        dir,
        "x509 -req -in request -CA %s -CAkey %s -CAcreateserial -extfile names -out %s.crt"
            .formatted(cert.getFileName(), key.getFileName(), name));
    return new TestCertificate(dir.resolve(name + ".crt"), dir.resolve(name + ".key"));
  }

  public Instant expiry() throws IOException {
    return Pem.read(cert, Files::newInputStream)
        .certificates()
        .getFirst()
        .getNotAfter()
        .toInstant();
  }

  /** Presents this certificate, valid or not, and trusts the CA. */
  public SSLContext context(TestCertificate ca) throws IOException, GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(
        Pem.read(cert, Files::newInputStream)
            .identity(Pem.read(key, Files::newInputStream))
            .getKeyManagers(),
        Pem.read(ca.cert, Files::newInputStream).trust().getTrustManagers(),
        null);
    return context;
  }

  /** Trusts this certificate, and presents none. */
  public SSLContext trustingContext() throws IOException, GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, Pem.read(cert, Files::newInputStream).trust().getTrustManagers(), null);
    return context;
  }

  public static void openssl(Path dir, String arguments) throws IOException {
    Process process;
    try {
      process =
          new ProcessBuilder(("openssl " + arguments).split(" "))
              .directory(dir.toFile())
              .redirectErrorStream(true)
              .start();
    } catch (IOException e) {
      process = Assumptions.abort("openssl is not installed");
    }
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, process.onExit().join().exitValue(), output);
  }
}
