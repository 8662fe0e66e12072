package io.minikafka.protocol;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * Detects the format of a certificate or key file that is not PEM. Key stores are usable as they
 * are. For other formats, {@link #advice} suggests a conversion command.
 */
enum PemAlternative {
  PKCS12,
  JKS,
  DER,
  PKCS7_DER,
  PKCS7,
  BASE64,
  EMPTY,
  UNKNOWN;

  /** A DER SEQUENCE and its length, in hex. */
  private static final String SEQUENCE = "30([0-7].|80|81..|82....|83......)";

  static PemAlternative of(byte[] content) {
    String start = HexFormat.of().formatHex(content, 0, Math.min(content.length, 16));
    String text = new String(content, StandardCharsets.ISO_8859_1);
    if (text.isBlank()) {
      return EMPTY;
    }
    if (start.startsWith("feedfeed") || start.startsWith("cececece")) {
      return JKS;
    }
    // Each of the next formats is a DER SEQUENCE. Its first element is version 3 in PKCS #12, an
    // object id in PKCS #7, another version in a key, and a nested SEQUENCE in a certificate.
    if (start.matches(SEQUENCE + "020103.*")) {
      return PKCS12;
    }
    if (start.matches(SEQUENCE + "06.*")) {
      return PKCS7_DER;
    }
    if (start.matches(SEQUENCE + "(0201|30).*")) {
      return DER;
    }
    if (text.contains("-----BEGIN PKCS7-----")) {
      return PKCS7;
    }
    // This is "-----BEGIN" in Base64, as a Kubernetes Secret holds it.
    return text.startsWith("LS0tLS1CRUdJT") ? BASE64 : UNKNOWN;
  }

  boolean isStore() {
    return this == PKCS12 || this == JKS;
  }

  /** Returns the error text that follows the file's name when no PEM block has this label. */
  String advice(String label) {
    boolean key = label.endsWith("KEY");
    return switch (this) {
      case DER ->
          convert(
              "DER",
              key
                  ? "openssl pkey -inform DER -in FILE -out key.pem"
                  : "openssl x509 -inform DER -in FILE -out cert.pem");
      case PKCS7_DER ->
          convert("PKCS #7", "openssl pkcs7 -inform DER -print_certs -in FILE -out cert.pem");
      case PKCS7 -> convert("PKCS #7", "openssl pkcs7 -print_certs -in FILE -out cert.pem");
      case BASE64 -> convert("Base64-encoded PEM", "base64 -d < FILE > decoded.pem");
      case EMPTY -> "is empty";
      case PKCS12, JKS, UNKNOWN -> "has no PEM block -----BEGIN %s-----".formatted(label);
    };
  }

  private static String convert(String format, String command) {
    return "is %s; convert it to PEM with: %s".formatted(format, command);
  }
}
