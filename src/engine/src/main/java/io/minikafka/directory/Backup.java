package io.minikafka.directory;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * An archive of all stores at one instant, read in chunks. It holds disk space until it is closed.
 * One thread at a time; calls block.
 */
public interface Backup extends Closeable {
  /** What the archive holds; {@code bytes} is the total size of its files. */
  record Manifest(int formatVersion, long createdMs, int topics, int partitions, long bytes) {}

  /** A partition that is offline, corrupt or unreadable. */
  record Problem(String topic, int partition, String message) {}

  /** The next bytes of the archive, and the problems recorded in them. */
  record Chunk(Manifest manifest, ByteBuffer data, List<Problem> problems) {}

  /** Empty at the end of the archive. */
  Optional<Chunk> read() throws IOException;
}
