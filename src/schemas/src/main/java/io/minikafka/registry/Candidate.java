package io.minikafka.registry;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.registry.format.ParsedSchema;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.UUID;

/**
 * A valid schema from a request, in the form in which it would be stored.
 *
 * @param fingerprint decides whether two schemas are the same. Unlike the GUID, it covers the type
 *     and the content of the references, and is always computed from the canonical text.
 */
record Candidate(Schema schema, ParsedSchema parsed, long fingerprint) {
  /**
   * @param targets of the schema's references
   */
  static Candidate of(Schema schema, ParsedSchema parsed, List<VersionEntry> targets) {
    MessageDigest digest = digest("SHA-256", schema);
    for (VersionEntry target : targets) {
      digest.update(ByteBuffer.allocate(Long.BYTES).putLong(0, target.schema().fingerprint));
    }
    byte[] hash = digest.digest(schema.type().name().getBytes(UTF_8));
    return new Candidate(schema, parsed, ByteBuffer.wrap(hash).getLong());
  }

  Candidate withText(String text) {
    return new Candidate(new Schema(schema.type(), text, schema.references()), parsed, fingerprint);
  }

  /** Equals the GUID in Confluent's registry, so records that carry one survive a migration. */
  UUID guid() {
    ByteBuffer hash = ByteBuffer.wrap(digest("MD5", schema).digest());
    return new UUID(hash.getLong(), hash.getLong());
  }

  private static MessageDigest digest(String algorithm, Schema schema) {
    try {
      MessageDigest digest = MessageDigest.getInstance(algorithm);
      digest.update(schema.text().getBytes(UTF_8));
      for (Reference reference : schema.references()) {
        digest.update((reference.name() + reference.subject()).getBytes(UTF_8));
        digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(0, reference.version()));
      }
      return digest;
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every JDK has " + algorithm, e);
    }
  }
}
