package io.minikafka.log.backup;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.minikafka.codec.BufferSink;
import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.directory.Backup;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** Encodes frames into a buffer that the caller drains. */
final class ArchiveWriter {
  private final CRC32C checksum = new CRC32C();
  private final ByteArrayOutputStream buffer = new ByteArrayOutputStream();

  ArchiveWriter(Backup.Manifest manifest) {
    writeInt(ArchiveFormat.MAGIC);
    frame(ArchiveFormat.MANIFEST, encode(ArchiveFormat.MANIFEST_PAYLOAD, manifest));
  }

  void file(String path) {
    frame(ArchiveFormat.FILE, encode(Codecs.STR, path));
  }

  /** Appends the content of a heap buffer to the current file. */
  void data(ByteBuffer bytes) {
    frame(ArchiveFormat.DATA, bytes);
  }

  void problem(Backup.Problem problem) {
    frame(ArchiveFormat.PROBLEM, encode(ArchiveFormat.PROBLEM_PAYLOAD, problem));
  }

  void end() {
    frame(ArchiveFormat.END, ByteBuffer.allocate(0));
  }

  int bufferedBytes() {
    return buffer.size();
  }

  ByteBuffer drain() {
    ByteBuffer bytes = ByteBuffer.wrap(buffer.toByteArray());
    buffer.reset();
    return bytes;
  }

  private static <T> ByteBuffer encode(Codec<T> codec, T value) {
    BufferSink out = new BufferSink(128);
    codec.write(value, out);
    return out.toBuffer();
  }

  private void frame(byte type, ByteBuffer payload) {
    ByteBuffer header = ByteBuffer.allocate(ArchiveFormat.FRAME_HEADER_BYTES).order(LITTLE_ENDIAN);
    writeChecksummed(header.put(type).putInt(payload.remaining()).flip());
    writeChecksummed(payload);
    writeInt((int) checksum.getValue());
  }

  private void writeChecksummed(ByteBuffer bytes) {
    buffer.write(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
    checksum.update(bytes);
  }

  private void writeInt(int value) {
    buffer.writeBytes(
        ByteBuffer.allocate(Integer.BYTES).order(LITTLE_ENDIAN).putInt(value).array());
  }
}
