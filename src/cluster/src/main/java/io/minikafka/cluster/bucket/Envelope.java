package io.minikafka.cluster.bucket;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * The header that starts every object: {@code "MKCB", u16 version, u32 length, fields, u32
 * checksum}. The checksum also covers the key, so an object that was copied to another key counts
 * as corrupt.
 *
 * <p>Numbers are little-endian. The checksum is the CRC-32C of the key, relative to the
 * generation's directory, followed by all earlier bytes.
 */
final class Envelope {
  static final int OVERHEAD_BYTES = 14;

  private static final byte[] MAGIC = "MKCB".getBytes(UTF_8);
  private static final short VERSION = 1;

  private Envelope() {}

  static byte[] encode(String key, int length, Consumer<ByteBuffer> fields) {
    ByteBuffer out = ByteBuffer.allocate(OVERHEAD_BYTES + length).order(LITTLE_ENDIAN);
    fields.accept(out.put(MAGIC).putShort(VERSION).putInt(length));
    return out.putInt(checksum(key, out.array(), out.position())).array();
  }

  /**
   * Returns the fields. Verifies the checksum before the version, so that corruption is not
   * mistaken for a newer format.
   */
  static ByteBuffer decode(ObjectStore store, String key, byte[] object) throws IOException {
    if (object.length < OVERHEAD_BYTES || !Arrays.equals(object, 0, 4, MAGIC, 0, 4)) {
      throw store.corrupt(key);
    }
    ByteBuffer in = ByteBuffer.wrap(object).order(LITTLE_ENDIAN).position(MAGIC.length);
    short version = in.getShort();
    int length = in.getInt();
    if (length < 0
        || length > object.length - OVERHEAD_BYTES
        || in.getInt(in.position() + length) != checksum(key, object, in.position() + length)) {
      throw store.corrupt(key);
    }
    if (version != VERSION) {
      throw new IOException(
          "%s has version %d and this build supports %d; use a newer minikafka"
              .formatted(store.name(key), version, VERSION));
    }
    return in.slice(in.position(), length).order(LITTLE_ENDIAN);
  }

  private static int checksum(String key, byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(key.getBytes(UTF_8));
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }
}
