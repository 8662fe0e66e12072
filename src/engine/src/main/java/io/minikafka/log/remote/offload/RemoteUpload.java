package io.minikafka.log.remote.offload;

import io.minikafka.log.file.DamageRange;
import io.minikafka.log.file.DamageRanges;
import io.minikafka.log.remote.RemoteSegment;
import io.minikafka.log.remote.offload.RemoteSegmentWriter.Source;
import io.minikafka.log.segment.SealedSegment;
import io.minikafka.log.state.BucketAccess;
import io.minikafka.log.state.LogLocks;
import io.minikafka.log.state.OpenLog;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Puts one new or extended remote segment in the place of some of a log's segments.
 *
 * <ol>
 *   <li>{@link #upload} stores every part. A crash leaves unused objects, which are collected.
 *   <li>{@link #commit} makes {@code remote} durable. From then on, recovery deletes any originals.
 *   <li>It publishes the segment, and deletes the originals.
 * </ol>
 *
 * <p>The segment's ID counts as in use until this is closed. One thread; blocks.
 */
public final class RemoteUpload implements AutoCloseable {
  private final OpenLog log;
  private final BucketAccess bucket;
  private final @Nullable RemoteSegment extended;
  private final UUID id;
  private final Runnable end;

  /**
   * @param extended the segment that the sources continue; null to begin a new one
   */
  public RemoteUpload(OpenLog log, @Nullable RemoteSegment extended) {
    this.log = log;
    this.bucket = log.context().bucket().orElseThrow();
    this.extended = extended;
    this.id = extended == null ? bucket.store().newId() : extended.id();
    this.end = bucket.store().beginUpload(id);
  }

  public RemoteSegment upload(List<Source> sources, boolean acceptCorruption) throws IOException {
    if (!bucket.isOwned()) {
      throw new IOException("this broker does not own " + bucket.store().bucket());
    }
    return RemoteSegmentWriter.upload(
        bucket.store(), id, extended, sources, log.rules(), acceptCorruption);
  }

  /**
   * Call within {@link LogLocks#changeSegments}, after checking that the log still has the
   * originals.
   *
   * @param originals the extended segment, if any, and the segments that the sources replace
   * @param corrupt the corrupt ranges of the new segment
   */
  public void commit(
      List<SealedSegment> originals, RemoteSegment uploaded, List<DamageRange> corrupt)
      throws IOException {
    SealedSegment fresh = log.segments().remote(uploaded);
    log.segments().saveManifest(log.state().content().replacing(originals, fresh).remote(), false);
    log.replaceSegments(
        originals,
        fresh,
        known -> {
          DamageRanges damage = known;
          // The upload verified these bytes, and positions in the originals mean nothing now.
          for (SealedSegment original : originals) {
            if (extended == null || original.remote() == null) {
              damage = damage.replacing(original.baseOffset(), List.of());
            }
          }
          return corrupt.isEmpty() ? damage : damage.replacing(fresh.baseOffset(), corrupt);
        });
    originals.forEach(log.segments()::retire);
    for (SealedSegment original : originals) {
      original.delete();
    }
  }

  @Override
  public void close() {
    end.run();
  }
}
