package io.minikafka.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/** The computations of SCRAM (RFC 5802). As in Kafka, passwords are UTF-8 without SASLprep. */
public enum Scram {
  SHA_256(256),
  SHA_512(512);

  /** The range of iteration counts that Kafka accepts. */
  public static final int MIN_ITERATIONS = 4096;

  public static final int MAX_ITERATIONS = 16384;

  private static final SecureRandom RANDOM = new SecureRandom();

  private final int bits;

  Scram(int bits) {
    this.bits = bits;
  }

  /** Returns the mechanism with this SASL name, or empty if it is unknown. */
  public static Optional<Scram> of(String mechanism) {
    return Arrays.stream(values()).filter(scram -> scram.mechanism().equals(mechanism)).findAny();
  }

  /** The SASL name. */
  public String mechanism() {
    return "SCRAM-SHA-" + bits;
  }

  public int keyBytes() {
    return bits / Byte.SIZE;
  }

  /** Derives the salted password with PBKDF2, which deliberately takes milliseconds. */
  public byte[] saltedPassword(String password, byte[] salt, int iterations) {
    try {
      return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA" + bits)
          .generateSecret(new PBEKeySpec(password.toCharArray(), salt, iterations, bits))
          .getEncoded();
    } catch (GeneralSecurityException e) {
      throw unavailable(e);
    }
  }

  public byte[] clientKey(byte[] saltedPassword) {
    return hmac(saltedPassword, "Client Key");
  }

  public byte[] serverKey(byte[] saltedPassword) {
    return hmac(saltedPassword, "Server Key");
  }

  public byte[] storedKey(byte[] clientKey) {
    try {
      return MessageDigest.getInstance("SHA-" + bits).digest(clientKey);
    } catch (GeneralSecurityException e) {
      throw unavailable(e);
    }
  }

  public byte[] hmac(byte[] key, String message) {
    try {
      Mac mac = Mac.getInstance("HmacSHA" + bits);
      mac.init(new SecretKeySpec(key, mac.getAlgorithm()));
      return mac.doFinal(message.getBytes(UTF_8));
    } catch (GeneralSecurityException e) {
      throw unavailable(e);
    }
  }

  /**
   * XORs {@code keyOrProof} with the client signature. This turns a client key into a proof, or a
   * proof into the key.
   */
  public byte[] mask(byte[] keyOrProof, byte[] storedKey, String authMessage) {
    byte[] masked = hmac(storedKey, authMessage);
    for (int i = 0; i < masked.length; i++) {
      masked[i] ^= keyOrProof[i];
    }
    return masked;
  }

  /** 24 random bytes, for a salt, a nonce or a key. */
  public static byte[] random() {
    byte[] bytes = new byte[24];
    RANDOM.nextBytes(bytes);
    return bytes;
  }

  public static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }

  private IllegalStateException unavailable(GeneralSecurityException cause) {
    return new IllegalStateException("This JVM does not support " + mechanism(), cause);
  }
}
