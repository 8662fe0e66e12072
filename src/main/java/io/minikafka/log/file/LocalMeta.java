package io.minikafka.log.file;

import io.minikafka.codec.Bytes;
import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.Field;
import io.minikafka.codec.MalformedException;
import io.minikafka.codec.Messages;
import io.minikafka.partition.MetaStore;
import io.minikafka.storage.AtomicFile;
import io.minikafka.storage.Disk;
import io.minikafka.storage.ForceFailedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Small named values, each in a file of its own that is replaced as a whole.
 *
 * <pre>
 * u32 magic "MKM1" · u16 layout version 1 · u16 0 · u64 version of the value · u32 length · value · u32 crc32c
 * </pre>
 *
 * <p>Any thread; one replacement at a time.
 */
public final class LocalMeta implements MetaStore {
  private static final MetadataEnvelope ENVELOPE = new MetadataEnvelope("MKM1", 1);
  private static final Codec<Versioned> BODY =
      Messages.of(
          (version, value) -> new Versioned(value.buffer(), version),
          Field.field("version", Codecs.I64, Versioned::version),
          Field.field("value", Codecs.BYTES, (Versioned stored) -> Bytes.of(stored.value())));

  private final Disk disk;
  private final Path directory;
  private final Reserve reserve;
  private final BiConsumer<String, Throwable> onForceFailure;

  /**
   * @param reserve given up for what lets room be made on a full disk
   * @param onForceFailure told what could not be forced
   */
  public LocalMeta(
      Disk disk, Path directory, Reserve reserve, BiConsumer<String, Throwable> onForceFailure) {
    this.disk = disk;
    this.directory = directory;
    this.reserve = reserve;
    this.onForceFailure = onForceFailure;
  }

  @Override
  public Optional<Versioned> read(String name) throws IOException {
    Path file = file(name);
    Optional<ByteBuffer> content = AtomicFile.read(disk, file);
    return content.isEmpty() ? Optional.empty() : Optional.of(decode(file, content.get()));
  }

  @Override
  public boolean replace(String name, ByteBuffer value, long expectedVersion) throws IOException {
    return replace(name, value, expectedVersion, Reserve.Task::run);
  }

  @Override
  public boolean replaceFromReserve(String name, ByteBuffer value, long expectedVersion)
      throws IOException {
    return replace(name, value, expectedVersion, reserve::runMakingRoom);
  }

  /** How a replacement is carried out. */
  private interface Way {
    void run(Reserve.Task replacement) throws IOException;
  }

  private synchronized boolean replace(String name, ByteBuffer value, long expectedVersion, Way way)
      throws IOException {
    long version = read(name).map(Versioned::version).orElse(0L);
    if (version != expectedVersion) {
      return false;
    }
    disk.createDirectories(directory);
    ByteBuffer content = ENVELOPE.encode(0, BODY, new Versioned(value, version + 1));
    try {
      way.run(() -> AtomicFile.replace(disk, file(name), content.duplicate()));
    } catch (ForceFailedException e) {
      onForceFailure.accept(file(name).toString(), e);
      throw e;
    }
    return true;
  }

  @Override
  public String place(String name) {
    return file(name).toString();
  }

  private Path file(String name) {
    if (!name.matches("[a-z0-9][a-z0-9-]{0,99}")) {
      throw new IllegalArgumentException("invalid metadata name: " + name);
    }
    return directory.resolve(name);
  }

  private static Versioned decode(Path file, ByteBuffer content) throws IOException {
    try {
      return BODY.readAll(ENVELOPE.decode(file, content).body());
    } catch (MalformedException e) {
      throw new IOException("%s is corrupt: %s".formatted(file, e.getMessage()), e);
    }
  }
}
