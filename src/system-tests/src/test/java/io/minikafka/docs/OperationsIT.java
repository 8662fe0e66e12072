package io.minikafka.docs;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.CaseFormat;
import io.minikafka.docs.Transcript.Step;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.suite.TestTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the {@code console} blocks of each manual page against a new broker and compares the output.
 * The commands can run the programs that the page tells the reader to save. A page that calls
 * grpcurl or Node is skipped if that program is not on the path. Without kcat or Python's Kafka
 * client, the page's other commands are still checked.
 *
 * <p>{@code -Dtranscripts=write} replaces outdated output in the pages, and {@code -Dpage=backup}
 * runs one page.
 */
class OperationsIT {
  /** What only looks is asked again until it sees what others bring about. */
  private static final long PATIENCE_S = 30;

  private static final long AGAIN_MS = 100;

  private final Likeness likeness = new Likeness();

  @TempDir Path temp;
  private BrokerProcess broker;
  private PageShell shell;

  @BeforeEach
  void startBroker() throws IOException, InterruptedException {
    broker = BrokerProcess.start(temp.resolve("minikafka-data"));
    shell = new PageShell(temp, broker.port(), broker.httpPort(), Map.of()).withOtherJob();
  }

  @AfterEach
  void endAll() {
    shell.close();
    broker.close();
  }

  static List<Path> pages() throws IOException {
    List<Path> pages = new ArrayList<>();
    for (Path page : LinksTest.documents()) {
      if (Files.readString(page).contains("```console")) {
        pages.add(page);
      }
    }
    assertTrue(pages.contains(Path.of("docs/operate/grpcurl.md")), pages::toString);
    // These pages have tests that start their own brokers.
    BucketGuideIT.EXAMPLES.forEach(pages::removeAll);
    pages.remove(BucketClusterGuideIT.PAGE);
    pages.remove(GroupAclsGuideIT.PAGE);

    pages.removeAll(OwnBrokerGuidesIT.PAGES);
    String only = System.getProperty("page");
    pages.removeIf(page -> only != null && !page.endsWith(only + ".md"));
    return pages;
  }

  @ParameterizedTest
  @MethodSource("pages")
  void commandsPrintWhatThePageShows(Path page) throws IOException, InterruptedException {
    Transcript transcript = new Transcript(Files.readString(page));
    for (String program : List.of("grpcurl", "node")) {
      if (transcript.steps().stream().anyMatch(step -> step.line().contains(program + " "))) {
        TestTools.require(program);
      }
    }
    List<String> answers = new ArrayList<>();
    List<String> different = new ArrayList<>();
    List<String> skipped = new ArrayList<>();
    PagePrograms.save(withHttpPort(Files.readString(page)), temp, address());
    for (Step step : transcript.steps()) {
      if (lacksClient(step.line())) {
        skipped.add(step.line());
        answers.add(step.answer());
        continue;
      }
      String answer = run(step);
      boolean alike = likeness.alike(step.answer(), answer);
      if (!alike) {
        different.add(
            "$ " + step.line() + "\nthe document says\n" + step.answer() + "\nit was\n" + answer);
      }
      answers.add(alike ? step.answer() : answer);
    }
    assertTrue(!answers.isEmpty(), "no commands found");
    if ("write".equals(System.getProperty("transcripts"))) {
      Files.writeString(page, transcript.with(answers));
    } else {
      assertEquals("", String.join("\n\n", different));
    }
    TestTools.require(skipped.isEmpty(), "the client of " + skipped);
  }

  private boolean lacksClient(String line) throws IOException, InterruptedException {
    return (line.contains("kcat ") && shell.run("command -v kcat").isEmpty())
        || (line.startsWith("python3 ")
            && !shell.run("python3 -c 'import confluent_kafka'").isEmpty());
  }

  private String address() {
    return "127.0.0.1:" + broker.port();
  }

  private String run(Step step) throws IOException, InterruptedException {
    String line =
        withHttpPort(likeness.typed(step.line()))
            .replace("-b " + PagePrograms.ADDRESS, "-b " + address());
    long endNanos = System.nanoTime() + SECONDS.toNanos(PATIENCE_S);
    while (true) {
      String answer = line.startsWith("grpcurl ") ? snakeCase(shell.run(line)) : shell.run(line);
      boolean known = !step.answer().isEmpty() && !step.answer().equals("?");
      boolean again = known && looksOnly(line) && System.nanoTime() < endNanos;
      if (!again || new Likeness().alike(step.answer(), answer)) {
        return answer;
      }
      LockSupport.parkNanos(MILLISECONDS.toNanos(AGAIN_MS));
    }
  }

  /** The case of field names depends on the version of grpcurl. */
  private static String snakeCase(String json) {
    return Pattern.compile("\"\\w+\":")
        .matcher(json)
        .replaceAll(name -> CaseFormat.LOWER_CAMEL.to(CaseFormat.LOWER_UNDERSCORE, name.group()));
  }

  private static boolean looksOnly(String line) {
    return line.matches(
        "(?s)grpcurl .*/(Describe|List\\w*|WatchLag)|minikafka (\\w+ )?(describe|list|lag|info|offsets).*");
  }

  private String withHttpPort(String text) {
    return text.replace("localhost:8080", "127.0.0.1:" + broker.httpPort());
  }
}
