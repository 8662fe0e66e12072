package io.minikafka.it.isolation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.minikafka.suite.Scale;
import io.minikafka.suite.Scaled;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Crosses every front end with every {@link Misbehaviour}. Beside each, two healthy applications on
 * every front end must work without an error: one that was connected before, and a new one.
 *
 * <p>The long form goes on until the broker's timeouts have ended the faulty clients' first
 * requests and locks.
 */
@Scaled
class EveryMisbehaviourIT {
  private static final Duration DURATION = Scale.of(Duration.ZERO, Duration.ofSeconds(35));

  /**
   * Detects a stall, and says nothing about speed: a round takes a fraction of a second. Rounds
   * that must each wait for a slow sender exceed it.
   */
  private static final int STALL_S = 30;

  @TempDir static Path dir;
  private static SmallSecureBroker broker;
  private static List<FrontEnd> frontEnds;

  @BeforeAll
  static void start() throws Exception {
    broker = new SmallSecureBroker(dir);
    broker.createData();
    frontEnds =
        List.of(
            new KafkaClients(broker),
            new NativeClients(broker),
            new JobClients(broker),
            new GrpcClients(broker),
            new RegistryClients(broker),
            new ConsoleClients(broker));
  }

  @AfterAll
  static void stop() throws Exception {
    broker.stop();
  }

  @Test
  void everyFrontEndHasClients() throws IOException {
    Set<String> served = new TreeSet<>(Set.of("console"));
    try (var packages = Files.list(Path.of("src/server/src/main/java/io/minikafka/frontend"))) {
      packages
          .filter(Files::isDirectory)
          .forEach(one -> served.add("frontend." + one.getFileName()));
    }
    // It holds what the front ends on the HTTP port share.
    served.remove("frontend.http");
    assertEquals(served, frontEnds.stream().map(FrontEnd::mainPackage).collect(Collectors.toSet()));
  }

  @Test
  void theLargestBatchesOfJobsFitOrAreRefused() throws Exception {
    new JobClients(broker).sendLargestBatches();
    broker.assertNoErrors();
  }

  /** {@code -Dcells=REGEX} selects some by their names, such as {@code jobs SLOW}. */
  @TestFactory
  List<DynamicTest> healthyApplicationsKeepWorking() {
    var selected = Pattern.compile(System.getProperty("cells", ""));
    List<DynamicTest> cells = new ArrayList<>();
    for (Misbehaviour mistake : Misbehaviour.values()) {
      for (FrontEnd frontEnd : frontEnds) {
        String name = frontEnd.mainPackage() + " " + mistake;
        frontEnd
            .misbehave(mistake)
            .filter(_ -> selected.matcher(name).find())
            .ifPresent(
                crowd -> cells.add(dynamicTest(name, () -> check(name, crowd, rounds(mistake)))));
      }
    }
    for (String user : List.of(SmallSecureBroker.FAULTY, SmallSecureBroker.STRANGER)) {
      new JobClients(broker)
          .lateBodies(user)
          .forEach((route, crowd) -> {
            String name = "frontend.jobs LATE_BODIES %s %s".formatted(route, user);
            if (selected.matcher(name).find()) {
              cells.add(dynamicTest(name, () -> check(name, crowd, 2)));
            }
          });
    }
    return cells;
  }

  /** A wave of slow senders stalls a round for only 7 s, so it takes several to show. */
  private static int rounds(Misbehaviour mistake) {
    return mistake == Misbehaviour.SLOW_SENDERS ? 12 : 2;
  }

  private static void check(String name, Crowd crowd, int rounds) throws Exception {
    Map<FrontEnd, FrontEnd.Application> established = new ConcurrentHashMap<>();
    boolean passed = false;
    try {
      onEveryFrontEnd(
          "before " + name,
          frontEnd -> {
            established.put(frontEnd, frontEnd.connect());
            established.get(frontEnd).round().run();
          });
      crowd.start();
      long endNanos = System.nanoTime() + DURATION.toNanos();
      do {
        onEveryFrontEnd(
            "beside " + name,
            frontEnd -> work(crowd, rounds, established.get(frontEnd), frontEnd.connect()));
      } while (System.nanoTime() - endNanos < 0);
      broker.assertNoErrors();
      passed = true;
    } finally {
      crowd.stop();
      if (!passed) {
        broker.restart();
      }
      for (FrontEnd.Application application : established.values()) {
        application.connection().close();
      }
    }
  }

  private static void work(
      Crowd crowd, int rounds, FrontEnd.Application established, FrontEnd.Application started)
      throws Exception {
    try (var _ = started.connection()) {
      for (int round = 0; round < rounds; round++) {
        crowd.awaitPressure();
        (round % 2 == 0 ? started : established).round().run();
      }
    }
  }

  private interface Work {
    void run(FrontEnd frontEnd) throws Exception;
  }

  /** Runs the work for all front ends at once, and reports each one that fails. */
  private static void onEveryFrontEnd(String when, Work work) throws InterruptedException {
    List<Callable<Boolean>> tasks =
        frontEnds.stream()
            .<Callable<Boolean>>map(frontEnd ->
                () -> {
                  work.run(frontEnd);
                  return true;
                })
            .toList();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var results = threads.invokeAll(tasks, STALL_S, TimeUnit.SECONDS);
      List<String> failures = new ArrayList<>();
      for (int i = 0; i < results.size(); i++) {
        String name = frontEnds.get(i).mainPackage();
        switch (results.get(i).state()) {
          case SUCCESS -> {}
          case FAILED -> failures.add(name + ": " + results.get(i).exceptionNow());
          case RUNNING, CANCELLED -> failures.add(name + ": stalled");
        }
      }
      assertEquals(List.of(), failures, when);
    }
  }
}
