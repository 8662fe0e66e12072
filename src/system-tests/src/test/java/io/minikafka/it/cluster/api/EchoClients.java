package io.minikafka.it.cluster.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.client.Admin;
import io.minikafka.it.cluster.Node;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Client programs that keep running through a test. Each sends its standard input to its own topic,
 * and prints what its group reads from there. One thread.
 */
final class EchoClients implements AutoCloseable {
  static final String PASSWORD = "correct-horse";

  /** Begins the names of all topics and groups. */
  static final String PREFIX = "echo-";

  private final Path dir;
  private final List<String> wrapper;
  private final String leader;
  private final String servers;
  private final String user;
  private final Map<String, Process> clients = new LinkedHashMap<>();
  private final List<String> sent = new ArrayList<>();

  /**
   * @param wrapper a command that becomes the one after it
   * @param leader where to create the topics
   * @param servers the address that the clients get
   */
  EchoClients(Path dir, List<String> wrapper, String leader, String servers, String user) {
    this.dir = dir;
    this.wrapper = wrapper;
    this.leader = leader;
    this.servers = servers;
    this.user = user;
  }

  void startKafkaJava() throws IOException {
    startJava("java", System.getProperty("java.class.path"), KafkaEcho.class);
  }

  void startReleasedClient() throws IOException {
    String jar = "src/test-data/released/minikafka-client.jar";
    startJava(
        "released",
        jar + File.pathSeparator + "src/system-tests/target/test-classes",
        NativeEcho.class);
  }

  /** Without -E, kcat exits whenever its only broker restarts. */
  void startKcat() throws IOException {
    startShell(
        "kcat",
        """
        kcat="kcat -E -b $1 -X security.protocol=SASL_PLAINTEXT -X sasl.mechanism=SCRAM-SHA-256"
        kcat="$kcat -X sasl.username=$2 -X sasl.password=$3"
        $kcat -u -X auto.offset.reset=earliest -G $4 $4 &
        while read -r line; do echo "$line" | $kcat -P -t $4 || exit; done
        """,
        "sh");
  }

  /** The default timeout of 10 s outlasts a session of 3 s, but not that of these tests. */
  void startCommandLine(String name, String launcher) throws IOException {
    startShell(
        name,
        """
        export MINIKAFKA_BROKER=$1 MINIKAFKA_USER=$2 MINIKAFKA_PASSWORD=$3
        "$0" consume $4 --group $4 --follow &
        "$0" produce $4 --timeout 60
        """,
        launcher);
  }

  private void startJava(String name, String classPath, Class<?> main) throws IOException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    start(name, List.of(java, "-XX:TieredStopAtLevel=1", "-cp", classPath, main.getName()));
  }

  private void startShell(String name, String script, String argument0) throws IOException {
    start(name, List.of("sh", "-c", script, argument0));
  }

  private void start(String name, List<String> program) throws IOException {
    try (Admin admin = Admin.open(NativeEcho.settings(leader, "admin", PASSWORD))) {
      admin.createTopic(PREFIX + name, 1, Map.of());
    }
    List<String> command = new ArrayList<>(wrapper);
    command.addAll(program);
    command.addAll(List.of(servers, user, PASSWORD, PREFIX + name));
    clients.put(
        name,
        new ProcessBuilder(command)
            .redirectOutput(dir.resolve(name + ".lines").toFile())
            .redirectError(dir.resolve(name + ".err").toFile())
            .start());
  }

  /** Gives every client a line, and waits until each has printed all lines once and in order. */
  void echo(String line) throws Exception {
    sent.add(line);
    for (Process client : clients.values()) {
      client.getOutputStream().write((line + "\n").getBytes(UTF_8));
      client.getOutputStream().flush();
    }
    for (String name : clients.keySet()) {
      Path output = dir.resolve(name + ".lines");
      Node.await(
          "'%s' from %s".formatted(line, name),
          () -> {
            assertTrue(clients.get(name).isAlive(), name + " has ended");
            return Files.readAllLines(output).contains(line);
          });
      assertEquals(sent, Files.readAllLines(output), name);
    }
  }

  /** Kills the clients, and prints their errors. */
  @Override
  public void close() throws IOException {
    for (Process client : clients.values()) {
      List<ProcessHandle> children = client.descendants().toList();
      client.destroyForcibly();
      children.forEach(ProcessHandle::destroyForcibly);
    }
    for (String name : clients.keySet()) {
      System.out.printf("--- %s%n%s", name, Files.readString(dir.resolve(name + ".err")));
    }
  }
}
