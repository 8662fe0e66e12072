package io.minikafka.docs;

import static java.util.concurrent.TimeUnit.SECONDS;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.FreePorts;
import io.minikafka.bookkeeper.peer.Peer;
import io.minikafka.it.cluster.TestCluster;
import io.minikafka.suite.Chaos;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands that docs/operate/cluster.md starts with, on free ports. */
@Chaos
class ClusterGuideIT {
  private static final Pattern BLOCK = Pattern.compile("```sh\n(.*?)```", Pattern.DOTALL);

  @Test
  void theRecordOutlivesTheLeader(@TempDir Path dir) throws Exception {
    String section = Files.readString(Path.of("docs/operate/cluster.md")).split("\n## ", -1)[1];
    int httpPort = FreePorts.next();
    int dataPort = FreePorts.next();
    String script =
        BLOCK
            .matcher(section)
            .results()
            .map(block -> block.group(1))
            .collect(joining())
            .replaceFirst("\\./mvnw .*\n", "")
            .replaceAll("([ :])8080\\b", "$1" + httpPort)
            .replaceAll("([ :])8081\\b", "$1" + FreePorts.next())
            .replaceFirst("peers=\\S+", "peers=" + Peer.join(new TestCluster(dir).voters()));
    Path log = dir.resolve("output.txt");
    // The page must stop its own processes, and leave the reader's other job running.
    String session =
        "sleep 600 & other=$!\n%s[ \"$(jobs -rp)\" = $other ]; alone=$?; kill $other; exit $alone"
            .formatted(script);
    ProcessBuilder builder =
        new ProcessBuilder("bash", "-c", session)
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    builder.environment().put("TMPDIR", dir.toString());
    builder.environment().put("MINIKAFKA_PORT", "" + dataPort);
    builder.environment().put("MINIKAFKA_BROKER", "127.0.0.1:" + dataPort);
    builder.environment().put("MINIKAFKA_ADMIN", "127.0.0.1:" + httpPort);
    Process shell = builder.start();
    try {
      boolean ended = shell.waitFor(300, SECONDS);
      String output = Files.readString(log);
      assertTrue(ended, output);
      assertEquals(0, shell.exitValue(), output);
      assertEquals(1, output.lines().filter("hello"::equals).count(), output);
    } finally {
      shell.descendants().forEach(ProcessHandle::destroyForcibly);
      shell.destroyForcibly();
    }
  }
}
