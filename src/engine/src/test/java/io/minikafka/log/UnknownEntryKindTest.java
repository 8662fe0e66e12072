package io.minikafka.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.EngineObserver;
import io.minikafka.PartitionId;
import io.minikafka.partition.StampedBatch;
import io.minikafka.record.BatchMarker;
import io.minikafka.record.EntriesHash;
import io.minikafka.record.Entry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An entry of an unknown kind may hold records, so nothing may guess what it means. */
class UnknownEntryKindTest {
  @TempDir Path data;

  @Test
  void compactionAndTimeLookupsFailAndRecoveryKeepsIt() throws IOException {
    List<String> failures = new ArrayList<>();
    KeyedLog log = new KeyedLog(data);
    log.bench.observer =
        new EngineObserver() {
          @Override
          public void onCompactionFailed(PartitionId id, boolean full, String reason) {
            failures.add(reason);
          }
        };
    log.restart();
    StampedBatch batch = log.bench.batch(log.store, 0, "some value");
    ByteBuffer bytes = batch.buffer();
    int at = BatchMarker.BYTES;
    bytes.putInt(at + Entry.KWORD, Entry.kwordOf(99, 0)).putInt(at + Entry.BODY, 1);
    Entry.stampChecksum(bytes, at);
    long hash = EntriesHash.add(EntriesHash.start(1), bytes.getLong(at + Entry.LENGTH));
    Entry.stampChecksum(bytes.putInt(BatchMarker.ENTRIES_HASH, EntriesHash.finish(hash)), 0);
    log.store.append(List.of(batch));

    log.seal().restartWithoutCheckpoint();

    assertEquals(List.of("position 96: unknown entry kind 99"), failures);
    IOException lookup = assertThrows(IOException.class, () -> log.store.offsetForTime(0, 3));
    assertTrue(lookup.toString().contains("unknown entry kind 99"));
    assertEquals(List.of(), log.store.maintenance().damage());
    assertEquals(batch.bytes(), Files.size(log.bench.logFile(0)));
  }
}
