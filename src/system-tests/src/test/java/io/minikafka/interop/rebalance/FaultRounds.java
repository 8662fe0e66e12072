package io.minikafka.interop.rebalance;

import static io.minikafka.interop.rebalance.ObservedGroup.HEALTHY;

import io.minikafka.interop.clients.Program;
import io.minikafka.interop.rebalance.Scenario.Fault;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/**
 * Runs the groups of one client library through the same rounds at the same time.
 *
 * <p>A round kills one of three members, and starts a new one. The rebalance then waits for the
 * killed member's session, so the new member's {@link Fault} always happens during it.
 */
record FaultRounds(Program program, List<ObservedGroup> groups, Path log) {
  private static final String KILLED = "killed";
  private static final String JOINER = "joiner";
  private static final Duration JOINER_LIFETIME = Duration.ofSeconds(4);

  /** Pauses and restarts outlast the default session of 45 s. */
  private static final Duration FAULT_DURATION = Duration.ofSeconds(55);

  interface Step<T> {
    void run(T item) throws Exception;
  }

  void run(int rounds) throws Exception {
    try (var healthy = new MemberHost(program, log);
        var paused = new MemberHost(program, log)) {
      // They join first, so that a healthy member leads a classic group on both brokers.
      groups.forEach(group -> HEALTHY.forEach(role -> healthy.startMember(group, role)));
      concurrently(groups, group -> group.awaitRecords(HEALTHY));
      warmUp(paused);
      for (int round = 0; round < rounds; round++) {
        round(healthy, paused);
      }
    }
  }

  /** On a busy machine, a cold process could join only after the rebalance has ended. */
  private void warmUp(MemberHost host) throws Exception {
    ObservedGroup first = groups.getFirst();
    var unmeasured =
        new ObservedGroup(
            new Scenario(
                first.scenario.library() + "WarmUp", first.scenario.protocol(), Fault.CLOSE),
            first.broker);
    host.startMember(unmeasured, JOINER);
    unmeasured.awaitRecords(List.of(JOINER));
    host.closeMember(unmeasured, JOINER);
  }

  private void round(MemberHost healthy, MemberHost paused) throws Exception {
    try (var killedFirst = new MemberHost(program, log);
        var killedSecond = new MemberHost(program, log)) {
      groups.forEach(group -> killedFirst.startMember(group, KILLED));
      warmUp(killedSecond);
      concurrently(
          groups,
          group -> {
            group.awaitMember(KILLED);
            group.awaitRecords(Stream.concat(HEALTHY.stream(), Stream.of(KILLED)).toList());
          });
      groups.forEach(ObservedGroup::beginRound);
      killedFirst.signal("KILL");
      var hosts = Map.of(Fault.KILL, killedSecond, Fault.PAUSE, paused);
      concurrently(
          List.of(Fault.values()), fault -> joinAndFail(hosts.getOrDefault(fault, healthy), fault));
    }
    concurrently(
        groups,
        group -> {
          group.awaitOnlyHealthyMembers();
          group.awaitRecords(HEALTHY);
          group.endRound();
        });
  }

  private void joinAndFail(MemberHost host, Fault fault) throws Exception {
    var affected = groups.stream().filter(group -> group.scenario.fault() == fault).toList();
    affected.forEach(group -> host.startMember(group, JOINER));
    concurrently(affected, group -> group.awaitMember(JOINER));
    Thread.sleep(JOINER_LIFETIME);
    switch (fault) {
      case KILL -> host.signal("KILL");
      case PAUSE -> {
        host.signal("STOP");
        Thread.sleep(FAULT_DURATION);
        host.signal("CONT");
        concurrently(affected, group -> group.awaitRecords(List.of(JOINER)));
      }
      case RESTART -> concurrently(affected, group -> restartRepeatedly(host, group));
      case CLOSE -> {}
    }
    if (fault != Fault.KILL) {
      concurrently(affected, group -> host.closeMember(group, JOINER));
    }
  }

  private static void restartRepeatedly(MemberHost host, ObservedGroup group) throws Exception {
    long start = System.nanoTime();
    while (System.nanoTime() - start < FAULT_DURATION.toNanos()) {
      host.closeMember(group, JOINER);
      host.startMember(group, JOINER);
      Thread.sleep(JOINER_LIFETIME);
    }
  }

  /** The first failure interrupts the other steps. */
  static <T> void concurrently(List<T> items, Step<T> step) throws Exception {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var results = new ExecutorCompletionService<T>(threads);
      for (T item : items) {
        var _ =
            results.submit(() -> {
              step.run(item);
              return item;
            });
      }
      try {
        for (int i = 0; i < items.size(); i++) {
          results.take().get();
        }
      } finally {
        threads.shutdownNow();
      }
    }
  }
}
