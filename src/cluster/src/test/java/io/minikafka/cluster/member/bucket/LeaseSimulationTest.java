package io.minikafka.cluster.member.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bucket.MemoryBucket;
import io.minikafka.bucket.MemoryBucket.Fault;
import io.minikafka.bucket.RequestCounters.Operation;
import io.minikafka.suite.Extended;
import io.minikafka.suite.Scale;
import io.minikafka.suite.Scaled;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * No two brokers hold the lease at once, and none holds it again after another has. Before each
 * request and each reading of a clock, a broker may pause while the others go on.
 */
@Scaled
@Extended
class LeaseSimulationTest {
  private static final String KEY = "lease";
  private static final int STEPS = 400;

  enum Defect {
    NONE,
    IGNORED_CONDITIONS,
    CLOCK_TWICE_AS_FAST,
    MISSING_MEANS_RELEASED,
    REPEATED_ETAGS
  }

  @Test
  void atMostOneBrokerHoldsTheLease() {
    int seeds = Integer.getInteger("seeds", Scale.of(100, 5_000));
    int terms = 0;
    for (int seed = 0; seed < seeds; seed++) {
      World world = new World(seed, Defect.NONE).run();
      assertFalse(world.violated, "seed " + seed);
      assertTrue(world.electsOneWithoutFaults(), "seed " + seed);
      terms += world.terms;
    }
    assertTrue(terms > 3 * seeds, terms + " terms");
  }

  @ParameterizedTest
  @EnumSource(value = Defect.class, names = "NONE", mode = EnumSource.Mode.EXCLUDE)
  void control(Defect defect) {
    assertTrue(IntStream.range(0, 1_000).anyMatch(seed -> new World(seed, defect).run().violated));
  }

  private static final class World {
    private final MemoryBucket store = new MemoryBucket();
    private final List<Broker> brokers = new ArrayList<>();
    private final Random random;
    private final Defect defect;
    private long nowMs;
    private int processes;
    private int terms;
    private boolean quiet = true;
    private boolean violated;

    World(int seed, Defect defect) {
      this.random = new Random(seed);
      this.defect = defect;
      for (int i = 0; i < 3; i++) {
        brokers.add(new Broker());
      }
    }

    World run() {
      quiet = false;
      for (int i = 0; i < STEPS && !violated; i++) {
        step();
      }
      return this;
    }

    boolean electsOneWithoutFaults() {
      quiet = true;
      for (int i = 0; i < 30; i++) {
        nowMs += 1_000;
        List.copyOf(brokers).forEach(Broker::work);
      }
      return brokers.stream().filter(one -> one.election.holdsLease()).count() == 1;
    }

    private void step() {
      nowMs += random.nextInt(900);
      int action = random.nextInt(100);
      Broker broker = brokers.get(random.nextInt(brokers.size()));
      if (action < 2) {
        deleteLease();
      } else if (action < 3) {
        store.objects().put(KEY, ("corrupt " + nowMs).getBytes(UTF_8));
      } else if (action < 10 && store.lateRequests() > 0) {
        store.deliverLate(random.nextInt(store.lateRequests()));
      } else if (!broker.busy && action == 10) {
        broker.restart();
      } else if (!broker.busy) {
        broker.work();
      }
      check();
    }

    private void deleteLease() {
      store.objects().remove(KEY);
      if (defect == Defect.MISSING_MEANS_RELEASED) {
        assertDoesNotThrow(() -> BucketElection.createReleased(store, KEY));
      }
    }

    private void check() {
      quiet = true;
      for (Broker broker : brokers) {
        if (broker.election.holdsLease()) {
          broker.term = broker.term == 0 ? ++terms : broker.term;
          violated |= broker.term != terms;
        }
      }
      violated |= brokers.stream().filter(one -> one.election.holdsLease()).count() > 1;
      quiet = false;
    }

    private void mayPause() {
      if (!quiet && random.nextInt(40) == 0) {
        for (int i = random.nextInt(30); i >= 0; i--) {
          step();
        }
      }
    }

    private Fault fault(Operation operation) {
      mayPause();
      if (defect == Defect.REPEATED_ETAGS) {
        store
            .objects()
            .computeIfPresent(
                KEY,
                (_, bytes) ->
                    new String(bytes, UTF_8).replaceAll("(?m)^(nonce=|#).*", "").getBytes(UTF_8));
      }
      return switch (quiet ? -1 : random.nextInt(30)) {
        case 0 -> Fault.UNAVAILABLE;
        case 1 -> Fault.LOST_RESPONSE;
        case 2 -> Fault.LATE;
        case 3 ->
            operation == Operation.PUT && store.objects().containsKey(KEY)
                ? Fault.DUPLICATED
                : Fault.NONE;
        default -> Fault.NONE;
      };
    }

    private final class Broker {
      final BucketElection election;
      boolean leads;
      boolean busy;
      int term;

      Broker() {
        MemoryBucket client = store.newClient().hook((operation, _) -> fault(operation));
        if (defect == Defect.IGNORED_CONDITIONS) {
          client.ignoreConditions();
        }
        long origin = random.nextLong();
        long nanosPerMs =
            defect == Defect.CLOCK_TWICE_AS_FAST && random.nextBoolean()
                ? 2_000_000
                : random.nextInt(900_000, 1_100_000);
        String name = "broker-" + processes++;
        election =
            new BucketElection(
                client,
                KEY,
                new BucketElection.Candidate(name, name, 8_000),
                new FakeCluster(),
                () -> {
                  if (busy) {
                    mayPause();
                  }
                  return origin + nowMs * nanosPerMs;
                });
      }

      void restart() {
        brokers.set(brokers.indexOf(this), new Broker());
      }

      void work() {
        busy = true;
        try {
          int action = quiet ? -1 : random.nextInt(20);
          if (action == 0) {
            leads = false;
            term = 0;
            election.resign();
          } else if (!leads) {
            leads = election.tryAcquire();
          } else if (action == 1) {
            election.write("route");
          } else if (!election.renew()) {
            restart();
          }
        } catch (IOException injected) {
          // A broker repeats the call.
        } finally {
          busy = false;
        }
      }
    }
  }
}
