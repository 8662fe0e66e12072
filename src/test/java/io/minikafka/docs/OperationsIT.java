package io.minikafka.docs;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.common.base.CaseFormat;
import io.minikafka.docs.Transcript.Step;
import io.minikafka.it.BrokerProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the {@code console} blocks of each manual page against a new broker and compares the output.
 * The commands can run the programs that the page tells the reader to save. A page that calls
 * grpcurl is skipped if grpcurl is not on the path. Without kcat or Python's Kafka client, the
 * page's other commands are still checked.
 *
 * <p>{@code -Dtranscripts=write} replaces outdated output in the pages, and {@code -Dpage=BACKUP}
 * runs one page.
 */
class OperationsIT {
  private static final boolean HAS_GRPCURL =
      Stream.of(System.getenv("PATH").split(":", -1))
          .anyMatch(directory -> Files.isExecutable(Path.of(directory, "grpcurl")));

  /** Debian's Python packages are visible only to Debian's interpreter. */
  private static final String PYTHON = System.getProperty("interop.python", "/usr/bin/python3");

  private static final String FUNCTIONS =
      """
      minikafka() { "$LAUNCHER" "$@"; }
      java() { "$TEST_JAVA" -XX:TieredStopAtLevel=1 "$@"; }
      python3() { "$TEST_PYTHON" "$@"; }
      """;

  /** What only looks is asked again until it sees what others bring about. */
  private static final long PATIENCE_S = 30;

  private static final long AGAIN_MS = 100;

  private final Likeness likeness = new Likeness();
  private final List<Process> inBackground = new ArrayList<>();

  @TempDir Path temp;
  private BrokerProcess broker;

  @BeforeEach
  void startBroker() throws IOException, InterruptedException {
    broker = BrokerProcess.start(temp.resolve("minikafka-data"));
  }

  @AfterEach
  void endAll() {
    inBackground.forEach(
        process -> {
          process.descendants().forEach(ProcessHandle::destroyForcibly);
          process.destroyForcibly();
        });
    broker.close();
  }

  static List<Path> pages() throws IOException {
    List<Path> pages = new ArrayList<>();
    for (Path page : LinksTest.documents()) {
      if (Files.readString(page).contains("```console")) {
        pages.add(page);
      }
    }
    assertTrue(pages.contains(Path.of("docs/ADMIN.md")), pages::toString);
    String only = System.getProperty("page");
    pages.removeIf(page -> only != null && !page.endsWith(only + ".md"));
    return pages;
  }

  @ParameterizedTest
  @MethodSource("pages")
  void commandsPrintWhatThePageShows(Path page) throws IOException, InterruptedException {
    Transcript transcript = new Transcript(Files.readString(page));
    assumeTrue(
        HAS_GRPCURL
            || transcript.steps().stream().noneMatch(step -> step.line().startsWith("grpcurl ")),
        "grpcurl is not on the PATH; .ci/run installs it");
    List<String> answers = new ArrayList<>();
    List<String> different = new ArrayList<>();
    List<String> skipped = new ArrayList<>();
    PagePrograms.save(Files.readString(page), temp, address());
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
    assumeTrue(skipped.isEmpty(), "the client is not installed (see .ci/tools.txt): " + skipped);
  }

  private boolean lacksClient(String line) throws IOException, InterruptedException {
    return (line.contains("kcat ") && shell("command -v kcat").isEmpty())
        || (line.startsWith("python3 ") && !shell("python3 -c 'import confluent_kafka'").isEmpty());
  }

  private String address() {
    return "127.0.0.1:" + broker.port();
  }

  private String run(Step step) throws IOException, InterruptedException {
    String line =
        likeness.typed(step.line()).replace("-b " + PagePrograms.ADDRESS, "-b " + address());
    long endNanos = System.nanoTime() + SECONDS.toNanos(PATIENCE_S);
    while (true) {
      String answer = line.startsWith("grpcurl ") ? snakeCase(grpcurl(line)) : shell(line);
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

  private String grpcurl(String line) throws IOException, InterruptedException {
    String command = line.replace("localhost:8080", "127.0.0.1:" + broker.httpPort());
    // A stream that -max-time ends reports its deadline on standard error.
    return shell(line.contains(" -max-time ") ? command + " 2>/dev/null" : command);
  }

  private String shell(String line) throws IOException, InterruptedException {
    if (line.equals("kill %1")) {
      end(inBackground.getFirst());
      return "";
    }
    boolean background = line.endsWith("&");
    Path out = Files.createTempFile(temp, "out", ".txt");
    ProcessBuilder builder =
        new ProcessBuilder("bash", "-c", FUNCTIONS + line + (background ? " wait" : ""))
            .directory(temp.toFile())
            .redirectErrorStream(true)
            .redirectOutput(out.toFile());
    builder.environment().put("LAUNCHER", Path.of("target/minikafka").toAbsolutePath().toString());
    builder.environment().put("TEST_JAVA", System.getProperty("java.home") + "/bin/java");
    builder.environment().put("TEST_PYTHON", PYTHON);
    builder.environment().put("MINIKAFKA_BROKER", address());
    builder.environment().put("MINIKAFKA_ADMIN", "127.0.0.1:" + broker.httpPort());
    Process process = builder.start();
    process.getOutputStream().close();
    if (background) {
      inBackground.add(process);
      return "";
    }
    if (!process.waitFor(PATIENCE_S * 2, SECONDS)) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
      throw new IOException("has not ended: " + line);
    }
    return Files.readString(out, StandardCharsets.UTF_8).strip();
  }

  /** Also waits for what the shell started, which takes its leave of the broker meanwhile. */
  private static void end(Process shell) throws InterruptedException, IOException {
    List<ProcessHandle> started = shell.descendants().toList();
    started.forEach(ProcessHandle::destroy);
    shell.waitFor(PATIENCE_S, SECONDS);
    for (ProcessHandle each : started) {
      try {
        each.onExit().get(PATIENCE_S, SECONDS);
      } catch (ExecutionException | TimeoutException e) {
        throw new IOException("has not ended: " + each.info(), e);
      }
    }
  }
}
