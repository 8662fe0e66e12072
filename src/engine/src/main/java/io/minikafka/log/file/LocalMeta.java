package io.minikafka.log.file;

import io.minikafka.codec.Bytes;
import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.Field;
import io.minikafka.codec.MalformedException;
import io.minikafka.codec.Messages;
import io.minikafka.directory.FormatGate;
import io.minikafka.directory.FormatVersion;
import io.minikafka.directory.MetaStore;
import io.minikafka.directory.StoredFormat;
import io.minikafka.disk.AtomicFile;
import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFullException;
import io.minikafka.disk.FsyncFailedException;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/**
 * Stores small named values, such as the topic catalog. Each value has its own file, which is
 * replaced as a whole.
 *
 * <pre>
 * u32 magic "MKM1" · u16 format version · u16 0 · u64 version of the value · u32 length · value · u32 crc32c
 * </pre>
 *
 * <p>The format version is the data directory's {@link FormatVersion}. Every value's file repeats
 * it, as do the directory's two checkpoint files. A build that is too old therefore refuses the
 * directory even if some files are lost. A format upgrade rewrites all these files, and then writes
 * an empty value named {@code format} to mark its completion.
 *
 * <p>Any thread; one replacement at a time.
 */
public final class LocalMeta implements MetaStore {
  public static final String FORMAT = "format";

  /** The position of the value in its file. */
  public static final int VALUE_AT = MetadataEnvelope.HEADER_BYTES + Long.BYTES + Integer.BYTES;

  private static final MetadataEnvelope ENVELOPE =
      new MetadataEnvelope("MKM1", FormatVersion.LATEST);
  private static final System.Logger LOG = System.getLogger(LocalMeta.class.getName());
  private static final String NAME_PATTERN = "[a-z0-9][a-z0-9-]{0,99}";
  private static final Codec<Versioned> BODY =
      Messages.of(
          (version, value) -> new Versioned(value.buffer(), version),
          Field.field("version", Codecs.I64, Versioned::version),
          Field.field("value", Codecs.BYTES, (Versioned stored) -> Bytes.of(stored.value())));

  private final Disk disk;
  private final Path directory;
  private final Reserve reserve;
  private final BiConsumer<String, Throwable> onForceFailure;
  private final CheckpointFormat checkpoints;
  private volatile int formatVersion = FormatVersion.BASELINE;
  private volatile FormatGate gate = FormatGate.OPEN;

  /** Whether some files still have a version below {@link #formatVersion}. Guarded by this. */
  private boolean raisePending;

  private final Map<String, Stamp> stamps = new ConcurrentHashMap<>();

  /** Identifies the content of a file. */
  public record Stamp(long version, int bytes, int checksum) {
    /** Throws if the content is corrupt. */
    public static Stamp of(Path file, ByteBuffer content) throws IOException {
      return of(decode(file, content), content);
    }

    private static Stamp of(Versioned value, ByteBuffer content) {
      return new Stamp(
          value.version(),
          content.remaining(),
          content.slice().getInt(content.remaining() - TrailingCrc.BYTES));
    }
  }

  /** Durably rewrites the checkpoints with a format version. */
  public interface CheckpointFormat {
    void raise(int version) throws IOException;
  }

  /**
   * @param reserve disk space set aside for use on a full disk, where freeing space can itself
   *     require a write
   * @param onForceFailure receives the path and the cause when an fsync fails
   */
  public LocalMeta(
      Disk disk,
      Path directory,
      Reserve reserve,
      BiConsumer<String, Throwable> onForceFailure,
      CheckpointFormat checkpoints) {
    this.checkpoints = checkpoints;
    this.disk = disk;
    this.directory = directory;
    this.reserve = reserve;
    this.onForceFailure = onForceFailure;
  }

  @Override
  public Optional<Versioned> read(String name) throws IOException {
    Path file = file(name);
    Optional<ByteBuffer> content = AtomicFile.read(disk, file);
    if (content.isEmpty()) {
      return Optional.empty();
    }
    Versioned value = decode(file, content.get());
    stamps.putIfAbsent(name, Stamp.of(value, content.get()));
    return Optional.of(value);
  }

  /**
   * Reads a value that a broker can start without. Deletes a corrupt file, so it can be replaced.
   */
  public synchronized Optional<ByteBuffer> readOrDiscard(String name) throws IOException {
    try {
      return read(name).map(Versioned::value);
    } catch (IOException e) {
      if (!(e.getCause() instanceof MalformedException)) {
        throw e;
      }
      LOG.log(Level.WARNING, "{0}; continuing without it", e.getMessage());
      disk.delete(file(name));
      return Optional.empty();
    }
  }

  /** Durably deletes a value. Unlike a replacement, that works on a full disk. */
  public synchronized void delete(String name) throws IOException {
    stamps.remove(name);
    disk.delete(file(name));
    Disk.forceNames(disk, directory);
  }

  /** Returns the expected stamp of each file that this process has read or written, by name. */
  public Map<String, Stamp> stamps() {
    return Map.copyOf(stamps);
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

  /** Runs a replacement, with or without the reserve. */
  private interface Way {
    void run(Reserve.Task replacement) throws IOException;
  }

  private synchronized boolean replace(String name, ByteBuffer value, long expectedVersion, Way way)
      throws IOException {
    long version = read(name).map(Versioned::version).orElse(0L);
    if (version != expectedVersion) {
      return false;
    }
    completeRaise();
    write(name, new Versioned(value, version + 1), formatVersion, way);
    return true;
  }

  private void write(String name, Versioned value, int format, Way way) throws IOException {
    try {
      if (!disk.omitsOrderingFsyncs() || !disk.isDirectory(directory)) {
        Disk.createDirectoriesIn(disk, directory.resolveSibling(""), directory);
      }
    } catch (NoSuchFileException e) {
      onForceFailure.accept(file(name).toString(), e);
      throw e;
    }
    ByteBuffer content = ENVELOPE.withVersion(format).encode(0, BODY, value);
    try {
      way.run(() -> AtomicFile.replace(disk, file(name), content.duplicate()));
      stamps.put(name, Stamp.of(value, content));
    } catch (FsyncFailedException e) {
      onForceFailure.accept(file(name).toString(), e);
      throw e;
    }
  }

  /** Reads the format version without changing anything; throws if it is too new. */
  public static int storedFormat(Disk disk, Path directory) throws IOException {
    Path file = directory.resolve(FORMAT);
    if (!disk.isDirectory(directory) || !disk.isRegularFile(file)) {
      return FormatVersion.INITIAL;
    }
    try {
      return ENVELOPE.decode(file, AtomicFile.read(disk, file).orElseThrow()).version();
    } catch (MalformedException e) {
      // The checkpoints have the version too, and adoptFormat rewrites this file.
      return FormatVersion.INITIAL;
    }
  }

  /**
   * Raises the directory at startup to {@link FormatVersion#BASELINE}, or to the version of the
   * {@code format} file or the checkpoint if that is higher. This also completes an interrupted
   * raise, and restores a lost version.
   *
   * <p>A full disk postpones the raise, so that the broker still serves reads. Older builds refuse
   * the directory before it holds anything new all the same. A replacement here completes the raise
   * first, and so does a write to the bucket, whose owner's keys are a value. A log's first append
   * waits for a checkpoint, which has the new version.
   */
  public synchronized void adoptFormat(int ofMeta, int ofCheckpoint) throws IOException {
    int stored = Math.min(ofMeta, ofCheckpoint);
    formatVersion = Math.max(FormatVersion.BASELINE, Math.max(ofMeta, ofCheckpoint));
    raisePending = stored < formatVersion;
    // New data is about to get the latest version, so this raise would only slow down its start.
    if (!raisePending || disk.list(directory).isEmpty()) {
      return;
    }
    try {
      completeRaise();
    } catch (DiskFullException e) {
      LOG.log(
          Level.WARNING,
          "The disk is full, so the data gets format version {0} with its next write",
          formatVersion);
      return;
    }
    LOG.log(
        Level.INFO,
        "The data now has format version {0}, which releases before {1} cannot open",
        formatVersion,
        FormatVersion.firstRelease(formatVersion));
  }

  @Override
  public int formatVersion() {
    return formatVersion;
  }

  @Override
  public void raiseToLatestFormat() throws IOException {
    if (formatVersion < FormatVersion.LATEST) {
      gate.checkRaise(StoredFormat.DIRECTORY, FormatVersion.LATEST);
      storeFormat(FormatVersion.LATEST);
    }
  }

  /** Sets a check that can refuse later format upgrades, except those of {@link #adoptFormat}. */
  public void gateFormats(FormatGate formatGate) {
    gate = formatGate;
  }

  @Override
  public void checkRaise(StoredFormat format, int version) throws IOException {
    if (version > formatVersion) {
      throw new IOException(
          "this needs %s format %d; run 'minikafka upgrade finalize' first"
              .formatted(format.text(), version));
    }
    gate.checkRaise(format, version);
  }

  private synchronized void completeRaise() throws IOException {
    if (raisePending) {
      storeFormat(formatVersion);
    }
  }

  private synchronized void storeFormat(int version) throws IOException {
    checkpoints.raise(version);
    for (String name : disk.list(directory)) {
      if (name.matches(NAME_PATTERN) && !name.equals(FORMAT) && disk.isRegularFile(file(name))) {
        rewrite(name, version);
      }
    }
    write(FORMAT, new Versioned(ByteBuffer.allocate(0), 1), version, reserve::runMakingRoom);
    formatVersion = version;
    raisePending = false;
  }

  private void rewrite(String name, int format) throws IOException {
    ByteBuffer content = AtomicFile.read(disk, file(name)).orElseThrow();
    try {
      write(
          name,
          BODY.readAll(ENVELOPE.decode(file(name), content).body()),
          format,
          reserve::runMakingRoom);
    } catch (MalformedException e) {
      // Skip the file. It is unrelated, or is a corrupt value that a later read will report.
    }
  }

  @Override
  public String place(String name) {
    return file(name).toString();
  }

  private Path file(String name) {
    if (!name.matches(NAME_PATTERN)) {
      throw new IllegalArgumentException("invalid metadata name: " + name);
    }
    return directory.resolve(name);
  }

  public static Versioned decode(Path file, ByteBuffer content) throws IOException {
    try {
      return BODY.readAll(ENVELOPE.decode(file, content).body());
    } catch (MalformedException e) {
      throw new IOException("%s is corrupt: %s".formatted(file, e.getMessage()), e);
    }
  }
}
