package io.minikafka.it.cluster.admin;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import io.minikafka.FreePorts;
import io.minikafka.it.cluster.Node;
import io.minikafka.suite.Slow;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Mistakes that are refused without a running cluster. */
@Slow
class ClusterMistakesIT {
  private static final String PEERS = "127.0.0.1:10,127.0.0.1:20,127.0.0.1:30";

  @TempDir Path root;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --id 1 --peers 127.0.0.1:10,127.0.0.1:20              | at least 3 storage nodes
          --id 1 --peers 127.0.0.1:10,127.0.0.1:13,127.0.0.1:30 | ports overlap
          --id 1 --peers 127.0.0.1:10,,127.0.0.1:30             | must be HOST[:PORT]
          --id 1 --peers [::1]:10,[::1]:20,[::1]:30             | for IPv6, use a host name
          --id 4 --peers PEERS                                  | append its address to --peers
          --id 1 --peers PEERS --tls-cert a.crt                 | must be given together
          """)
  void wrongFlags(String flags, String error) throws Exception {
    assertRefused("storage " + flags, 2, error);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --id 1 --peers PEERS --bootstrap                      | start without --bootstrap
          --id 2 --peers PEERS                                  | belongs to the node at 127.0.0.1:10
          --id 1 --peers 127.0.0.1:10,127.0.0.1:20,127.0.0.1:40 | first three peers cannot change
          """)
  void flagsThatDoNotFitTheDirectory(String flags, String error) throws Exception {
    Files.writeString(
        Files.createDirectory(root.resolve("data")).resolve("storage.properties"),
        "format=1\ncluster=c\naddress=127.0.0.1:10\npeers=" + PEERS);
    assertRefused("storage " + flags, 1, error);
  }

  @Test
  void aSingleNodesDirectoryIsNotTouched() throws Exception {
    Path data = Files.createDirectory(root.resolve("data"));
    Files.createFile(data.resolve("checkpoint"));
    assertRefused("storage --id 1 --peers PEERS --bootstrap", 1, "single-node broker");
    assertArrayEquals(new String[] {"checkpoint"}, data.toFile().list());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          cluster-cache      | serve                 | add --cluster
          storage.properties | serve                 | data directory of a storage node
          storage.lock       | serve --cluster PEERS | data directory of a storage node
          checkpoint         | serve --cluster PEERS | data of a single broker
          """)
  void aBrokerLeavesAnotherKindOfDirectoryAlone(String file, String command, String error)
      throws Exception {
    Path data = Files.createDirectory(root.resolve("data"));
    Files.createFile(data.resolve(file));
    assertRefused(command + " --host 127.0.0.1 --port 0 --http-port 0", 1, error);
    assertArrayEquals(new String[] {file}, data.toFile().list());
  }

  @Test
  void aStorageNodeExpandsATilde() throws Exception {
    Path data = Files.createDirectory(root.resolve("data"));
    Files.createFile(data.resolve("checkpoint"));
    // The flag that Node appends ends up in the script's unused arguments.
    String script = "cd $1 && exec $0 storage --id 1 --peers %s --data-dir=~/data".formatted(PEERS);
    try (Node node = new Node(data, List.of("sh", "-c", script, Node.launcher(), "" + root))) {
      node.javaOptions("-Duser.home=" + root).start().assertRefused(1, data + " is the data");
    }
  }

  @Test
  void aBrokerNamesTheStorageNodeThatItCannotReach() throws Exception {
    String peer = "127.0.0.1:" + FreePorts.next();
    assertRefused(
        "serve --host 127.0.0.1 --port 0 --http-port 0 -Dminikafka.cluster.connect-timeout-ms=0"
            + " -Dminikafka.cluster.session-timeout-ms=1500 --cluster "
            + peer,
        1,
        peer + ": Connection refused");
  }

  private void assertRefused(String words, int exitCode, String error) throws Exception {
    List<String> command = new ArrayList<>(List.of(Node.launcher()));
    command.addAll(List.of(words.replace("PEERS", PEERS).split(" ")));
    try (Node node = new Node(root.resolve("data"), command)) {
      node.start().assertRefused(exitCode, error);
    }
  }
}
