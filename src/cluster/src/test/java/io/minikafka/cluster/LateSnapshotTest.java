package io.minikafka.cluster;

import static io.minikafka.cluster.SimBroker.DATA;
import static io.minikafka.cluster.SimBroker.bytes;
import static io.minikafka.cluster.SimBroker.put;
import static io.minikafka.cluster.SimBroker.segment;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.cluster.ledger.LedgerWriter;
import io.minikafka.cluster.ledger.MemoryStorage;
import io.minikafka.cluster.ledger.StorageProfile;
import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.disk.Replication;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** A leader copies 8 MiB for a snapshot, while producers could write four times as fast. */
class LateSnapshotTest {
  private static final int MIB = 1 << 20;
  private static final int COPY_BYTES = 8 * MIB;
  private static final int LATE = COPY_BYTES / 2;
  private static final int IN_TIME = COPY_BYTES * 7 / 8;
  private static final Path SEGMENT = segment("topic/0", 0);

  private SimBroker leader;
  private Disk disk;
  private Replication replication;
  private long producedBytes;
  private boolean isCopying;

  private interface Clients {
    void run() throws IOException;
  }

  @Test
  void producersWriteLessThanALateSnapshotCopies() throws IOException {
    checkLogIsLimited(this::isAdmitted);
  }

  @Test
  void ignoringALateSnapshotIsFound() {
    assertThrows(AssertionError.class, () -> checkLogIsLimited(() -> true));
  }

  private void checkLogIsLimited(BooleanSupplier admitted) throws IOException {
    snapshot(LATE, () -> produce(admitted));
    assertTrue(producedBytes >= COPY_BYTES / 2, "producers continue");
    assertTrue(producedBytes < COPY_BYTES, producedBytes + " bytes");
    assertTrue(replication.maxUnflushedBytes() >= 8 * MIB, "the limit ends with the copy");
  }

  @Test
  void aSnapshotThatIsInTimeSlowsNobody() throws IOException {
    int[] pauses = {0};
    snapshot(IN_TIME, () -> pauses[0] += replication.maxUnflushedBytes() < 8 * MIB ? 1 : 0);
    assertEquals(0, pauses[0]);
  }

  @Test
  void aCompactionTakesNothingFromTheProducers() throws IOException {
    snapshot(
        LATE,
        () -> {
          append(DATA.resolve("compacted"), MIB / 4);
          produce(this::isAdmitted);
        });
    assertTrue(producedBytes >= COPY_BYTES / 2, producedBytes + " bytes");
  }

  @Test
  void anOffsetCommitTakesOneRoundTrip() throws IOException {
    checkCommits(Integer.MAX_VALUE);
  }

  @Test
  void throttlingTheSharedLogIsFound() {
    assertThrows(AssertionError.class, () -> checkCommits(/* entriesPerRoundTrip= */ 4));
  }

  /** Each commit follows what the producers have just queued. */
  private void checkCommits(int entriesPerRoundTrip) throws IOException {
    List<Integer> roundTrips = new ArrayList<>();
    snapshot(
        LATE,
        () -> {
          leader.client.holdAppends();
          if (isAdmitted()) {
            append(SEGMENT, 2 * MIB);
          }
          append(segment("offsets/0", 0), 100);
          int trips = 0;
          // Only the entry that is not full yet waits for the commit's fsync.
          for (; leader.client.heldAppends() > 0; trips++) {
            for (int i = Math.min(entriesPerRoundTrip, leader.client.heldAppends()); i > 0; i--) {
              leader.client.releaseOne();
            }
          }
          roundTrips.add(trips);
          leader.client.releaseAppends();
          replication.forceAll();
        });
    assertTrue(roundTrips.contains(0), "the producers were paused");
    assertEquals(1, Collections.max(roundTrips));
  }

  private boolean isAdmitted() {
    return replication.maxUnflushedBytes() >= 0;
  }

  private void produce(BooleanSupplier admitted) throws IOException {
    if (admitted.getAsBoolean()) {
      append(SEGMENT, MIB);
      producedBytes += MIB;
    }
    replication.forceAll();
  }

  private void append(Path path, int bytes) throws IOException {
    try (DiskFile file = disk.open(path, Disk.Mode.WRITE)) {
      file.write(ByteBuffer.allocate(bytes), file.size());
    }
  }

  /** Runs the clients before each entry that the snapshot copies. */
  private void snapshot(int snapshotBytes, Clients clients) throws IOException {
    MemoryStorage.Client client =
        new MemoryStorage().new Client() {
          private int ledgers;

          @Override
          public StorageProfile profile() {
            return new StorageProfile(4 * MIB, 0, 3_000);
          }

          @Override
          public LedgerWriter create() throws IOException {
            // The first two are the log's.
            return ++ledgers == 3 ? before(clients, super.create()) : super.create();
          }
        };
    var settings = new ReplicaSettings(DATA, 1 << 30, 1 << 30, snapshotBytes, 900_000, 0, 48 * MIB);
    leader = new SimBroker(client, null, settings);
    disk = leader.replica.takeOver();
    replication = (Replication) disk;
    leader.advance(0);
    put(disk, DATA.resolve("compacted"), ByteBuffer.allocate(0));
    put(disk, segment("offsets/0", 0), ByteBuffer.allocate(0));
    put(disk, SEGMENT, bytes(1, COPY_BYTES));
    var _ = replication.maxUnflushedBytes();
    client.observe(step -> {
      if (step.equals("after list") && !isCopying) {
        // Maintenance checks the schedule once a second.
        leader.clock.advance(10_000);
      }
    });
    leader.advance(1_000);
    assertTrue(isCopying);
    assertEquals(List.of(), leader.fatal);
  }

  private LedgerWriter before(Clients clients, LedgerWriter writer) {
    isCopying = true;
    return new LedgerWriter() {
      @Override
      public long id() {
        return writer.id();
      }

      @Override
      public CompletableFuture<Void> append(byte[] entry) {
        try {
          clients.run();
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
        return writer.append(entry);
      }

      @Override
      public void close() throws IOException {
        writer.close();
      }
    };
  }
}
