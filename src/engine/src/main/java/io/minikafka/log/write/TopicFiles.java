package io.minikafka.log.write;

import io.minikafka.PartitionId;
import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.log.file.CheckpointEntry;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.remote.RemoteManifest;
import io.minikafka.log.remote.RemoteSegment;
import io.minikafka.log.state.LogContext;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes the files of a restored topic into an open data directory. One thread; blocks. */
public final class TopicFiles implements Closeable {
  private final LogContext context;
  private final Disk disk;
  private final UUID topic;
  private final Consumer<CheckpointEntry> checkpoint;
  private final Set<Path> directories = new LinkedHashSet<>();
  private @Nullable DiskFile output;
  private long position;

  public TopicFiles(LogContext context, UUID topic, Consumer<CheckpointEntry> checkpoint) {
    this.context = context;
    this.disk = context.disk();
    this.topic = topic;
    this.checkpoint = checkpoint;
  }

  /** Fails at once if the files cannot fit, instead of filling the disk for all other topics. */
  public void requireSpace(long bytes) throws IOException {
    context.freeSpace().claim(bytes);
  }

  /** Starts the next file. */
  public void create(int partition, String name) throws IOException {
    finishFile();
    output = disk.open(directory(partition).resolve(name), Disk.Mode.CREATE);
    position = 0;
  }

  public void write(ByteBuffer bytes) throws IOException {
    int length = bytes.remaining();
    requireSpace(length);
    Objects.requireNonNull(output).write(bytes, position);
    position += length;
  }

  /** Replaces the segments in a partition's remote manifest, which must already be written. */
  public void replaceRemote(int partition, List<RemoteSegment> segments) throws IOException {
    finishFile();
    Path directory = directory(partition);
    new RemoteManifest(RemoteManifest.load(disk, directory).logEpoch(), segments)
        .write(disk, directory);
  }

  /**
   * Makes the files durable and ready to be opened.
   *
   * @param saved the recovery point's checkpoint entries, which have the topic's old ID
   */
  public void finish(Collection<CheckpointEntry> saved) throws IOException {
    finishFile();
    for (Path directory : directories) {
      context.orderNames(directory, "the restore of topic " + topic);
    }
    for (CheckpointEntry old : saved) {
      var id = new PartitionId(topic, old.id().partition());
      checkpoint.accept(
          new CheckpointEntry(
              id,
              old.logEpoch(),
              old.start(),
              old.durable(),
              old.openOffset(),
              old.end(),
              old.endPosition(),
              old.lastMarkerCrc()));
      // Producer state is not restored: a client may have restarted its sequence numbers since the
      // recovery point, and its next batch would be dropped as a duplicate.
      context.producers().of(id).moveTo(old.end());
    }
    context.checkpoints().writeDurably();
    if (context.producers().hasSnapshot()) {
      context.producers().saveIfPossible();
    }
  }

  private Path directory(int partition) throws IOException {
    Path directory = LogFiles.partition(context.data(), new PartitionId(topic, partition));
    if (directories.add(directory)) {
      if (disk.omitsOrderingFsyncs()) {
        context.createPartitionDirectory(directory, "the restore of topic " + topic);
      } else {
        Disk.createDirectoriesIn(disk, context.data(), directory);
      }
    }
    return directory;
  }

  private void finishFile() throws IOException {
    if (output != null && !disk.omitsOrderingFsyncs()) {
      output.force();
    }
    close();
  }

  @Override
  public void close() throws IOException {
    DiskFile file = output;
    output = null;
    if (file != null) {
      file.close();
    }
  }
}
