package io.minikafka.log.recoverypoint.restore;

import io.minikafka.PartitionId;
import io.minikafka.bucket.Bucket;
import io.minikafka.log.backup.ArchiveReader;
import io.minikafka.log.file.CheckpointEntry;
import io.minikafka.log.file.OffsetRange;
import io.minikafka.log.recoverypoint.PartCheck;
import io.minikafka.log.recoverypoint.store.PointDownload;
import io.minikafka.log.recoverypoint.store.PointIndex;
import io.minikafka.log.recoverypoint.store.RecoveryPoint;
import io.minikafka.log.remote.RemoteSegment;
import io.minikafka.log.remote.offload.LostParts;
import io.minikafka.log.write.TopicFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;

/** Checks and downloads one topic of a recovery point. One thread; blocks. */
public final class TopicDownload {
  private static final int PARALLEL_CHECKS = 16;

  private final Source source;
  private final UUID topicId;
  private final String name;
  private final String directory;
  private final List<PointIndex.Partition> partitions;
  private PartCheck.Missing missing = new PartCheck.Missing(Map.of());

  record Source(
      Bucket bucket,
      Executor executor,
      RecoveryPoint point,
      PointIndex index,
      List<CheckpointEntry> checkpoint,
      ByteBuffer catalog,
      Optional<ByteBuffer> schedulePauses) {}

  /** Told of bytes before they are written. It cancels the download by throwing. */
  public interface Progress {
    void advance(long bytes) throws IOException;
  }

  TopicDownload(Source source, UUID topicId, String name) {
    this.source = source;
    this.topicId = topicId;
    this.name = name;
    this.directory = topicId + "/";
    this.partitions =
        source.index.topic(topicId).map(PointIndex.Topic::partitions).orElse(List.of());
  }

  /** Another topic of the same point. */
  public TopicDownload of(UUID otherId, String otherName) {
    return new TopicDownload(source, otherId, otherName);
  }

  public UUID topicId() {
    return topicId;
  }

  public ByteBuffer catalog() {
    return source.catalog.duplicate();
  }

  public Optional<ByteBuffer> schedulePauses() {
    return source.schedulePauses.map(ByteBuffer::duplicate);
  }

  /** The size of the local files. Remote segments stay in the bucket. */
  public long bytes() {
    return source.point.files().stream()
        .filter(file -> isWanted(file.path()))
        .mapToLong(RecoveryPoint.File::bytes)
        .sum();
  }

  private boolean isWanted(String path) {
    return path.startsWith(directory);
  }

  public int remoteSegments() {
    return partitions.stream().mapToInt(partition -> partition.remote().size()).sum();
  }

  /** What the point or the bucket lacks. {@link #writeTo} then replaces missing parts with gaps. */
  public List<String> findLosses() throws IOException {
    missing =
        new PartCheck(source.bucket, source.executor, PARALLEL_CHECKS)
            .run(partitions.stream().flatMap(one -> one.remote().stream()).toList());
    List<String> losses = new ArrayList<>();
    source.point.problems().stream()
        .filter(problem -> problem.topic().equals(name))
        .forEach(problem ->
            losses.add("partition %d: %s".formatted(problem.partition(), problem.message())));
    source.index.losses().stream()
        .filter(loss -> loss.id().topicId().equals(topicId))
        .forEach(loss ->
            losses.add(
                "offsets %d to %d of partition %d were lost before this point"
                    .formatted(loss.from(), loss.to() - 1, loss.id().partition())));
    for (PointIndex.Partition partition : partitions) {
      for (OffsetRange range : missing.in(partition.remote(), partition.keptFrom())) {
        losses.add(
            "the bucket lacks offsets %d to %d of partition %d"
                .formatted(range.from(), range.to() - 1, partition.number()));
      }
    }
    return losses;
  }

  public void writeTo(TopicFiles files, Progress progress) throws IOException {
    files.requireSpace(bytes());
    var writer =
        new ArchiveReader.Listener() {
          @Override
          public void onFile(String path) throws IOException {
            PartitionId owner =
                PointIndex.owner(path)
                    .orElseThrow(() ->
                        new IOException(
                            "the recovery point is corrupt: invalid path '%.200s'"
                                .formatted(path)));
            progress.advance(0);
            files.create(owner.partition(), path.substring(path.lastIndexOf('/') + 1));
          }

          @Override
          public void onData(ByteBuffer bytes) throws IOException {
            progress.advance(bytes.remaining());
            files.write(bytes);
          }
        };
    new PointDownload(source.bucket, source.executor, writer).run(source.point, this::isWanted);
    for (PointIndex.Partition partition : partitions) {
      if (partition.remote().stream().anyMatch(missing.bySegment()::containsKey)) {

        files.replaceRemote(partition.number(), withGaps(partition.remote()));
      }
    }
    files.finish(
        source.checkpoint.stream()
            .filter(entry -> entry.id().topicId().equals(topicId))
            .map(source.index::apply)
            .toList());
  }

  private List<RemoteSegment> withGaps(List<RemoteSegment> segments) throws IOException {
    List<RemoteSegment> repaired = new ArrayList<>();
    for (RemoteSegment segment : segments) {
      List<OffsetRange> lost = missing.bySegment().get(segment);
      repaired.add(
          lost == null
              ? segment
              : LostParts.replace(source.bucket, segment, lost, UUID::randomUUID));
    }
    return repaired;
  }
}
