package io.minikafka.log.backup;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.minikafka.codec.BufferSink;
import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.directory.Backup;
import io.minikafka.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Encodes frames, which the caller drains. Each frame has its own buffer, so that a file's bytes
 * are read into their frame and are not copied again.
 */
final class ArchiveWriter {
  private final CRC32C checksum = new CRC32C();
  private final List<ByteBuffer> buffered = new ArrayList<>();
  private int bufferedBytes;

  ArchiveWriter(Backup.Manifest manifest) {
    add(allocate(Integer.BYTES).putInt(ArchiveFormat.MAGIC));
    frame(ArchiveFormat.MANIFEST, encode(ArchiveFormat.MANIFEST_PAYLOAD, manifest));
  }

  void file(String path) {
    frame(ArchiveFormat.FILE, encode(Codecs.STR, path));
  }

  /** Appends bytes to the current file. */
  void data(ByteBuffer bytes) {
    frame(ArchiveFormat.DATA, bytes);
  }

  /**
   * Appends a range of {@code in} to the current file.
   *
   * @return the number of bytes, which is below {@code length} if {@code in} ends early
   */
  int data(DiskFile in, long position, int length) throws IOException {
    ByteBuffer frame = begin(ArchiveFormat.DATA, length);
    int read = in.read(frame.slice(frame.position(), length), position);
    if (read < length) {
      data(frame.slice(frame.position(), read));
    } else {
      finish(frame.position(frame.position() + length));
    }
    return read;
  }

  void problem(Backup.Problem problem) {
    frame(ArchiveFormat.PROBLEM, encode(ArchiveFormat.PROBLEM_PAYLOAD, problem));
  }

  void end() {
    frame(ArchiveFormat.END, ByteBuffer.allocate(0));
  }

  int bufferedBytes() {
    return bufferedBytes;
  }

  ByteBuffer drain() {
    ByteBuffer bytes = buffered.size() == 1 ? buffered.getFirst() : concatenated();
    buffered.clear();
    bufferedBytes = 0;
    return bytes;
  }

  private ByteBuffer concatenated() {
    ByteBuffer all = allocate(bufferedBytes);
    buffered.forEach(all::put);
    return all.flip();
  }

  private static <T> ByteBuffer encode(Codec<T> codec, T value) {
    BufferSink out = new BufferSink(128);
    codec.write(value, out);
    return out.toBuffer();
  }

  private void frame(byte type, ByteBuffer payload) {
    finish(begin(type, payload.remaining()).put(payload));
  }

  /** Returns a frame with its header, and with space for the payload and the checksum. */
  private static ByteBuffer begin(byte type, int payloadBytes) {
    return allocate(ArchiveFormat.FRAME_HEADER_BYTES + payloadBytes + Integer.BYTES)
        .put(type)
        .putInt(payloadBytes);
  }

  /** Adds a frame whose position is after its payload. */
  private void finish(ByteBuffer frame) {
    checksum.update(frame.slice(0, frame.position()));
    add(frame.putInt((int) checksum.getValue()));
  }

  private void add(ByteBuffer filled) {
    buffered.add(filled.flip());
    bufferedBytes += filled.remaining();
  }

  private static ByteBuffer allocate(int bytes) {
    return ByteBuffer.allocate(bytes).order(LITTLE_ENDIAN);
  }
}
