package io.minikafka.protocol;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * Reads the certificates and keys of brokers and clients, from PEM files or from PKCS #12 and JKS
 * stores. Errors name the file and never quote its content.
 */
public final class Pem {
  private static final int MAX_BYTES = 1 << 20;
  private static final Pattern BLOCK =
      Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----(.*?)(-----END \\1-----|\\z)", Pattern.DOTALL);

  // DER tags, and the parts of the AlgorithmIdentifier of RSA and EC keys.
  private static final int INTEGER = 0x02;
  private static final int OCTET_STRING = 0x04;
  private static final int SEQUENCE = 0x30;
  private static final byte[] RSA_ALGORITHM = HexFormat.of().parseHex("06092a864886f70d0101010500");
  private static final byte[] EC_ALGORITHM = HexFormat.of().parseHex("06072a8648ce3d0201");

  private final Path file;
  private final String text;
  private final PemAlternative alternative;

  /** Null unless the file is a key store. */
  private final @Nullable KeyStoreFile keyStore;

  private Pem(Path file, byte[] bytes, StorePasswords passwords) {
    this.file = file;
    // PEM is ASCII, so dropping zero bytes also decodes the UTF-16 that PowerShell writes.
    // Text that was copied from JSON has escaped line breaks.
    this.text =
        new String(bytes, StandardCharsets.ISO_8859_1)
            .replace("\0", "")
            .replace("\\r", "")
            .replace("\\n", "\n");
    this.alternative = PemAlternative.of(bytes);
    this.keyStore =
        alternative.isStore() ? new KeyStoreFile(file, bytes, alternative, passwords) : null;
  }

  /**
   * Opens a file. The caller supplies the opener, because this package does not access the file
   * system.
   */
  public interface Opener {
    InputStream open(Path file) throws IOException;
  }

  /** Like {@link #read(Path, Opener, StorePasswords)}, without passwords. */
  public static Pem read(Path file, Opener opener) throws IOException {
    return read(file, opener, StorePasswords.NONE);
  }

  /**
   * Reads a file, and blocks while doing so. The passwords apply only to a PKCS #12 or JKS store.
   *
   * @throws IOException if the file is unreadable or exceeds 1 MiB
   */
  public static Pem read(Path file, Opener opener, StorePasswords passwords) throws IOException {
    if (file.toString().contains("-----BEGIN")) {
      // The setting holds PEM content instead of a path, as when a Kubernetes Secret is mapped to a
      // variable. Quoting that content in an error would log the key.
      throw new IOException("expected the path of a PEM file, not its content");
    }
    byte[] bytes;
    try (InputStream in = opener.open(file)) {
      bytes = in.readNBytes(MAX_BYTES + 1);
    } catch (NoSuchFileException e) {
      throw new IOException(file + " does not exist", e);
    } catch (IOException e) {
      throw new IOException(
          "cannot read %s: %s"
              .formatted(
                  file, e instanceof AccessDeniedException ? "permission denied" : e.getMessage()),
          e);
    }
    if (bytes.length > MAX_BYTES) {
      throw new IOException(file + " is too large for a PEM file or a key store");
    }
    return new Pem(file, bytes, passwords);
  }

  /**
   * Returns a PEM file's certificates in order, or the certificate chain of a key store's private
   * key.
   *
   * @throws IOException if there are none, or they cannot be decoded
   */
  public List<X509Certificate> certificates() throws IOException {
    if (keyStore != null) {
      return keyStore.chain();
    }
    List<X509Certificate> found = new ArrayList<>();
    try {
      for (MatchResult block : blocks("CERTIFICATE")) {
        found.add(
            (X509Certificate)
                CertificateFactory.getInstance("X.509")
                    .generateCertificate(new ByteArrayInputStream(decode(block))));
      }
    } catch (CertificateException e) {
      String why = String.valueOf(e.getMessage());
      throw new IOException(
          why.contains("Empty issuer DN")
              ? file
                  + " has a certificate with an empty issuer, which Java rejects; give a self-signed certificate a subject (cert-manager: commonName)"
              : "%s has a malformed certificate (%s)".formatted(file, why),
          e);
    }
    return found;
  }

  /** Returns an error if {@code now} is outside the first certificate's validity period. */
  public Optional<String> validityError(Instant now) throws IOException {
    X509Certificate leaf = certificates().getFirst();
    Instant from = leaf.getNotBefore().toInstant();
    Instant until = leaf.getNotAfter().toInstant();
    if (now.isAfter(until)) {
      return Optional.of("the certificate in %s expired at %s".formatted(file, until));
    }
    return now.isBefore(from)
        ? Optional.of("the certificate in %s is not valid before %s".formatted(file, from))
        : Optional.empty();
  }

  /** Returns the certificates that {@link #trust} uses. */
  public List<X509Certificate> trusted() throws IOException {
    return keyStore == null ? certificates() : keyStore.trusted();
  }

  /** Returns a factory that trusts only this file's certificates. */
  public TrustManagerFactory trust() throws IOException {
    List<X509Certificate> all = trusted();
    // A bundle is usable even if some of its CAs are not.
    if (all.stream().allMatch(ca -> unsupportedCurve(ca.getPublicKey()).isPresent())) {
      checkCurve(all.getFirst());
    }
    try {
      KeyStore store = emptyStore();
      for (X509Certificate certificate : all) {
        store.setCertificateEntry("ca" + store.size(), certificate);
      }
      var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      factory.init(store);
      return factory;
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot use %s: %s".formatted(file, e.getMessage()), e);
    }
  }

  /**
   * Returns a factory that presents this file's certificate chain, with the private key from {@code
   * key}.
   *
   * @throws IOException if either file is unusable, or the key does not match the first certificate
   */
  public KeyManagerFactory identity(Pem key) throws IOException {
    List<X509Certificate> chain = certificates();
    checkCurve(chain.getFirst());
    PrivateKey secret =
        key.privateKey(chain.getFirst().getPublicKey())
            .orElseThrow(() ->
                new IOException(
                    "the key in %s does not match the first certificate in %s"
                        .formatted(key.file, file)));
    try {
      KeyStore store = emptyStore();
      store.setKeyEntry("key", secret, new char[0], chain.toArray(X509Certificate[]::new));
      var factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      factory.init(store, new char[0]);
      return factory;
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot use %s: %s".formatted(file, e.getMessage()), e);
    }
  }

  private void checkCurve(X509Certificate certificate) throws IOException {
    Optional<String> curve = unsupportedCurve(certificate.getPublicKey());
    if (curve.isPresent()) {
      throw new IOException(
          "%s: the curve %s is not supported; use P-256, P-384 or P-521"
              .formatted(file, curve.get()));
    }
  }

  /**
   * Returns the name of the key's elliptic curve if it is unsupported. The JDK parses keys of many
   * curves but signs and verifies with only three.
   */
  private static Optional<String> unsupportedCurve(PublicKey key) {
    // The parameters print as "secp256r1 [NIST P-256,...]".
    return key instanceof ECKey ec
        ? Optional.of(ec.getParams().toString().split(" ", 2)[0])
            .filter(name -> name.matches("(?!secp(256|384|521)r1)\\w[\\w.]*"))
        : Optional.empty();
  }

  /**
   * Creates an in-memory store. It uses JKS, because PKCS #12's slow key derivation has no benefit
   * in memory.
   */
  private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    return store;
  }

  private byte[] pkcs8Key(PublicKey expected) throws GeneralSecurityException, IOException {
    if (keyStore != null) {
      return keyStore.key();
    }
    MatchResult block = blocks("PRIVATE KEY").getFirst();
    if (block.group().contains("ENCRYPTED")) {
      throw new IOException("the key in " + file + " is encrypted; decrypt it with openssl pkey");
    }
    return block.group(1).equals("PRIVATE KEY") ? decode(block) : toPkcs8(decode(block), expected);
  }

  private Optional<PrivateKey> privateKey(PublicKey expected) throws IOException {
    String algorithm =
        switch (expected.getAlgorithm()) {
          case "RSA" -> "SHA256withRSA";
          case "EC" -> "SHA256withECDSA";
          case "EdDSA", "Ed25519", "Ed448" -> "EdDSA";
          default ->
              throw new IOException(
                  "%s: %s keys are not supported; use RSA, EC or EdDSA"
                      .formatted(file, expected.getAlgorithm()));
        };
    try {
      byte[] encoded = pkcs8Key(expected);
      PrivateKey key =
          KeyFactory.getInstance(expected.getAlgorithm())
              .generatePrivate(new PKCS8EncodedKeySpec(encoded));
      Signature signature = Signature.getInstance(algorithm);
      signature.initSign(key);
      signature.update(expected.getEncoded());
      byte[] signed = signature.sign();
      signature.initVerify(expected);
      signature.update(expected.getEncoded());
      return signature.verify(signed) ? Optional.of(key) : Optional.empty();
    } catch (InvalidKeySpecException e) {
      throw new IOException(
          "the key in %s does not match the certificate: it is malformed or is not an %s key"
              .formatted(file, expected.getAlgorithm()),
          e);
    } catch (GeneralSecurityException otherSize) {
      return Optional.empty();
    }
  }

  /**
   * Converts a PKCS #1 or SEC 1 key, which cert-manager writes by default, to PKCS #8. The JDK
   * reads only PKCS #8.
   */
  private static byte[] toPkcs8(byte[] key, PublicKey expected)
      throws GeneralSecurityException, IOException {
    byte[] algorithm = der(SEQUENCE, RSA_ALGORITHM);
    if (expected instanceof ECKey ec) {
      AlgorithmParameters curve = AlgorithmParameters.getInstance("EC");
      curve.init(ec.getParams());
      algorithm = der(SEQUENCE, EC_ALGORITHM, curve.getEncoded());
    }
    return der(SEQUENCE, der(INTEGER, new byte[1]), algorithm, der(OCTET_STRING, key));
  }

  private static byte[] der(int tag, byte[]... parts) {
    int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
    var out = new ByteArrayOutputStream();
    out.write(tag);
    if (length > 0xff) {
      out.write(0x82);
      out.write(length >> 8);
    } else if (length > 0x7f) {
      out.write(0x81);
    }
    out.write(length);
    Arrays.stream(parts).forEach(out::writeBytes);
    return out.toByteArray();
  }

  private List<MatchResult> blocks(String label) throws IOException {
    List<MatchResult> found =
        BLOCK.matcher(text).results().filter(block -> block.group(1).endsWith(label)).toList();
    if (found.isEmpty()) {
      throw new IOException(file + " " + alternative.advice(label));
    }
    return found;
  }

  private byte[] decode(MatchResult block) throws IOException {
    if (block.group(3).isEmpty()) {
      throw new IOException(file + " is truncated");
    }
    try {
      return Base64.getMimeDecoder().decode(block.group(2));
    } catch (IllegalArgumentException e) {
      throw new IOException(file + " has invalid Base64", e);
    }
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Pem pem
        && ((keyStore != null && pem.keyStore != null)
            ? keyStore.hasSameContent(pem.keyStore)
            : text.equals(pem.text));
  }

  @Override
  public int hashCode() {
    return text.hashCode();
  }
}
