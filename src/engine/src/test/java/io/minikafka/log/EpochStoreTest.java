package io.minikafka.log;

import static io.minikafka.log.LogBench.ID;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.PartitionId;
import io.minikafka.directory.EpochStore;
import io.minikafka.directory.LeaderEpochs;
import io.minikafka.directory.MetaStore;
import io.minikafka.directory.ResumeOffsets;
import io.minikafka.disk.LocalDisk;
import io.minikafka.golden.HexText;
import io.minikafka.log.file.LocalMeta;
import io.minikafka.log.file.LogFiles;
import io.minikafka.log.file.Reserve;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The leader epochs of single partitions, beside those of restores. */
class EpochStoreTest {
  private LocalMeta meta;

  @BeforeEach
  void createMeta(@TempDir Path data) {
    var disk = new LocalDisk();
    meta =
        new LocalMeta(
            disk,
            LogFiles.meta(data),
            new Reserve(disk, LogFiles.reserve(data)),
            (_, _) -> {},
            _ -> {});
  }

  @Test
  void storesTheGoldenBytes() throws IOException {
    truncate(9, 5);
    assertEquals(
        ByteBuffer.wrap(HexText.golden("truncations")),
        meta.read(EpochStore.NAME).orElseThrow().value());
  }

  @Test
  void storesTheGoldenBytesOfResumeOffsets() throws IOException {
    var offsets = new ResumeOffsets(meta, Optional.empty());
    offsets.setRestoreGap(1002, 5);
    assertTrue(offsets.raise(Map.of(ID, 9L)));
    assertEquals(
        ByteBuffer.wrap(HexText.golden("resume-offsets")),
        meta.read(ResumeOffsets.NAME).orElseThrow().value());
  }

  @Test
  void anEpochEndsAtTheLowestLaterStart() throws IOException {
    truncate(10, 2);
    LeaderEpochs.INITIAL.storeRestore(meta, 1002, Map.of(ID, 30L));
    truncate(20, 1005);

    LeaderEpochs epochs = open().epochs();
    assertEquals(Optional.of(new LeaderEpochs.End(0, 10)), epochs.endOf(ID, 0));
    assertEquals(Optional.of(new LeaderEpochs.End(1, 20)), epochs.endOf(ID, 1));
    assertEquals(Optional.empty(), epochs.endOf(ID, 1003));
    assertEquals(20, epochs.endOfLogEpoch(ID, 1004));
    assertEquals(
        List.of(0, 1, 1003, 1003),
        Stream.of(9, 10, 20, 30).map(offset -> epochs.epochAt(ID, offset)).toList());
    assertEquals(1002, epochs.current(new PartitionId(ID.topicId(), 1)));
  }

  @Test
  void aCrashLoopDisplacesNoEpoch() throws IOException {
    truncate(10, 2);
    for (int logEpoch = 3; logEpoch < 30; logEpoch++) {
      truncate(20, logEpoch);
    }
    assertEquals(10, open().epochs().endOf(ID, 0).orElseThrow().offset());
  }

  @Test
  void theEpochOfADeletedTopicIsNotUsedAgain() throws IOException {
    truncate(10, 2);
    open().forgetTopics(ID.topicId()::equals);
    assertEquals(0, open().epochs().current(ID));
    truncate(10, 2);
    assertEquals(2, open().epochs().current(ID));
  }

  private void truncate(long end, int logEpoch) throws IOException {
    open().startAfterCrash(Map.of(ID, new EpochStore.Loss(end, logEpoch)));
  }

  private EpochStore open() throws IOException {
    return new EpochStore(
        meta,
        LeaderEpochs.load(meta).orElse(LeaderEpochs.INITIAL),
        meta.read(EpochStore.NAME).map(MetaStore.Versioned::value));
  }
}
