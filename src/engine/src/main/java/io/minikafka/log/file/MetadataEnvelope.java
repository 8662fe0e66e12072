package io.minikafka.log.file;

import io.minikafka.codec.BufferSink;
import io.minikafka.codec.Codec;
import io.minikafka.codec.MalformedException;
import io.minikafka.disk.NewerVersionException;
import io.minikafka.record.Crc32c;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * The framing of the small metadata files: {@code magic, u16 version, u16 flags, body, u32 crc32c}.
 *
 * @param magic four ASCII characters
 * @param version the version that is written; versions from 1 up to it are read
 */
public record MetadataEnvelope(String magic, int version) {
  public static final int VERSION_AT = 4;
  static final int HEADER_BYTES = 8;

  public record Contents(int version, int flags, ByteBuffer body) {}

  /** The same framing for writing an older version. */
  MetadataEnvelope withVersion(int written) {
    return new MetadataEnvelope(magic, written);
  }

  public <T> ByteBuffer encode(int flags, Codec<T> codec, T body) {
    BufferSink out = new BufferSink(256);
    out.raw(magicBytes());
    out.u16(version);
    out.u16(flags);
    codec.write(body, out);
    out.u32(Crc32c.of(out.toBuffer(), 0, out.length()));
    return out.toBuffer();
  }

  /**
   * Verifies the checksum before the version, so that corruption is not mistaken for a newer
   * format.
   *
   * @throws MalformedException if the bytes are corrupt
   */
  public Contents decode(Path file, ByteBuffer bytes) throws NewerVersionException {
    ByteBuffer in = bytes.slice().order(ByteOrder.LITTLE_ENDIAN);
    if (in.limit() < HEADER_BYTES + TrailingCrc.BYTES) {
      throw new MalformedException("truncated to %d bytes".formatted(in.limit()));
    }
    if (!in.slice(0, 4).equals(magicBytes())) {
      throw new MalformedException("it does not begin with " + magic);
    }
    if (!TrailingCrc.holds(in)) {
      throw new MalformedException("checksum mismatch");
    }
    int found = Short.toUnsignedInt(in.getShort(VERSION_AT));
    if (found < 1 || found > version) {
      throw new NewerVersionException(
          "%s has version %d, this broker knows version %d".formatted(file, found, version));
    }
    in.position(HEADER_BYTES).limit(in.limit() - TrailingCrc.BYTES);
    return new Contents(found, Short.toUnsignedInt(in.getShort(6)), in);
  }

  private ByteBuffer magicBytes() {
    return StandardCharsets.US_ASCII.encode(magic);
  }
}
