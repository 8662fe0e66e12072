package io.minikafka.net;

import static io.minikafka.net.SenderSimulation.FAST_BYTES_PER_S;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.net.SenderSimulation.Container;
import io.minikafka.net.SenderSimulation.Ending;
import io.minikafka.net.SenderSimulation.Sender;
import io.minikafka.net.memory.RequestHeap;
import io.minikafka.suite.Extended;
import io.minikafka.suite.Scale;
import io.minikafka.suite.Scaled;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The properties of admission and closing. All times are simulated. */
@Scaled
@Extended
class SenderSimulationTest {
  private static final int MIN_RATE = 16 << 10;
  private static final int MAX_RATE = 10_000_000;

  /** A run fails if no request succeeds for so long. */
  private static final long LIVELOCK_MS = 600_000;

  private static final long MAX_WAIT_MS = 5000;

  /** The period in which senders that leave begin to send. */
  private static final int LEAVING_MS = 2000;

  static LongStream seeds() {
    Long only = Long.getLong("seed");
    long count = Long.getLong("seeds", Scale.of(12, 300));
    return only == null ? LongStream.rangeClosed(1, count) : LongStream.of(only);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void slowLinksDelayNoOtherClient(long seed) {
    assertIndependentOfLinks(randomSenders(random(seed)));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void stalledLinksDelayNoOtherClient(long seed) {
    Random random = random(-seed);
    SenderSimulation simulation = randomSenders(random);
    addStalled(simulation, random);

    assertIndependentOfLinks(simulation);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void requestsKeepSucceedingOnAFullDisk(long seed) {
    Random random = random(seed + 1_000_000);
    SenderSimulation simulation = randomSenders(random);
    simulation.spool.capacityBytes = random.nextBoolean() ? 0 : between(random, 1, 100_000_000);
    if (random.nextBoolean()) {
      addStalled(simulation, random);
    }
    simulation.senders.forEach(sender -> sender.mayGiveUp = true);

    while (!simulation.hasEnded() && simulation.nowMs < 2 * LIVELOCK_MS) {
      simulation.run(simulation.nowMs + 10_000);
      long gapMs = simulation.nowMs - simulation.lastLargeResponseMs;
      assertTrue(gapMs <= LIVELOCK_MS, "no large request succeeded for " + gapMs + " ms");
    }

    assertLimitsKept(simulation);
    assertNoneClosed(simulation);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void disconnectsAndResetsLoseNoOneWayRequestThatHasArrived(long seed) {
    SenderSimulation simulation = leavingSenders(random(seed + 2_000_000));

    assertAllReleased(simulation);

    assertCompleted(simulation, Set.of());
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void aStopAnswersWhatHasStartedAndWaitsForDrains(long seed) {
    Random random = random(seed + 3_000_000);
    SenderSimulation simulation = leavingSenders(random);
    simulation.run(random.nextInt(LEAVING_MS));

    simulation.stop();

    assertAllReleased(simulation);
    assertCompleted(simulation, Set.of(CloseReason.STOPPING));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void theTimeoutOfAStopReleasesEverything(long seed) {
    Random random = random(seed + 4_000_000);
    SenderSimulation simulation = leavingSenders(random);
    simulation.run(random.nextInt(LEAVING_MS));
    simulation.stop();
    simulation.run(simulation.nowMs + random.nextInt(500));

    simulation.closeAll();

    assertAllReleased(simulation);
  }

  /** Senders that exhaust the memory and the heap. Most leave while their requests wait. */
  private static SenderSimulation leavingSenders(Random random) {
    var simulation = new SenderSimulation(Container.MIB_256, random);
    int limitBytes = simulation.container.limitBytes;
    for (int i = between(random, 20, 100); i > 0; i--) {
      int bytes = between(random, random.nextBoolean() ? 100 : 1_000_000, limitBytes / 5 * 7);
      Sender sender = simulation.add(between(random, 1_000_000, FAST_BYTES_PER_S), bytes);
      sender.requests = 1 + random.nextInt(3);
      // A stop would not read a larger burst to its end.
      sender.burst = between(random, 1, Math.min(20, (int) Lifecycle.MAX_STOP_BYTES / (bytes + 4)));
      sender.oneWay = random.nextBoolean();
      sender.timeoutMs = Integer.MAX_VALUE;
      sender.heapBytes = between(random, 1000, limitBytes / 5);
      sender.sendBufferBytes = between(random, 64 << 10, 4 << 20);
      sender.nextSendMs = random.nextInt(LEAVING_MS);
      sender.leavesAtMs = sender.nextSendMs + between(random, 50, 2 * LEAVING_MS);
      sender.ending = random.nextBoolean() ? Ending.CLOSE : Ending.RESET;
    }
    return simulation;
  }

  private static void assertAllReleased(SenderSimulation simulation) {
    assertTrue(simulation.runUntilIdle(LIVELOCK_MS), "a connection never closed");
    assertEquals(0, simulation.memory.usedBytes());
    assertEquals(0, simulation.spool.usedBytes() + simulation.spooler.heldBytes());
    RequestHeap heap = simulation.memory.heap();
    assertFalse(heap.isMuchRetained());
    assertTrue(heap.tryReserve(RequestHeap.Kind.PROMPT, simulation.container.limitBytes));
  }

  private static void assertCompleted(SenderSimulation simulation, Set<CloseReason> allowed) {
    for (SenderSimulation.Socket socket : simulation.closed) {
      SimulatedConnection broker = socket.broker;
      if (broker.closeReason.isPresent()) {
        assertTrue(allowed.contains(broker.closeReason.get()), broker.closeReason::toString);
        assertEquals(broker.started, broker.answered, socket.sender::toString);
      } else if (socket.sender.oneWay) {
        assertEquals(socket.arrivedRequests(), broker.storedAtClose, socket.sender::toString);
      }
    }
  }

  /** The negative control. */
  @ParameterizedTest
  @EnumSource
  void slowLinksDelayOthersWithoutTheSpool(Container container) {
    SenderSimulation simulation = backlog(container, 120, 60_000);
    addProbes(simulation, 1_000_000);
    simulation.spool.capacityBytes = 0;

    var failure = assertThrows(AssertionError.class, () -> assertIndependentOfLinks(simulation));

    assertTrue(failure.getMessage().contains("waited"), failure::getMessage);
  }

  @ParameterizedTest
  @CsvSource({"MIB_256, 40", "MIB_256, 120", "GIB_1, 120", "GIB_1, 200"})
  void backlogOfSlowProducersDrainsAtTheSpeedOfItsLinks(Container container, int senders) {
    SenderSimulation simulation = backlog(container, senders, 30_000);
    addProbes(simulation, 600_000);

    assertIndependentOfLinks(simulation);

    assertEquals(0, simulation.senders.stream().mapToInt(sender -> sender.timeouts).sum());
    assertTrue(simulation.nowMs < 3 * 18_200 + 10_000, simulation.nowMs + " ms");
  }

  /** In arrival order, each request would get its memory too late to finish before its timeout. */
  @ParameterizedTest
  @EnumSource
  void memoryStaysUsefulOnAFullDiskWhenRequestsTimeOutInTheQueue(Container container) {
    int senders = container == Container.GIB_1 ? 300 : 80;
    SenderSimulation simulation = backlog(container, senders, 30_000);
    simulation.spool.capacityBytes = 0;

    runToEnd(simulation);

    assertNoneClosed(simulation);
    long withFullMemoryMs = 3L * senders * 18_200 / (container.limitBytes / 1_000_000);
    assertTrue(simulation.nowMs < 2 * withFullMemoryMs, simulation.nowMs + " ms");
  }

  @ParameterizedTest
  @EnumSource
  void smallRequestsPassOnAFullDiskWhileProducersAndResponsesFillTheMemory(Container container) {
    SenderSimulation simulation = backlog(container, 120, 60_000);
    simulation.spool.capacityBytes = 0;
    List<Sender> probes = List.of(addProbe(simulation, 100), addProbe(simulation, 16 << 10));
    simulation.run(4000);
    simulation.memory.addAnswers(container.limitBytes / 2);

    simulation.run(60_000);

    assertNoneClosed(simulation);
    probes.forEach(probe -> assertWaitedAtMost(MAX_WAIT_MS, probe));
  }

  @Test
  void nothingIsSpooledWithoutContention() {
    SenderSimulation simulation = backlog(Container.GIB_1, 40, 30_000);
    addProbes(simulation, 1_000_000);

    runToEnd(simulation);

    assertEquals(0, simulation.spool.entries());
  }

  /**
   * A probe of a default client's size waits only briefly. A larger one can wait for all other
   * requests on any link, so it is compared with a run in which all links are fast. It may wait
   * twice as long as there, because a spooled request takes its memory twice.
   */
  private static void assertIndependentOfLinks(SenderSimulation simulation) {
    SenderSimulation fast = withFastLinks(simulation);
    runToEnd(fast);
    runToEnd(simulation);

    for (int i = 0; i < simulation.senders.size(); i++) {
      Sender sender = simulation.senders.get(i);
      if (sender.isProbe) {
        boolean isDefaultSize = sender.requestBytes <= 1_000_000;
        long loadMs = isDefaultSize ? 0 : 2 * fast.senders.get(i).longestRequestMs;
        assertWaitedAtMost(MAX_WAIT_MS + loadMs, sender);
      }
    }
    assertNoneClosed(simulation);
  }

  private static void assertWaitedAtMost(long limitMs, Sender probe) {
    assertTrue(
        probe.responses > 0 && probe.longestRequestMs <= limitMs,
        () -> "waited %d of %d ms: %s".formatted(probe.longestRequestMs, limitMs, probe));
  }

  private static SenderSimulation withFastLinks(SenderSimulation original) {
    var simulation = new SenderSimulation(original.container, random(1));
    for (Sender sender : original.senders) {
      Sender copy = simulation.add(FAST_BYTES_PER_S, sender.requestBytes);
      copy.requests = sender.requests;
      copy.nextSendMs = sender.nextSendMs;
      copy.pauseMs = sender.pauseMs;
      copy.isProbe = sender.isProbe;
      copy.reconnects = sender.reconnects;
      copy.timeoutMs = Integer.MAX_VALUE;
    }
    return simulation;
  }

  private static SenderSimulation backlog(Container container, int senders, int timeoutMs) {
    Random random = random(1);
    var simulation = new SenderSimulation(container, random);
    for (int i = 0; i < senders; i++) {
      Sender sender = simulation.add(55_000, 1_000_000);
      sender.requests = 3;
      sender.timeoutMs = timeoutMs;
      sender.nextSendMs = 1000L + random.nextInt(2000);
    }
    return simulation;
  }

  /** Senders come in fleets of equal ones, because those compete hardest. */
  private static SenderSimulation randomSenders(Random random) {
    Container container = random.nextBoolean() ? Container.MIB_256 : Container.GIB_1;
    var simulation = new SenderSimulation(container, random);
    int senders = 1 + random.nextInt(300);
    int fleetSize = random.nextBoolean() ? senders : between(random, 1, senders);
    for (int left = senders; left > 0; left -= fleetSize) {
      addFleet(simulation, random, Math.min(left, fleetSize));
    }
    addProbes(simulation, between(random, 20_000, 2 * container.limitBytes));
    return simulation;
  }

  private static void addFleet(SenderSimulation simulation, Random random, int size) {
    // Requests above the limit are stored in parts.
    int maxBytes = 2 * simulation.container.limitBytes;
    int rate = random.nextInt(8) == 0 ? MIN_RATE : between(random, MIN_RATE, MAX_RATE);
    int bytes =
        random.nextBoolean()
            ? between(random, 100, maxBytes)
            : Math.clamp((long) (rate * random.nextDouble(33)), 100, maxBytes);
    int timeoutMs = random.nextBoolean() ? 30_000 : 60_000;
    int unitBytes = random.nextBoolean() ? 1448 : 16 << 10;
    int sendBufferBytes = between(random, 64 << 10, 4 << 20);
    int receiveBufferBytes = between(random, 64 << 10, 416 << 10);
    int periodMs = between(random, 1, 60_000);
    boolean oneWay = random.nextInt(4) == 0;
    for (int i = 0; i < size; i++) {
      Sender sender = simulation.add(rate, bytes);
      sender.requests = 1 + random.nextInt(3);
      sender.timeoutMs = timeoutMs;
      sender.oneWay = oneWay && sender.wouldFinishAlone();
      sender.unitBytes = unitBytes;
      sender.sendBufferBytes = sendBufferBytes;
      sender.receiveBufferBytes = receiveBufferBytes;
      sender.nextSendMs = random.nextInt(periodMs);
    }
  }

  private static void addStalled(SenderSimulation simulation, Random random) {
    int periodMs = between(random, 1, 120_000);
    for (int i = between(random, 1, 200); i > 0; i--) {
      int bytes = between(random, 20_000, 2 * simulation.container.limitBytes);
      Sender stalled = simulation.add(between(random, MIN_RATE, MAX_RATE), bytes);
      stalled.stallsAfterBytes = between(random, 1, Math.min(bytes - 1, 30 * stalled.bytesPerS));
      stalled.nextSendMs = random.nextInt(periodMs);
    }
  }

  /** A heartbeat, a commit, a running producer, and one that is new for each request. */
  private static void addProbes(SenderSimulation simulation, int requestBytes) {
    addProbe(simulation, 100);
    addProbe(simulation, 16 << 10);
    addProbe(simulation, requestBytes);
    addProbe(simulation, 600_000).reconnects = true;
  }

  private static Sender addProbe(SenderSimulation simulation, int bytes) {
    Sender probe = simulation.add(FAST_BYTES_PER_S, bytes);
    probe.isProbe = true;
    probe.requests = Integer.MAX_VALUE;
    probe.pauseMs = 1000;
    probe.timeoutMs = Integer.MAX_VALUE;
    return probe;
  }

  /** Checks what holds in every run. */
  private static void runToEnd(SenderSimulation simulation) {
    while (!simulation.hasEnded() && simulation.nowMs < simulation.lastResponseMs + LIVELOCK_MS) {
      simulation.run(simulation.lastResponseMs + LIVELOCK_MS);
    }
    for (Sender sender : simulation.senders) {
      assertTrue(sender.isProbe || sender.requests == 0, () -> "unfinished: " + sender);
    }
    assertLimitsKept(simulation);
  }

  private static void assertLimitsKept(SenderSimulation simulation) {
    long maxStallMs = SenderSimulation.FRAME_TIMEOUT_MS + 2000;
    assertTrue(simulation.longestStallMs <= maxStallMs, simulation.longestStallMs + " ms");
    long largest = simulation.senders.stream().mapToLong(s -> s.requestBytes).max().orElseThrow();
    long limit = simulation.memory.limitBytes();
    long allowed = limit + Math.min(largest, limit + FrameFilter.EXTRA_BYTES) + (18 << 10);
    assertTrue(simulation.peakBytes <= allowed, simulation.peakBytes + " bytes");
  }

  private static void assertNoneClosed(SenderSimulation simulation) {
    for (Sender sender : simulation.senders) {
      if (sender.wouldFinishAlone()) {
        assertEquals(List.of(), sender.closes, sender::toString);
      }
    }
  }

  /** Close seeds would give {@link Random} the same first values. */
  private static Random random(long seed) {
    return Random.from(new SplittableRandom(seed));
  }

  /** Each order of magnitude is equally likely. */
  private static int between(Random random, int min, int max) {
    return (int) Math.round(min * Math.pow((double) max / min, random.nextDouble()));
  }
}
