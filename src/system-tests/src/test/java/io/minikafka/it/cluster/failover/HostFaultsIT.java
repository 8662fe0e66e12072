package io.minikafka.it.cluster.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.it.cluster.Node;
import io.minikafka.it.cluster.TestCluster;
import io.minikafka.it.cluster.TestCluster.Machine;
import io.minikafka.it.fixture.FullPipe;
import io.minikafka.security.TestCertificate;
import io.minikafka.suite.Chaos;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A cluster on hosts whose other programs clean the temporary directory, or stop reading logs. */
@Chaos
@Timeout(600)
class HostFaultsIT {
  @TempDir Path root;

  @Test
  void aBrokerConnectsOverTlsAfterItsTemporaryDirectoryWasRemoved() throws Exception {
    Path tmp = Files.createDirectory(root.resolve("tmp"));
    TestCertificate ca = TestCertificate.ca(root, "ca", TestCertificate.EC);
    try (var cluster = new TestCluster(root).patient().tls(ca, ca.issue("node", 1))) {
      Node broker = cluster.addBroker().node().javaOptions("-Djava.io.tmpdir=" + tmp).start();
      Node.await("the key store", () -> keyStore(tmp).isPresent());
      Path keyStore = keyStore(tmp).orElseThrow();
      Files.move(tmp, root.resolve("removed"));

      cluster.bootstrap();

      broker.awaitOutput(" serves: ");
      assertEquals("rwx------", mode(tmp));
      assertEquals("rw-------", mode(keyStore));
    }
  }

  @Test
  void storageNodesServeAndStopWhileNobodyReadsTheirOutput() throws Exception {
    try (var cluster = new TestCluster(root, this::blockStorageOutput).patient()) {
      for (int i = 0; i < 3; i++) {
        cluster.addStorage().start("--bootstrap", "--verbose");
      }
      cluster.addBroker().node().start().awaitOutput(" serves: ");
      assertEquals(143, cluster.storage().getFirst().terminate());
    }
  }

  private Machine blockStorageOutput(String node) {
    return node.startsWith("storage")
        ? new Machine("127.0.0.1", FullPipe.asBothOutputs(root.resolve(node + ".pipe")))
        : Machine.LOOPBACK;
  }

  private static Optional<Path> keyStore(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(file -> file.getFileName().toString().startsWith("minikafka-cluster"))
          .filter(file -> file.toFile().length() > 0)
          .findFirst();
    }
  }

  private static String mode(Path path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }
}
