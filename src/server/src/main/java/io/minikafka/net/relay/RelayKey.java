package io.minikafka.net.relay;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * A leader's secret, with which its standbys sign the addresses and identities of their clients.
 */
public record RelayKey(String hex) {
  static final int SIGNATURE_BYTES = 32;
  private static final String ALGORITHM = "HmacSHA256";
  private static final SecureRandom RANDOM = new SecureRandom();

  public static RelayKey generate() {
    return new RelayKey(HexFormat.of().formatHex(randomBytes(SIGNATURE_BYTES)));
  }

  static byte[] randomBytes(int length) {
    byte[] bytes = new byte[length];
    RANDOM.nextBytes(bytes);
    return bytes;
  }

  /** The text, a space and its signature. */
  public String sign(String text) {
    return text + " " + HexFormat.of().formatHex(signature(text.getBytes(UTF_8)));
  }

  /** The text that was given to {@link #sign}; empty unless this key has signed it. */
  public Optional<String> verify(String signed) {
    return Optional.of(signed.substring(0, Math.max(0, signed.lastIndexOf(' '))))
        .filter(text -> MessageDigest.isEqual(sign(text).getBytes(UTF_8), signed.getBytes(UTF_8)));
  }

  byte[] signature(byte[]... parts) {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(new SecretKeySpec(hex.getBytes(UTF_8), ALGORITHM));
      for (byte[] part : parts) {
        mac.update(part);
      }
      return mac.doFinal();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public String toString() {
    return "RelayKey[hidden]";
  }
}
