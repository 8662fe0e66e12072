package io.minikafka.it.jobs;

import static io.minikafka.it.jobs.ClientCases.HANDLERS;
import static io.minikafka.it.jobs.ClientCases.NETWORK;
import static io.minikafka.it.jobs.ClientCases.QUEUES;
import static io.minikafka.it.jobs.ClientCases.SENDS;

import io.minikafka.it.jobs.ClientProcess.Language;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs {@link ClientCases} against both clients. {@code -Dcases=REGEX} selects rows, and {@code
 * -Dclients=DIR} other clients.
 */
class ClientCasesIT {
  @BeforeAll
  static void startBroker(@TempDir Path dir) throws Exception {
    ClientRig.startBroker(dir);
  }

  @AfterAll
  static void stopBroker() {
    ClientRig.stopBroker();
  }

  @TestFactory
  List<DynamicTest> cases() {
    var tests = new ConcurrentTests();
    for (var rows : List.of(HANDLERS, NETWORK, SENDS, QUEUES)) {
      for (ClientCase row : rows) {
        if (row.name().matches(System.getProperty("cases", ".*"))) {
          for (Language language : row.languages()) {
            tests.start(row.name() + " in " + language, topic -> row.run(language, topic));
          }
        }
      }
    }
    return tests.results();
  }
}
