package io.minikafka.it.jobs;

import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.DynamicTest;

/** Runs tests that mostly wait at the same time, each with a new topic in {@link ClientRig}. */
final class ConcurrentTests {
  interface Body {
    void run(String topic) throws Exception;
  }

  private final ExecutorService threads = Executors.newFixedThreadPool(16);
  private final List<DynamicTest> tests = new ArrayList<>();

  void start(String name, Body body) {
    String topic = "test" + tests.size();
    Future<?> result =
        threads.submit(() -> {
          ClientRig.run("topic create %s --partitions 1".formatted(topic));
          body.run(topic);
          return null;
        });
    tests.add(dynamicTest(name, result::get));
  }

  /** Returns tests that wait for the results. */
  List<DynamicTest> results() {
    threads.shutdown();
    return tests;
  }
}
