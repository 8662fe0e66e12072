package io.minikafka.sim;

import static io.minikafka.TransferLimits.SMALLEST;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.minikafka.bucket.Bucket;
import io.minikafka.bucket.MemoryBucket;
import io.minikafka.cluster.ReplicaSettings;
import io.minikafka.disk.Disk;
import io.minikafka.disk.DiskFile;
import io.minikafka.disk.ForwardingDisk;
import io.minikafka.partition.CleanupPolicy;
import io.minikafka.partition.FlushPolicy;
import io.minikafka.partition.StoreSettings;
import io.minikafka.sim.ModelLog.End;
import io.minikafka.sim.Script.Step;
import io.minikafka.suite.Extended;
import io.minikafka.suite.Scale;
import io.minikafka.suite.Scaled;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The lives of {@link SimulationTest} with constant offloading, and its negative controls. */
@Scaled
@Extended
class BucketSimulationTest {
  private static final int STEPS = 400;

  private static final List<Step> SCRIPT =
      Stream.of(
              "APPEND APPEND SETTLE WAIT SETTLE APPEND APPEND_OTHER APPEND SETTLE WAIT SETTLE WAIT SETTLE",
              "TRIM RESTART APPEND APPEND SETTLE WAIT SETTLE WAIT SETTLE DELETE APPEND SETTLE")
          .flatMap(line -> Stream.of(line.split(" ")))
          .map(Step::valueOf)
          .toList();

  @Test
  void offloadedLogsMatchTheModel() {
    AtomicLong objects = new AtomicLong();
    Seeds.each(
        Scale.of(12, 2_000),
        seed -> {
          BucketStack stack = new BucketStack(seed).withFaults();
          World world = new World(seed, stack);
          (seed % 3 == 0 ? world.withKafkaBatches() : world).run(Seeds.steps(STEPS));
          objects.addAndGet(stack.bucket.objects().size());
        });
    assertTrue(objects.get() > 0, "nothing was offloaded");
  }

  @Test
  void anEmptyReadKeepsItsOffsetWhereARemotePartEndsInRemovedRecords() {
    new World(960, new BucketStack(960).withFaults()).withKafkaBatches().run(STEPS);
  }

  @Test
  void offloadedLogsOfAClusterMatchTheModel() {
    Seeds.each(
        Scale.of(3, 500),
        seed -> {
          BucketStack stack = new BucketStack(seed).withFaults();
          ClusterStack cluster = seed % 3 == 0 ? ClusterStack.batched() : new ClusterStack();
          if (seed % 2 == 1) {
            // With space in the cache, snapshots wait for the offloads.
            cluster.settings =
                data ->
                    new ReplicaSettings(
                        data, 1 << 20, 3_000, 12_000, 3_500, 0, 4 << 20, true, SMALLEST);
          }
          stack.disk = cluster::takeOver;
          new World(seed, stack).run(Seeds.steps(STEPS));
        });
  }

  @Test
  void crashBeforeAnyDiskOrBucketOperationLosesNothing() {
    var settings = new StoreSettings(1500, 3_000, 200, 30_000, -1, FlushPolicy.COMMIT, 500);
    Script script = new Script(settings, SCRIPT);
    int stride = Scale.of(7, 1);
    BucketStack stack;
    long point = 0;
    do {
      point += stride;
      new World(7, point, new BucketStack(point)).play(script, point, End.POWER_LOSS);
      stack = new BucketStack(point);
    } while (new World(7, point, stack).play(script, point, End.KILL));
    System.out.printf("%d crash points, %d objects%n", point, stack.bucket.objects().size());
    assertTrue(stack.bucket.objects().size() > 3, "the script offloads too little");
  }

  @Test
  void transactionsStayAtomicAndStartupNeedsNoBucket() {
    AtomicLong objects = new AtomicLong();
    Seeds.each(
        Scale.of(2, 200),
        seed -> {
          BucketStack stack = new BucketStack(seed).withFaults();
          assertTrue(new TransactionWorld(seed, stack, false).run().committed() > 0);
          objects.addAndGet(stack.bucket.objects().size());
        });
    assertTrue(objects.get() > 0, "nothing was offloaded");
  }

  @Test
  void aRetryOfAnOffloadedBatchIsRecognizedAfterACrash() {
    assertEquals(0, recordsWrittenByARetry(new BucketStack(1)));
  }

  @Test
  void offloadAheadOfTheProducerSnapshotIsFound() {
    BucketStack stack = new BucketStack(1);
    stack.disk = process -> keepingTheFirstProducerSnapshot(process.disk);
    assertEquals(1, recordsWrittenByARetry(stack));
  }

  /** The crash comes before the periodic snapshot of the producers. */
  private static long recordsWrittenByARetry(BucketStack stack) {
    var fixture = new ProducerFixture(1, FlushPolicy.COMMIT, CleanupPolicy.DELETE, -1);
    fixture.stack = stack;
    fixture.start();
    for (int producer = 0; producer < 20; producer++) {
      fixture.append(producer, 0, 0, _ -> {});
      fixture.process.settle();
    }
    fixture.clock.advance(1_000);
    fixture.process.settle();
    assertTrue(stack.directory.offloadStats().orElseThrow().remoteSegments() > 0);
    fixture.crash(true);
    fixture.start();
    fixture.append(1, 0, 0, _ -> {});
    fixture.process.settle();
    return fixture.partition.snapshot().end() - 20;
  }

  private static Disk keepingTheFirstProducerSnapshot(Disk below) {
    return new ForwardingDisk(below) {
      @Override
      public void rename(Path from, Path to) throws IOException {
        if (!to.equals(ProducerFixture.SNAPSHOT) || !exists(to)) {
          super.rename(from, to);
        }
      }
    };
  }

  @Test
  void commitBeforeThePartsAreStoredIsFound() {
    finds("does not exist", stack -> stack.changeBucket = _ -> delayingPuts(stack.bucket));
  }

  @Test
  void manifestWithoutFsyncIsFound() {
    finds("remote is corrupt", stack -> stack.disk = process -> withoutManifestFsync(process.disk));
  }

  @Test
  void reusedKeyIsFound() {
    // The overwritten part holds the bytes of another segment.
    finds("a record nobody sent|bytes at its end", stack -> stack.withFaults().reusesKeys = true);
  }

  /** Each PUT returns at once, and takes effect only before the same process's next request. */
  private static Bucket delayingPuts(MemoryBucket bucket) {
    Map<String, byte[]> inFlight = new HashMap<>();
    return (Bucket)
        Proxy.newProxyInstance(
            Bucket.class.getClassLoader(),
            new Class<?>[] {Bucket.class},
            (_, method, arguments) -> {
              bucket.objects().putAll(inFlight);
              inFlight.clear();
              try {
                Object result = method.invoke(bucket, arguments);
                if (method.getName().equals("put")) {
                  inFlight.put((String) arguments[0], bucket.objects().remove(arguments[0]));
                }
                return result;
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  private static Disk withoutManifestFsync(Disk below) {
    return new ForwardingDisk(below) {
      @Override
      public DiskFile open(Path path, Mode mode) throws IOException {
        return new ForwardingFile(super.open(path, mode)) {
          @Override
          public void force() throws IOException {
            if (!path.endsWith("remote.tmp")) {
              super.force();
            }
          }
        };
      }
    };
  }

  private static void finds(String violation, Consumer<BucketStack> bug) {
    Set<String> others = new TreeSet<>();
    for (long seed = 1; seed <= 60; seed++) {
      BucketStack stack = new BucketStack(seed);
      bug.accept(stack);
      try {
        new World(seed, stack).run(STEPS);
      } catch (AssertionError e) {
        String said = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
        if (Pattern.compile(violation).matcher(said).find()) {
          System.out.println("found: " + said);
          return;
        }
        others.add(said);
      }
    }
    fail("expected: %s; found: %s".formatted(violation, others));
  }
}
