package io.minikafka.log.file;

import io.minikafka.PartitionId;
import io.minikafka.codec.MalformedException;
import io.minikafka.directory.FormatVersion;
import io.minikafka.disk.AtomicFile;
import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.disk.NewerVersionException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Reads and writes a data directory's {@code checkpoint} file, which records the offsets of every
 * log.
 *
 * <p>A write creates and fsyncs {@code checkpoint.tmp}, renames {@code checkpoint} to {@code
 * checkpoint.previous}, renames the temporary file to {@code checkpoint}, and fsyncs the directory.
 * Whichever renames survive a crash, at least one of the three files is complete. Checkpoints are
 * numbered, and {@link #load} picks the valid file with the highest number.
 *
 * <p>Call {@link #load} once, before the first {@link #write}. Not thread-safe.
 */
public final class CheckpointFile {
  private final Disk disk;
  private final Path data;
  private final Path file;
  private final Path previous;
  private final Path temporary;

  private long lastNumber;
  private int formatVersion = FormatVersion.INITIAL;

  /** Whether {@code checkpoint} is valid, and so may replace {@code checkpoint.previous}. */
  private boolean currentIsValid;

  public CheckpointFile(Disk disk, Path data) {
    this.disk = disk;
    this.data = data;
    this.file = LogFiles.checkpoint(data);
    this.previous = LogFiles.previousCheckpoint(data);
    this.temporary = LogFiles.temporary(file);
  }

  /**
   * The result of {@link CheckpointFile#load}.
   *
   * @param entries the entries of the newest valid checkpoint; empty if none is valid
   * @param clean whether that checkpoint was the last one written and marks a clean shutdown
   * @param newest false if a newer checkpoint may be lost, so that log start offsets may be too low
   * @param problems messages about corrupt or missing files
   */
  public record Loaded(
      Map<PartitionId, CheckpointEntry> entries,
      boolean clean,
      boolean newest,
      List<String> problems) {
    public Optional<CheckpointEntry> entry(PartitionId id) {
      return Optional.ofNullable(entries.get(id));
    }
  }

  /**
   * Loads the newest valid checkpoint and makes it durable, completing an interrupted write.
   *
   * @throws NewerVersionException if a newer broker wrote a checkpoint; no file is changed
   */
  public Loaded load() throws IOException {
    List<String> problems = new ArrayList<>();
    Optional<Checkpoint> current = read(file, problems);
    boolean currentIsBad = !problems.isEmpty();
    Optional<Checkpoint> before = read(previous, problems);
    // An incomplete .tmp file is normal after a crash, and nothing depends on it.
    Optional<Checkpoint> unfinished = read(temporary, new ArrayList<>());
    if (current.isEmpty() && !currentIsBad && before.isPresent()) {
      problems.add(file + " is missing");
    }
    currentIsValid = current.isPresent();
    Optional<Checkpoint> best = newer(newer(unfinished, before), current);
    lastNumber = best.map(Checkpoint::number).orElse(0L);
    best.ifPresent(found -> raiseFormat(found.version()));
    settle(best.isPresent() && best.equals(unfinished) ? unfinished : Optional.empty());
    boolean newest =
        best.isPresent() && (best.equals(current) || best.equals(unfinished)) && !currentIsBad
            || (best.isEmpty() && problems.isEmpty());
    Map<PartitionId, CheckpointEntry> entries =
        best.map(Checkpoint::entries).orElse(List.of()).stream()
            .collect(
                Collectors.toUnmodifiableMap(
                    CheckpointEntry::id, Function.identity(), (first, second) -> second));
    // An older checkpoint's clean flag proves nothing, because a broker has written since.
    boolean clean = newest && best.map(Checkpoint::clean).orElse(false);
    return new Loaded(entries, clean, newest, List.copyOf(problems));
  }

  /**
   * Makes the loaded checkpoint durable, because the broker will delete segments below the log
   * start offsets that it records.
   *
   * <p>If the checkpoint is still in the temporary file, the previous process may have died before
   * fsyncing that file, or because the fsync failed. A second fsync does not retry failed pages, so
   * the file is rewritten first.
   *
   * @param unfinished the checkpoint in the temporary file, if it is the newest valid one
   */
  private void settle(Optional<Checkpoint> unfinished) throws IOException {
    if (unfinished.isPresent()) {
      try (DiskFile whole = disk.open(temporary, Disk.Mode.WRITE)) {
        whole.write(unfinished.get().encode(), 0);
        whole.force();
      }
      moveIntoPlace();
    }
    force();
  }

  /**
   * Writes a checkpoint, which is durable on return unless {@link #defersFsync} is true. After an
   * exception, either the old or the new checkpoint survives.
   *
   * @param clean whether every log is fsynced and closed, and no write will follow
   */
  public void write(Collection<CheckpointEntry> entries, boolean clean) throws IOException {
    int version = Math.max(formatVersion, FormatVersion.BASELINE);
    Checkpoint next = new Checkpoint(version, lastNumber + 1, clean, List.copyOf(entries));
    disk.delete(temporary);
    try (DiskFile out = disk.open(temporary, Disk.Mode.CREATE)) {
      out.write(next.encode(), 0);
      if (!defersFsync()) {
        out.force();
      }
    }
    lastNumber++;
    moveIntoPlace();
    if (!defersFsync()) {
      force();
    }
  }

  /**
   * Whether {@link #write} omits its fsyncs. The checkpoint is then durable once {@link #force}
   * returns, or once any later change to the disk is durable.
   */
  public boolean defersFsync() {
    return disk.omitsOrderingFsyncs();
  }

  /** Fsyncs the data directory. Thread-safe. */
  public void force() throws IOException {
    Disk.forceNames(disk, data);
  }

  /** The data directory's format version, as loaded or since raised. */
  public int formatVersion() {
    return formatVersion;
  }

  public void raiseFormat(int version) {
    formatVersion = Math.max(formatVersion, version);
  }

  private void moveIntoPlace() throws IOException {
    // Another program may have deleted the file, which must not prevent the new checkpoint.
    if (currentIsValid && disk.exists(file)) {
      disk.rename(file, previous);
    }
    currentIsValid = false;
    disk.rename(temporary, file);
    currentIsValid = true;
  }

  private Optional<Checkpoint> read(Path from, List<String> problems) throws IOException {
    if (disk.exists(from) && !disk.isRegularFile(from) && !disk.isDirectory(from)) {
      // A special file, such as a pipe, never held a checkpoint. The next write replaces it.
      problems.add(from + " is corrupt: not a regular file");
      return Optional.empty();
    }
    Optional<ByteBuffer> content = AtomicFile.read(disk, from);
    if (content.isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(Checkpoint.decode(from, content.get()));
    } catch (MalformedException e) {
      problems.add("%s is corrupt: %s".formatted(from, e.getMessage()));
      return Optional.empty();
    }
  }

  private static Optional<Checkpoint> newer(Optional<Checkpoint> a, Optional<Checkpoint> b) {
    if (a.isEmpty() || b.isEmpty()) {
      return a.or(() -> b);
    }
    return a.get().number() > b.get().number() ? a : b;
  }
}
