package io.minikafka.it.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.minikafka.FreePorts;
import io.minikafka.interop.clients.Program;
import io.minikafka.suite.Interop;
import io.minikafka.suite.Poll;
import io.minikafka.suite.TestTools;
import java.io.File;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Real programs that have installed a client as a package. Each sends jobs and works on them, and
 * gets SIGTERM while its last job hangs.
 */
@Interop
class ClientApplicationsIT {
  private static final Path SOURCES = Path.of("src/system-tests/programs/jobs/applications");

  @TempDir static Path home;

  @BeforeAll
  static void startBroker() throws Exception {
    ClientRig.startBroker(home);
  }

  @AfterAll
  static void stopBroker() {
    ClientRig.stopBroker();
  }

  @TestFactory
  List<DynamicTest> sendWorkAndStopWithoutUsingAnAttempt() throws Exception {
    var tests = new ConcurrentTests();
    tests.start("TypeScript", ClientApplicationsIT::typeScript);
    installPythonPackage();
    for (String workers : List.of("sync", "gevent")) {
      tests.start("gunicorn with " + workers, topic -> gunicorn(workers, topic));
    }
    for (String name : List.of("shared_client.py", "process_pool.py")) {
      List<String> command = Program.condaPython("jobs/applications/" + name, "httpx").command();
      tests.start(name, topic -> stopWhileAJobHangs(start(command, topic), topic));
    }
    return tests.results();
  }

  private static void installPythonPackage() throws Exception {
    String python = Program.condaPython("", "hatchling").command().getFirst();
    String pip = python + " -m pip install --no-index --no-build-isolation --target";
    run(pip, home.resolve("site"), ClientProcess.CLIENTS);
    assertTrue(Files.exists(home.resolve("site/minikafka/py.typed")));
  }

  private static void typeScript(String topic) throws Exception {
    Path project = Files.createDirectory(home.resolve("typescript"));
    Path source = Files.copy(SOURCES.resolve("typed.mts"), project.resolve("typed.mts"));
    // The package is copied, as from a registry, so that only its listed files arrive.
    run(
        "npm install --offline --no-audit --install-links --prefix",
        project,
        ClientProcess.CLIENTS);
    Path types = Path.of(System.getenv("NODE_PATH").split(File.pathSeparator, -1)[0], "@types");
    String options = " --strict --noEmit --module nodenext --lib esnext --types node --typeRoots";
    run(TestTools.require("tsc") + options, types, source);
    stopWhileAJobHangs(start(List.of("node", source.toString()), topic), topic);
  }

  private static void gunicorn(String workers, String topic) throws Exception {
    String address = "127.0.0.1:" + FreePorts.next();
    String line =
        "%s --preload --no-control-socket -k %s -b %s --pythonpath %s -c python:web web:application"
            .formatted(TestTools.require("gunicorn"), workers, address, SOURCES);
    try (ClientProcess server = start(List.of(line.split(" ")), topic)) {
      awaitLine(server, "started quick");
      run("curl -fsS --noproxy * --max-time 40 " + address + "/hangs");
      stopWhileAJobHangs(server, topic);
    }
  }

  private static ClientProcess start(List<String> command, String topic) throws Exception {
    String modules = home.resolve("site") + File.pathSeparator + SOURCES;
    return new ClientProcess(
        command, Map.of("URL", ClientRig.brokerUrl(), "TOPIC", topic, "PYTHONPATH", modules));
  }

  private static void stopWhileAJobHangs(ClientProcess application, String topic) throws Exception {
    try (application;
        var proxy = new JobProxy(ClientRig.brokerUrl())) {
      awaitLine(application, "started hangs");
      application.terminate().awaitExit(0);

      // A job that was left locked, or that has failed, would come later and as a second attempt.
      var work = URI.create("/v1/groups/%1$s/topics/%1$s/work?max=9&wait=60s".formatted(topic));
      String response = proxy.forward(new JobProxy.Request(work, "{}")).body();
      JsonNode jobs = ClientProcess.JSON.readTree(response).path("jobs");
      assertEquals(List.of("1"), jobs.findValuesAsText("attempt"), application::toString);
      ClientRig.assertContains("hangs", jobs);
    }
  }

  private static void awaitLine(ClientProcess application, String line) throws Exception {
    new Poll(60, 50).until(application::toString, () -> application.lines().contains(line));
  }

  private static void run(String words, Path... paths) throws Exception {
    var command = new Program(List.of(words.split(" ")));
    for (Path path : paths) {
      command = command.with(path.toString());
    }
    try (var process = new ClientProcess(command.command(), Map.of())) {
      process.awaitExit(0);
    }
  }
}
