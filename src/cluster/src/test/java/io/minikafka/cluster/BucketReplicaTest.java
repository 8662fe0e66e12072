package io.minikafka.cluster;

import static io.minikafka.cluster.SimBroker.DATA;
import static io.minikafka.cluster.SimBroker.bytes;
import static io.minikafka.cluster.SimBroker.contents;
import static io.minikafka.cluster.SimBroker.put;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.StoredCopies;
import io.minikafka.StoredCopies.Finding;
import io.minikafka.StoredCopies.Outcome;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.bucket.MemoryBucket.Fault;
import io.minikafka.bucket.RequestCounters.Operation;
import io.minikafka.cluster.bucket.BucketStorage;
import io.minikafka.cluster.bucket.SimBucket;
import io.minikafka.cluster.format.Root;
import io.minikafka.disk.Disk;
import io.minikafka.sim.PowerOff;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A replica whose bucket loses objects, corrupts them or is down. */
@Timeout(120)
class BucketReplicaTest {
  enum Loss {
    DELETED,
    EMPTIED,
    TRUNCATED,
    HEADER_BIT,
    REPLACED_BY_ANOTHER;

    void apply(MemoryBucket bucket, String key) {
      var objects = bucket.objects();
      byte[] bytes = objects.remove(key).clone();
      switch (this) {
        case DELETED -> {}
        case EMPTIED -> objects.put(key, new byte[0]);
        case TRUNCATED -> objects.put(key, Arrays.copyOf(bytes, bytes.length - 1));
        case HEADER_BIT -> {
          bytes[12] ^= 1;
          objects.put(key, bytes);
        }
        case REPLACED_BY_ANOTHER -> objects.put(key, objects.firstEntry().getValue());
      }
    }
  }

  private final MemoryBucket bucket = new MemoryBucket();
  private final Random ids = new Random(1);
  private final BucketStorage storage = SimBucket.direct(bucket, ids);
  private SimBroker leader;
  private Disk disk;
  private Map<String, ByteBuffer> written;

  @BeforeEach
  void writeASnapshotAndALog() throws IOException {
    PowerOff.keepOutOfLogs();
    leader = new SimBroker(storage, SimBroker.settings());
    disk = leader.replica.takeOver();
    put(disk, DATA.resolve("first"), bytes(0, 100));
    leader.snapshot();
    for (int i = 0; i < 12; i++) {
      put(disk, DATA.resolve("file-" + i), bytes(i, 100));
    }
    written = contents(disk, DATA);
  }

  @ParameterizedTest
  @EnumSource
  void everyLostObjectIsNamedAndCanBeRestored(Loss loss) throws IOException {
    assertEquals(16, bucket.objects().size());
    for (String key : bucket.objects().keySet()) {
      MemoryBucket copy = bucket.copy();
      loss.apply(copy, key);
      SimBroker next = broker(copy, storage.watermark());
      assertNames(key, next.replica::takeOver);

      copy.objects().put(key, bucket.objects().get(key));
      SimBroker resumed = next.fatal.isEmpty() ? next : broker(copy, "");
      assertEquals(written, contents(resumed.replica.takeOver(), DATA), key);
    }
  }

  @Test
  void laterObjectsOrTheIndexRevealALossWithoutAWatermark() throws IOException {
    List<String> log = logObjects();
    MemoryBucket open = bucket.copy();
    open.objects().remove(log.get(10));
    assertNames(log.get(10), broker(open, "").replica::takeOver);

    leader.replica.close();
    bucket.objects().remove(log.getLast());
    assertNames(log.getLast(), broker(bucket, "").replica::takeOver);
    bucket.objects().remove("root");
    assertNames("root", broker(bucket, "").replica::takeOver);
  }

  @Test
  void anOldRootIsNamed() throws IOException {
    byte[] old = bucket.objects().get("root");
    leader.snapshot();
    bucket.objects().put("root", old);
    assertNames("root went back", broker(bucket, storage.watermark()).replica::takeOver);
  }

  /** A standby that has caught up counts as one that could take over. */
  @ParameterizedTest
  @EnumSource
  void aStandbyDoesNotCatchUpWhileTheRootIsLost(Loss loss) throws IOException {
    SimBroker standby = broker(bucket, "");
    standby.catchUp();
    byte[] root = bucket.objects().get("root");
    loss.apply(bucket, "root");
    assertNames(
        "root",
        () -> {
          for (int poll = 0; poll < 100; poll++) {
            standby.catchUp();
          }
        });
    assertNames("root", standby::catchUp);

    bucket.objects().put("root", root);
    standby.catchUp();
    assertEquals(written, contents(standby.replica.takeOver(), DATA));
  }

  @Test
  void aLostSealIsWrittenAgain() throws IOException {
    String seal = logObjects().getLast().replaceAll("11$", "12");
    broker(bucket, "").replica.takeOver();
    byte[] original = bucket.objects().remove(seal);
    broker(bucket, "").catchUp();
    assertArrayEquals(original, bucket.objects().get(seal));
    assertNames(seal, () -> put(disk, DATA.resolve("deposed"), bytes(1, 1)));
  }

  @ParameterizedTest
  @EnumSource
  void verifyNamesALostObjectAndTheLeaderReplacesIt(Loss loss) throws IOException {
    assertEquals(List.of(), verify());
    loss.apply(bucket, logObjects().get(5));
    assertVerifyRepairs("entries/%d/000000000005".formatted(logLedger()));
    String metadata = "ledgers/" + logLedger();
    loss.apply(bucket, metadata);
    assertVerifyRepairs(metadata);
    loss.apply(bucket, "scrub");
    assertEquals(Map.of(), storage.ledgers().scrubStore().corruptLedgers());
    assertEquals(written, contents(broker(bucket, "").replica.takeOver(), DATA));
  }

  @Test
  void verifyFindsAFlippedBitInTheNewestEntry() throws IOException {
    String key = logObjects().getLast();
    byte[] object = bucket.objects().get(key);
    object[object.length - 1] ^= 1;
    assertVerifyRepairs(key);
  }

  @Test
  void aStandbyThatMissesAnObjectMakesTheLeaderReplaceIt() throws IOException {
    String key = logObjects().getLast();
    bucket.objects().remove(key);
    assertNames(key, broker(bucket, storage.watermark())::catchUp);
    assertEquals(Set.of(logLedger()), storage.ledgers().scrubStore().corruptLedgers().keySet());
    leader.advance(5_000);
    assertEquals(written, contents(broker(bucket, storage.watermark()).replica.takeOver(), DATA));
  }

  @ParameterizedTest
  @EnumSource(names = {"UNAVAILABLE", "REFUSED", "LATE"})
  void theLeaderOutwaitsAnOutageThatBeginsAtAnyRequest(Fault fault) throws IOException {
    for (int start = 0; start < 40; start++) {
      AtomicInteger request = new AtomicInteger(-start);
      bucket.hook((_, _) -> Math.floorDiv(request.getAndIncrement(), 30) == 0 ? fault : Fault.NONE);
      put(disk, DATA.resolve("during-" + start), bytes(start, 10));
      leader.snapshot();
      bucket.always(Fault.NONE).deliverLate();
      leader.advance(10_000);
    }
    assertEquals(List.of(), leader.fatal);
    assertEquals(contents(disk, DATA), contents(broker(bucket, "").replica.takeOver(), DATA));
  }

  @Test
  void closingTheStorageEndsTheWait() {
    bucket.always(Fault.UNAVAILABLE);
    storage.close();
    assertThrows(IOException.class, () -> put(disk, DATA.resolve("late"), bytes(1, 1)));
  }

  @Test
  void anIdleLeaderAndItsStandbyNeitherWriteNorList() throws IOException {
    leader.snapshot();
    SimBroker standby = broker(bucket, "");
    standby.catchUp();
    long before = costlyRequests();
    for (int second = 0; second < 100; second++) {
      leader.advance(1_000);
      standby.catchUp();
    }
    assertEquals(before, costlyRequests());
  }

  @Test
  void takeoversLeaveOnlyTheirSealsAndDoNotGetSlower() throws IOException {
    List<Long> requests = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      MemoryBucket client = bucket.newClient().pageSize(3);
      SimBroker next = broker(client, "");
      next.clock.advance((i + 2) * 60_000L);
      put(next.replica.takeOver(), DATA.resolve("leader-" + i), bytes(i, 1));
      next.snapshot();
      requests.add(client.requests().requests());
    }
    assertEquals(requests.get(1), requests.getLast());
    assertEquals(4 + 10, bucket.objects().size());
  }

  @Test
  void filesOfSeveralObjectsAreReplayedArchivedAndReadInRanges() throws IOException {
    SimBroker standby = broker(bucket, "");
    standby.catchUp();
    put(disk, SimBroker.segment("t", 0), bytes(1, 10 << 20));
    put(disk, SimBroker.segment("t", 1), bytes(2, 5 << 20));
    standby.catchUp();
    assertEquals(leader.replica.status().position(), standby.replica.status().position());
    Map<String, ByteBuffer> large = contents(disk, DATA);
    leader.snapshot();
    MemoryBucket client = bucket.newClient();
    assertEquals(large, contents(broker(client, "").replica.takeOver(), DATA));
    assertTrue(client.requests().downloadedBytes() < 16 << 20);
  }

  private long costlyRequests() {
    return bucket.requests().requests(Operation.PUT) + bucket.requests().requests(Operation.LIST);
  }

  private SimBroker broker(MemoryBucket on, String watermark) throws IOException {
    BucketStorage connection = SimBucket.direct(on, ids);
    connection.expect(watermark);
    return new SimBroker(connection, SimBroker.settings());
  }

  private long logLedger() throws IOException {
    return Root.decode(storage.rootStore().read().orElseThrow().value()).logs().getLast();
  }

  private List<String> logObjects() throws IOException {
    String prefix = "entries/" + logLedger();
    return bucket.objects().keySet().stream().filter(key -> key.startsWith(prefix)).toList();
  }

  private void assertVerifyRepairs(String key) {
    List<Finding> found = verify();
    assertEquals(List.of(Outcome.REPAIRED), found.stream().map(Finding::outcome).toList());
    assertTrue(found.toString().contains(bucket + "/" + key), found::toString);
    assertEquals(List.of(), verify());
  }

  private List<Finding> verify() {
    var verification =
        disk.replication().orElseThrow().storedCopies().orElseThrow().verify(Set.of());
    List<Finding> found = new ArrayList<>();
    while (true) {
      CompletableFuture<StoredCopies.Step> step = verification.step();
      leader.advance(0);
      found.addAll(step.resultNow().findings());
      if (step.resultNow().isLast()) {
        return found;
      }
    }
  }

  private void assertNames(String key, Executable call) {
    String message = assertThrows(IOException.class, call, key).getMessage();
    assertTrue(message.contains(bucket + "/" + key), () -> key + " is not in: " + message);
  }
}
