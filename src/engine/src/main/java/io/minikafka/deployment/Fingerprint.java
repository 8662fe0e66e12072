package io.minikafka.deployment;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.disk.AtomicFile;
import io.minikafka.disk.LocalDisk;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Set;

/**
 * Tells two sites with the same deployment name apart, such as two Kubernetes clusters.
 *
 * @param hashes of the public key of each certificate in a file, or else of the file's text
 */
public record Fingerprint(Set<String> hashes) {
  static final Fingerprint NONE = new Fingerprint(Set.of());

  static Fingerprint read(Path file) throws IOException {
    try {
      ByteBuffer content =
          AtomicFile.read(new LocalDisk(), file).orElseThrow(() -> new IOException("no such file"));
      return of(UTF_8.decode(content).toString().replace("\uFEFF", "").strip());
    } catch (IOException | CertificateException e) {
      throw new IOException(
          "minikafka.deployment.fingerprint-file %s cannot be used: %s"
              .formatted(file, e.getMessage()),
          e);
    }
  }

  private static Fingerprint of(String text) throws IOException, CertificateException {
    if (text.isEmpty()) {
      throw new IOException("it is empty");
    }
    Set<String> hashes = new HashSet<>();
    for (String block : text.split("(?=-----BEGIN CERTIFICATE-----)", -1)) {
      if (block.startsWith("-----BEGIN CERTIFICATE-----")) {
        Certificate certificate =
            CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(block.getBytes(UTF_8)));
        hashes.add(hash(certificate.getPublicKey().getEncoded()));
      }
    }
    return new Fingerprint(hashes.isEmpty() ? Set.of(hash(text.getBytes(UTF_8))) : hashes);
  }

  /**
   * A rotation first adds a CA to the bundle and later removes one. A common CA alone is not a
   * match, because the bundles of two sites may include the same root.
   */
  boolean matches(Fingerprint other) {
    return hashes.containsAll(other.hashes) || other.hashes.containsAll(hashes);
  }

  /** The first 48 bits of SHA-256. They guard against accidents, not against an attacker. */
  static String hash(byte[] bytes) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes), 0, 6);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
