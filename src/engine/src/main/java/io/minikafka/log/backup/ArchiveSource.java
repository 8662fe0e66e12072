package io.minikafka.log.backup;

import io.minikafka.PartitionId;
import io.minikafka.directory.Backup;
import io.minikafka.directory.LeaderEpochs;
import io.minikafka.log.file.Checkpoint;
import io.minikafka.log.file.CheckpointEntry;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/**
 * Restores an archive in a new {@link LeaderEpochs epoch}, so that running consumers notice the
 * lost offsets.
 */
public final class ArchiveSource implements Restore.Source {
  private static final Instant ORIGIN = Instant.parse("2026-01-01T00:00:00Z");
  private static final int SECONDS_PER_EPOCH = 10;

  private final Restore.Source archive;
  private final OptionalInt gap;
  private final boolean acceptLoss;

  /** An archive does not know of earlier restores, so the time makes each one's epoch higher. */
  private final int minEpoch;

  private boolean lacksRecords;
  private Restore.LossStep afterLoss = Restore.LossStep.NONE;

  /** Accepts no loss. */
  public ArchiveSource(InputStream in, Instant now) throws IOException {
    this(in, now, OptionalInt.empty(), false);
  }

  /**
   * Fails at once if the stream is not an archive.
   *
   * @param gap replaces the broker's gap in the offsets, for this restore
   * @param acceptLoss whether an archive that lacks records is restored without them
   */
  public ArchiveSource(InputStream in, Instant now, OptionalInt gap, boolean acceptLoss)
      throws IOException {
    this.gap = gap;
    this.acceptLoss = acceptLoss;
    this.archive = Restore.Source.of(in);
    this.minEpoch =
        Math.clamp(
            Duration.between(ORIGIN, now).toSeconds() / SECONDS_PER_EPOCH,
            0,
            Integer.MAX_VALUE / 2);
  }

  /** An archive never knows what followed it, so the step always runs. */
  public void afterLoss(Restore.LossStep step) {
    afterLoss = step;
  }

  /** Reads to the end before it refuses, so that the operator sees every problem. */
  @Override
  public void read(ArchiveReader.Listener out) throws IOException {
    var problems =
        new ArchiveReader.Listener() {
          @Override
          public void onProblem(Backup.Problem problem) {
            lacksRecords = true;
          }
        };
    archive.read(new Restore.Listeners(List.of(out, problems)));
    if (lacksRecords && !acceptLoss) {
      throw new IOException(
          "the archive lacks records, and nothing was restored; to restore without those records, add --accept-loss");
    }
  }

  @Override
  public boolean finish(ExtractedFiles files) throws IOException {
    LeaderEpochs epochs = LeaderEpochs.load(files.meta()).orElse(LeaderEpochs.INITIAL);
    int highest = epochs.current();
    Map<PartitionId, Long> ends = new HashMap<>();
    for (CheckpointEntry entry :
        Checkpoint.decode(Path.of("checkpoint"), files.read("checkpoint")).entries()) {
      highest = Math.max(highest, entry.logEpoch());
      ends.put(entry.id(), entry.end());
    }
    int epoch = Math.addExact(Math.max(minEpoch, highest), LeaderEpochs.RESTORE_STEP);
    epochs.storeRestore(files.meta(), epoch, ends);
    if (gap.isPresent()) {
      files.resumeOffsets().setRestoreGap(epoch, gap.getAsInt());
    }
    afterLoss.run(files.meta());
    return true;
  }
}
