package io.minikafka.cluster.format;

import java.nio.ByteBuffer;

/**
 * One change to the data directory. Paths are relative to it and separated by slashes. A file keeps
 * its ID through renames and links.
 */
public sealed interface Operation {
  int MAX_PATH_BYTES = 4096;

  /** Longer writes are split. */
  int MAX_WRITE_BYTES = 128 << 10;

  record CreateDirectory(String path) implements Operation {}

  record CreateFile(long file, String path) implements Operation {}

  record Link(long file, String path) implements Operation {}

  record Rename(String from, String to) implements Operation {}

  record Delete(String path) implements Operation {}

  /** Users of {@code bytes} leave its position as it is. */
  record Write(long file, long position, ByteBuffer bytes) implements Operation {}

  record Truncate(long file, long length) implements Operation {}

  /** The file equals {@code length} bytes of an archive, until it is written or truncated. */
  record SetArchive(long file, long length, Archive archive) implements Operation {}
}
