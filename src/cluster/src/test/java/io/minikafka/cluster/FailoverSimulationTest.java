package io.minikafka.cluster;

import static io.minikafka.TransferLimits.SMALLEST;
import static io.minikafka.cluster.SimBroker.DATA;
import static io.minikafka.cluster.SimBroker.afterCrash;
import static io.minikafka.cluster.SimBroker.bytes;
import static io.minikafka.cluster.SimBroker.contents;
import static io.minikafka.cluster.SimBroker.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.TransferLimits;
import io.minikafka.cluster.bucket.SimBucket;
import io.minikafka.cluster.bucket.SimBucket.Bug;
import io.minikafka.cluster.format.Root;
import io.minikafka.cluster.ledger.EarlyConfirmation;
import io.minikafka.cluster.ledger.LedgerReader;
import io.minikafka.cluster.ledger.Ledgers;
import io.minikafka.cluster.ledger.MemoryStorage;
import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.sim.PowerOff;
import io.minikafka.suite.Extended;
import io.minikafka.suite.Scale;
import io.minikafka.suite.Scaled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Crashes, deposes or disturbs a leader before and after each of its calls to storage. Obsolete
 * ledgers are deleted without delay, and every check reads every file from an empty cache, so
 * deleting a ledger that is still needed fails it.
 */
@Scaled
@Extended
class FailoverSimulationTest {
  private static final int SMALL_WRITES = 300;

  /** Makes snapshots and archives span several entries. */
  private static final int LARGE_WRITES = 128 << 10;

  private static final ReplicaSettings WITH_BUCKET =
      new ReplicaSettings(
          DATA,
          1 << 30,
          1 << 30,
          2_000,
          SimBroker.SNAPSHOT_INTERVAL_MS,
          0,
          16 << 20,
          true,
          SMALLEST);

  private static final Brokers PLAIN = SimBroker::new;

  /** Starts brokers on one storage. Only leaders have the settings or bugs under test. */
  private interface Cluster {
    SimBroker leader() throws IOException;

    SimBroker standby() throws IOException;

    Map<String, ByteBuffer> afterCrash() throws IOException;
  }

  private interface Brokers extends Supplier<Cluster> {
    SimBroker on(MemoryStorage storage) throws IOException;

    @Override
    default Cluster get() {
      return new OnNodes(new MemoryStorage(), this);
    }
  }

  private record OnNodes(MemoryStorage storage, Brokers brokers) implements Cluster {
    @Override
    public SimBroker leader() throws IOException {
      return brokers.on(storage);
    }

    @Override
    public SimBroker standby() throws IOException {
      return new SimBroker(storage);
    }

    @Override
    public Map<String, ByteBuffer> afterCrash() throws IOException {
      return SimBroker.afterCrash(storage);
    }
  }

  private record OnBucket(SimBucket bucket, ReplicaSettings settings) implements Cluster {
    @Override
    public SimBroker leader() throws IOException {
      return SimBroker.on(bucket, settings);
    }

    @Override
    public SimBroker standby() throws IOException {
      return SimBroker.on(bucket, SimBroker.settings());
    }

    @Override
    public Map<String, ByteBuffer> afterCrash() throws IOException {
      return contents(SimBroker.on(bucket.copy(), SimBroker.settings()).replica.takeOver(), DATA);
    }
  }

  /**
   * @param lateDeletions ledgers that a leader deleted after it was deposed
   */
  private record Deposals(int steps, int lateDeletions) {}

  private interface Work {
    void run() throws IOException;
  }

  @BeforeAll
  static void hideExpectedWarnings() {
    PowerOff.keepOutOfLogs();
  }

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Long.getLong("seeds", Scale.of(1, 10)));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aCrashAtAnyStepLeavesAStateSinceTheLastFsync(long seed) throws IOException {
    List<String> steps = crashAtEveryStep(PLAIN, seed, LARGE_WRITES);
    System.out.printf(
        "seed %d: %d crash points, %d deletions%n",
        seed, steps.size(), Collections.frequency(steps, "after delete"));
    for (String call : List.of("create", "close", "compareAndSet", "list", "delete")) {
      assertTrue(steps.stream().filter(("after " + call)::equals).count() >= 4, call);
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aLeaderDeposedAtAnyStepCanNeitherAcknowledgeNorDestroyAnything(long seed)
      throws IOException {
    Deposals busy = deposeAtEveryStep(PLAIN, seed, true);
    Deposals idle = deposeAtEveryStep(PLAIN, seed, false);

    System.out.printf("seed %d: %s, %s%n", seed, busy, idle);
    assertTrue(idle.lateDeletions > 0, "a deposed leader never deleted anything");
  }

  /** Such a leader also deletes archives that the latest snapshot still lists. */
  @ParameterizedTest
  @MethodSource("seeds")
  void aLeaderThatIsLowOnSpaceDeletesNothingThatIsNeeded(long seed) throws IOException {
    Brokers lowOnSpace =
        storage ->
            broker(
                storage.new Client() {
                  @Override
                  public Space space() {
                    return new Space(0, 1 << 30, 1 << 30);
                  }
                });
    List<String> steps = crashAtEveryStep(lowOnSpace, seed, SMALL_WRITES);
    assertTrue(Collections.frequency(steps, "after list") > 5, "only snapshots listed ledgers");
    deposeAtEveryStep(lowOnSpace, seed, false);
  }

  /** Its snapshots wait, and then omit the segments that have been deleted since the capture. */
  @ParameterizedTest
  @MethodSource("seeds")
  void aLeaderWithABucketOmitsNothingThatIsNeeded(long seed) throws IOException {
    Brokers withBucket = storage -> new SimBroker(storage, WITH_BUCKET);
    List<String> steps = crashAtEveryStep(withBucket, seed, SMALL_WRITES);
    assertTrue(steps.contains("after delete"), "no snapshot was published");
    deposeAtEveryStep(withBucket, seed, false);
  }

  /** With a bucket, such a roll can come between the capture of a snapshot and its publication. */
  @ParameterizedTest
  @MethodSource("seeds")
  void aLeaderThatRollsItsLogForSpaceLosesNothing(long seed) throws IOException {
    Brokers rolling =
        storage ->
            new SimBroker(
                storage.new Client() {
                  private int checks;

                  @Override
                  protected boolean isOnFullNodes(long ledgerId) {
                    return ++checks % 2 == 0;
                  }
                },
                null,
                WITH_BUCKET);
    List<String> steps = crashAtEveryStep(rolling, seed, SMALL_WRITES);
    assertTrue(steps.contains("after delete"), "no snapshot was published");
    deposeAtEveryStep(rolling, seed, false);
  }

  @Test
  void aSegmentIsOmittedOnlyOnceItsDeletionIsDurable() throws IOException {
    crashWhileOmittingASegment(ledgers -> ledgers);
  }

  @Test
  void omittingASegmentBeforeItsDeletionIsDurableIsFound() {
    assertFound(
        "the segment has only zeros.*", () -> crashWhileOmittingASegment(EarlyConfirmation::of));
  }

  private static void crashWhileOmittingASegment(UnaryOperator<Ledgers> change) throws IOException {
    MemoryStorage storage = new MemoryStorage();
    MemoryStorage.Client client = storage.connect();
    SimBroker leader = new SimBroker(client, change.apply(client), WITH_BUCKET);
    Disk disk = leader.replica.takeOver();
    Path segment = SimBroker.segment("t", 0);
    put(disk, segment, bytes(1, 3_000));
    leader.advance(1_000);
    // Replay needs the length of the omitted segment for this.
    try (DiskFile file = disk.open(segment, Disk.Mode.WRITE)) {
      file.truncate(2_000);
    }
    leader.clock.advance(1_000);
    ByteBuffer truncated = contents(disk, DATA).get("t/" + segment.getFileName());
    AtomicReference<AssertionError> first = new AtomicReference<>();
    Work crash =
        () -> {
          ByteBuffer found = afterCrash(storage).get("t/" + segment.getFileName());
          assertFalse(ByteBuffer.allocate(2_000).equals(found), "the segment has only zeros");
          assertTrue(found == null || found.equals(truncated), "the segment has other bytes");
        };
    client.observe(_ -> check(first, crash));
    disk.delete(segment);
    leader.advance(0);
    if (first.get() != null) {
      throw first.get();
    }
    Root.Snapshot snapshot = Root.decode(client.read().orElseThrow().value()).snapshot();
    assertTrue(snapshot.exists() && snapshot.bytes() < 100, snapshot::toString);
  }

  /** The new ledger of a takeover is not in the root record yet, so it looks obsolete. */
  @Test
  void aTakeoverFailsIfTheLeaderHasFoundItsLedgerObsolete() throws IOException {
    MemoryStorage storage = new MemoryStorage();
    SimBroker old = new SimBroker(storage);
    put(old.replica.takeOver(), DATA.resolve("before"), bytes(1, 10));
    SimBroker next = new SimBroker(storage);
    next.client.observe(step -> {
      if (step.equals("after create")) {
        old.advance(0);
      }
    });
    assertThrows(IOException.class, next.replica::takeOver);
    next.client.observe(_ -> {});
    assertEquals(bytes(1, 10), contents(next.replica.takeOver(), DATA).get("before"));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aFailedCallOrLostResponseAtAnyStepLosesNothing(long seed) throws IOException {
    int survived = 0;
    for (int step = 0; ; step++) {
      MemoryStorage storage = new MemoryStorage();
      LeaderScript leader = new LeaderScript(new SimBroker(storage), seed, SMALL_WRITES);
      AtomicInteger left = new AtomicInteger(step);
      AtomicReference<String> failed = new AtomicReference<>();
      leader.run(name -> {
        if (left.getAndDecrement() == 0) {
          failed.set(name);
          throw new IOException("connection loss");
        }
      });
      if (failed.get() == null) {
        break;
      }
      leader.assertRecoverable(afterCrash(storage));
      assertTrue(leader.hasFinished() || failed.get().matches("\\w+ (append|close)"), failed::get);
      survived += leader.hasFinished() ? 1 : 0;
    }
    assertTrue(survived > 50, "only " + survived);
  }

  @Test
  void aTakeoverPausedAtAnyStepWhileTheLeaderMovesOnLosesNothing() throws IOException {
    pauseATakeoverAtEveryStep(PLAIN);
  }

  /** Here the steps are the requests, of which some are late or lose their responses. */
  @ParameterizedTest
  @MethodSource("seeds")
  void ledgersInABucketLoseNothing(long seed) throws IOException {
    Supplier<Cluster> archiving =
        () -> new OnBucket(new SimBucket(seed, Bug.NONE), SimBroker.settings());
    Supplier<Cluster> offloading = () -> new OnBucket(new SimBucket(seed, Bug.NONE), WITH_BUCKET);
    assertTrue(crashAtEveryStep(archiving, seed, SMALL_WRITES).contains("after delete"));
    assertTrue(crashAtEveryStep(offloading, seed, SMALL_WRITES).contains("after delete"));
    deposeAtEveryStep(archiving, seed, true);
    assertTrue(deposeAtEveryStep(offloading, seed, false).lateDeletions > 0);
    pauseATakeoverAtEveryStep(archiving);
  }

  /** The successor is small. Uploads end in any order, and some only after the takeover. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTakeoverWithAFullWindowKeepsAPrefixWithAllThatWasConfirmed(boolean isLarge)
      throws IOException {
    TransferLimits limits = isLarge ? SimBucket.LARGEST : TransferLimits.SMALLEST;
    int window = limits.objectsInFlight();
    for (int seed = 0; seed < Scale.of(2, 20) * window; seed++) {
      Random random = new Random(seed);
      SimBucket bucket = new SimBucket(seed, Bug.NONE);
      List<Runnable> uploads = new ArrayList<>();
      SimBroker old =
          new SimBroker(bucket.connect(uploads::add, limits, _ -> {}), SimBroker.settings());
      SimBroker next = SimBroker.on(bucket, SimBroker.settings());
      Disk disk = old.replica.takeOver();
      List<Long> positions = new ArrayList<>();
      for (int i = 0; i < 2 * window; i++) {
        disk.open(DATA.resolve("%03d".formatted(i)), Disk.Mode.CREATE).close();
        ReplicaStatus status = old.replica.status();
        positions.add(status.position() + status.queuedBytes());
        // The timer flushes it, so nothing waits.
        old.clock.advance(1_000);
      }
      assertEquals(window, uploads.size());
      for (int i = random.nextInt(2 * window); i >= 0 && !uploads.isEmpty(); i--) {
        uploads.remove(random.nextInt(1 + random.nextInt(uploads.size()))).run();
        if (random.nextInt(window) == 0) {
          next.catchUp();
        }
      }
      List<String> found = List.copyOf(contents(next.replica.takeOver(), DATA).keySet());
      while (!uploads.isEmpty()) {
        uploads.removeFirst().run();
      }
      long confirmed = old.replica.status().position();
      assertTrue(
          found.size() >= positions.stream().filter(end -> end <= confirmed).count(),
          "seed " + seed);
      assertEquals(
          IntStream.range(0, found.size()).mapToObj("%03d"::formatted).toList(),
          found,
          "seed " + seed);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"MISSING_SEAL", "DELETED_SEAL"})
  void aLedgerWithoutItsSealIsFound(Bug bug) {
    Supplier<Cluster> buggy = () -> new OnBucket(new SimBucket(1, bug), SimBroker.settings());
    assertFound("lost: .*", () -> deposeAtEveryStep(buggy, 1, bug == Bug.DELETED_SEAL));
  }

  private static void pauseATakeoverAtEveryStep(Supplier<Cluster> clusters) throws IOException {
    for (int step = 0;
        takeOverWithPause(clusters, step, false) && takeOverWithPause(clusters, step, true);
        step++) {
      assertTrue(step < 100, "a takeover never ends");
    }
  }

  /**
   * During the pause the leader, or a third broker in its place, writes and takes a snapshot.
   *
   * @return whether the takeover has that many steps
   */
  private static boolean takeOverWithPause(Supplier<Cluster> clusters, int step, boolean third)
      throws IOException {
    Cluster cluster = clusters.get();
    SimBroker first = cluster.standby();
    Disk firstDisk = first.replica.takeOver();
    put(firstDisk, DATA.resolve("before"), bytes(1, 10));
    List<String> acknowledged = new ArrayList<>(List.of("before"));
    SimBroker paused = cluster.standby();
    AtomicInteger left = new AtomicInteger(step);
    paused.observe.accept(_ -> {
      if (left.getAndDecrement() == 0) {
        SimBroker leader = third ? cluster.standby() : first;
        Disk disk = third ? leader.replica.takeOver() : firstDisk;
        tryPut(disk, "during", acknowledged);
        leader.snapshot();
        tryPut(disk, "late", acknowledged);
      }
    });
    try {
      tryPut(paused.replica.takeOver(), "after", acknowledged);
    } catch (IOException e) {
      // It may have fallen behind the snapshot, and then needs a restart.
      tryPut(retryOrRestart(paused, cluster), "retried", acknowledged);
    }
    assertTrue(acknowledged.size() > 1, "nobody leads after a pause at step " + step);
    assertTrue(cluster.afterCrash().keySet().containsAll(acknowledged), "step " + step);
    return left.get() < 0;
  }

  private static Disk retryOrRestart(SimBroker broker, Cluster cluster) throws IOException {
    try {
      return broker.replica.takeOver();
    } catch (IOException e) {
      assertTrue(broker.fatal.getFirst().contains("only needs a restart"), e::toString);
      return cluster.standby().replica.takeOver();
    }
  }

  private static void tryPut(Disk disk, String name, List<String> acknowledged) {
    try {
      put(disk, DATA.resolve(name), bytes(2, 10));
      acknowledged.add(name);
    } catch (IOException e) {
      assertTrue(e.getMessage().contains("another broker"), e::toString);
    }
  }

  @Test
  void acknowledgingBeforeConfirmationIsFound() {
    Brokers buggy =
        storage -> {
          MemoryStorage.Client client = storage.connect();
          return new SimBroker(client, EarlyConfirmation.of(client), SimBroker.settings());
        };
    assertFound("lost: .*", () -> crashAtEveryStep(buggy, 1, SMALL_WRITES));
  }

  @Test
  void aTakeoverWithoutFencingIsFound() {
    Brokers buggy =
        storage ->
            broker(
                storage.new Client() {
                  @Override
                  public LedgerReader fence(long id) throws IOException {
                    return storage.copy().connect().fence(id);
                  }
                });
    assertFound("lost: .*", () -> deposeAtEveryStep(buggy, 1, false));
  }

  /** It believes that its snapshot was published, and deletes what that would have replaced. */
  @Test
  void aDeposedLeaderThatIgnoresTheConflictIsFound() {
    Brokers buggy =
        storage ->
            broker(
                storage.new Client() {
                  @Override
                  public boolean compareAndSet(long version, byte[] value) throws IOException {
                    return super.compareAndSet(version, value) || isPublication(value);
                  }
                });

    assertFound("cannot replay ledger .* does not exist", () -> deposeAtEveryStep(buggy, 1, false));
  }

  private static boolean isPublication(byte[] root) {
    return Root.decode(root).snapshot().exists() && Root.decode(root).logs().size() == 1;
  }

  /** The snapshot then includes operations that the log after it has too. */
  @Test
  void capturingAfterTheRollIsFound() {
    Brokers buggy =
        storage ->
            broker(
                storage.new Client() {
                  @Override
                  public boolean compareAndSet(long version, byte[] value) throws IOException {
                    Root next = Root.decode(value);
                    if (isPublication(value)) {
                      Root.Snapshot late = next.snapshot();
                      Root before = Root.decode(read().orElseThrow().value());
                      long rolledAt = before.snapshot().logPosition();
                      next =
                          new Root(
                              new Root.Snapshot(late.ledger(), late.bytes(), rolledAt, 0),
                              before.logs());
                    }
                    return super.compareAndSet(version, next.encode());
                  }
                });
    assertFound(
        "cannot replay .*(is in use|does not apply).*",
        () -> crashAtEveryStep(buggy, 1, SMALL_WRITES));
  }

  @Test
  void deletingAListedArchiveIsFound() {
    Brokers buggy =
        storage ->
            broker(
                storage.new Client() {
                  @Override
                  public void delete(long id) throws IOException {
                    Root root = Root.decode(read().orElseThrow().value());
                    for (long other : list()) {
                      if (other != root.snapshot().ledger() && !root.logs().contains(other)) {
                        super.delete(other);
                      }
                    }
                  }
                });
    assertFound(
        "cannot read \\d+\\.log from ledger .* does not exist",
        () -> crashAtEveryStep(buggy, 1, SMALL_WRITES));
  }

  private static SimBroker broker(MemoryStorage.Client client) throws IOException {
    return new SimBroker(client, client, SimBroker.settings());
  }

  private static void assertFound(String symptom, Executable simulation) {
    String message = assertThrows(Throwable.class, simulation).getMessage();
    assertTrue(message.matches(symptom), message);
  }

  private static List<String> crashAtEveryStep(
      Supplier<Cluster> clusters, long seed, int maxWriteBytes) throws IOException {
    Cluster cluster = clusters.get();
    LeaderScript leader = new LeaderScript(cluster.leader(), seed, maxWriteBytes);
    SimBroker standby = cluster.standby();
    List<String> steps = new ArrayList<>();
    AtomicReference<AssertionError> first = new AtomicReference<>();
    leader.run(step -> {
      steps.add(step);
      // Kept for later, because a future would swallow it.
      check(first, () -> leader.assertRecoverable(cluster.afterCrash()));
      check(first, standby::catchUp);
    });
    check(first, () -> leader.assertRecoverable(contents(standby.replica.takeOver(), DATA)));
    if (first.get() != null) {
      throw first.get();
    }
    assertTrue(leader.hasFinished());
    return steps;
  }

  /**
   * @param collect whether the new leader takes a snapshot and deletes ledgers before the old one
   *     goes on
   */
  private static Deposals deposeAtEveryStep(Supplier<Cluster> clusters, long seed, boolean collect)
      throws IOException {
    AtomicInteger lateDeletions = new AtomicInteger();
    for (int step = 0; ; step++) {
      Cluster cluster = clusters.get();
      LeaderScript old = new LeaderScript(cluster.leader(), seed, SMALL_WRITES);
      SimBroker next = cluster.leader();
      AtomicInteger left = new AtomicInteger(step);
      AtomicReference<Disk> disk = new AtomicReference<>();
      AtomicReference<AssertionError> first = new AtomicReference<>();
      Work takeOver =
          () -> {
            disk.set(takeOver(next, cluster));
            put(disk.get(), DATA.resolve("~new"), bytes(1, 10));
            if (collect) {
              next.snapshot();
            }
          };
      old.broker.hideFencingFromHeartbeats(true);
      Work crash = () -> old.assertRecoverable(withoutNew(cluster.afterCrash()));
      next.observe.accept(name -> {
        if (name.matches("after (compareAndSet|delete)")) {
          check(first, crash);
        }
      });
      old.run(name -> {
        if (left.get() < 0 && name.equals("after delete")) {
          lateDeletions.incrementAndGet();
          check(first, crash);
        }
        if (left.getAndDecrement() == 0) {
          check(first, takeOver);
        }
      });
      if (first.get() != null) {
        throw first.get();
      }
      if (left.get() >= 0) {
        assertTrue(step > 100, "the script does too little");
        return new Deposals(step, lateDeletions.get());
      }
      old.broker.hideFencingFromHeartbeats(false);
      old.broker.snapshot();
      if (cluster instanceof OnBucket) {
        // Without heartbeats, only a write finds the seal.
        old.tryWrite();
      }
      Map<String, ByteBuffer> served = contents(disk.get(), DATA);
      old.assertRecoverable(withoutNew(served));
      assertEquals(bytes(1, 10), served.get("~new"), "step " + step);
      assertEquals(served, cluster.afterCrash(), "step " + step);
      assertFalse(old.broker.replica.status().leader(), "step " + step);
      assertEquals(1, old.broker.fatal.size());
      put(disk.get(), DATA.resolve("~later"), bytes(2, 10));
      assertEquals(List.of(), next.fatal);
    }
  }

  /** The old leader's late PUT of the root record can defeat one attempt, as a timely one does. */
  private static Disk takeOver(SimBroker broker, Cluster cluster) throws IOException {
    try {
      return broker.replica.takeOver();
    } catch (IOException e) {
      if (cluster instanceof OnBucket && e.getMessage().contains("changed the root record")) {
        return broker.replica.takeOver();
      }
      throw e;
    }
  }

  private static Map<String, ByteBuffer> withoutNew(Map<String, ByteBuffer> files) {
    Map<String, ByteBuffer> old = new TreeMap<>(files);
    old.remove("~new");
    return old;
  }

  private static void check(AtomicReference<AssertionError> first, Work work) {
    try {
      work.run();
    } catch (IOException | AssertionError e) {
      first.compareAndSet(null, new AssertionError(e.getMessage(), e));
    }
  }
}
