package io.minikafka.broker.schema;

import java.nio.ByteBuffer;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Names a schema in the registry. Each context of a registry counts its ids from 1, so an id means
 * nothing without the subject, by which the registry finds the context.
 *
 * @param kind "id" or "guid"
 * @param subject empty for a GUID, which is the same in all contexts
 */
record SchemaId(String kind, String value, String subject) {
  /**
   * Reads the byte 0 and a 32-bit id, or the byte 1 and a GUID.
   *
   * @return null if the bytes are neither
   */
  static @Nullable SchemaId read(ByteBuffer in, String subject) {
    int version = in.hasRemaining() ? in.get() : -1;
    if (version == 0 && in.remaining() >= Integer.BYTES) {
      int id = in.getInt();
      return id > 0 ? new SchemaId("id", Integer.toString(id), subject) : null;
    }
    return version == 1 && in.remaining() >= 2 * Long.BYTES
        ? new SchemaId("guid", new UUID(in.getLong(), in.getLong()).toString(), "")
        : null;
  }

  /** The bytes that {@link #read} reads as this id. */
  static byte[] prefix(int id) {
    return ByteBuffer.allocate(1 + Integer.BYTES).putInt(1, id).array();
  }

  @Override
  public String toString() {
    return kind + " " + value;
  }
}
