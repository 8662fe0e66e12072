package io.minikafka.it.jobs;

import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import com.fasterxml.jackson.databind.JsonNode;
import io.minikafka.it.jobs.ClientProcess.Language;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A row of {@link ClientCases}. Its name is a function in {@code cases.mjs} and {@code cases.py},
 * which runs with a topic and a proxy of its own. Expected lines can be regular expressions.
 */
final class ClientCase {
  interface Step {
    void run(String topic, JobProxy proxy) throws Exception;
  }

  private final String name;
  private Set<Language> languages = EnumSet.allOf(Language.class);
  private boolean isOnQueue;
  private int exitCode;
  private Step before = (_, _) -> {};
  private Step after = (_, _) -> {};
  private List<String> output = List.of();
  private @Nullable List<String> outcomes;

  ClientCase(String name) {
    this.name = name;
  }

  ClientCase onlyNode() {
    languages = EnumSet.of(Language.NODE);
    return this;
  }

  ClientCase onlyPython() {
    languages = EnumSet.complementOf(EnumSet.of(Language.NODE));
    return this;
  }

  /** Its topic is created with {@code --queue}. */
  ClientCase onQueue() {
    isOnQueue = true;
    return this;
  }

  ClientCase exitsWith(int code) {
    exitCode = code;
    return this;
  }

  ClientCase before(Step step) {
    before = step;
    return this;
  }

  ClientCase after(Step step) {
    after = step;
    return this;
  }

  ClientCase prints(String... lines) {
    output = List.of(lines);
    return this;
  }

  /** What the worker tells the broker about its jobs: an action, and then its error or delay. */
  ClientCase settles(String... lines) {
    outcomes = List.of(lines);
    return this;
  }

  String name() {
    return name;
  }

  Set<Language> languages() {
    return languages;
  }

  void run(Language language, String plainTopic) throws Exception {
    String topic = isOnQueue ? plainTopic + "-queue" : plainTopic;
    if (isOnQueue) {
      ClientRig.run("topic create %s --queue --partitions 1".formatted(topic));
    }
    try (var proxy = new JobProxy(ClientRig.brokerUrl())) {
      before.run(topic, proxy);
      List<String> command = language.program("cases").with(name, proxy.url(), topic).command();
      try (var client = new ClientProcess(command, Map.of())) {
        assertLinesMatch(output, client.awaitExit(exitCode).lines(), client::toString);
      }
      if (outcomes != null) {
        List<String> actual = outcomesIn(proxy);
        assertLinesMatch(outcomes, actual, actual::toString);
      }
      after.run(topic, proxy);
    }
  }

  private static List<String> outcomesIn(JobProxy proxy) throws Exception {
    List<String> lines = new ArrayList<>();
    for (String body : proxy.bodiesWith("{")) {
      JsonNode request = ClientProcess.JSON.readTree(body);
      for (String action : List.of("accept", "release", "reject", "return")) {
        for (JsonNode job : request.path(action)) {
          String details = job.path("error").asText() + job.path("delayMs").asText();
          lines.add((action + " " + details).strip());
        }
      }
    }
    return lines;
  }
}
