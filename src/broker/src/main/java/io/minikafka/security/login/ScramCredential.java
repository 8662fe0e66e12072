package io.minikafka.security.login;

import static io.minikafka.codec.Field.field;

import io.minikafka.codec.Bytes;
import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.MalformedException;
import io.minikafka.codec.Messages;
import io.minikafka.protocol.Scram;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;

/** The salted hash of a password. It verifies a client but is not enough to act as one. */
public record ScramCredential(
    Scram scram, int iterations, Bytes salt, Bytes storedKey, Bytes serverKey) {
  static final Codec<ScramCredential> CODEC =
      Messages.of(
          ScramCredential::decode,
          field("mechanism", Codecs.STR, (ScramCredential c) -> c.scram.mechanism()),
          field("iterations", Codecs.U32, ScramCredential::iterations),
          field("salt", Codecs.BYTES, ScramCredential::salt),
          field("storedKey", Codecs.BYTES, ScramCredential::storedKey),
          field("serverKey", Codecs.BYTES, ScramCredential::serverKey));

  private static ScramCredential decode(
      String mechanism, int iterations, Bytes salt, Bytes storedKey, Bytes serverKey) {
    Scram scram =
        Scram.of(mechanism)
            .orElseThrow(() -> new MalformedException("unknown mechanism " + mechanism));
    return new ScramCredential(scram, iterations, salt, storedKey, serverKey);
  }

  public static ScramCredential of(
      Scram scram, int iterations, byte[] salt, byte[] saltedPassword) {
    return new ScramCredential(
        scram,
        iterations,
        Bytes.of(salt),
        Bytes.of(scram.storedKey(scram.clientKey(saltedPassword))),
        Bytes.of(scram.serverKey(saltedPassword)));
  }

  /**
   * Returns one credential per mechanism, each with a new salt. This is slow, because it runs
   * PBKDF2.
   */
  static List<ScramCredential> hash(String password) {
    List<ScramCredential> all = new ArrayList<>();
    for (Scram scram : Scram.values()) {
      byte[] salt = Scram.random();
      all.add(
          of(
              scram,
              Scram.MIN_ITERATIONS,
              salt,
              scram.saltedPassword(password, salt, Scram.MIN_ITERATIONS)));
    }
    return all;
  }

  /** This is slow, because it runs PBKDF2. */
  boolean matchesPassword(String password) {
    return matchesKey(scram.clientKey(scram.saltedPassword(password, salt.toArray(), iterations)));
  }

  boolean matchesProof(byte[] proof, String authMessage) {
    return proof.length == scram.keyBytes()
        && matchesKey(scram.mask(proof, storedKey.toArray(), authMessage));
  }

  private boolean matchesKey(byte[] clientKey) {
    return MessageDigest.isEqual(scram.storedKey(clientKey), storedKey.toArray());
  }
}
