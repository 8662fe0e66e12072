package io.minikafka.storagenode;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.cli.storage.StorageCommand;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class NodeConfigTest {
  private static final String NETWORK = "--peers 192.0.2.11,192.0.2.12,192.0.2.13";

  @TempDir Path dir;

  @ParameterizedTest
  @ValueSource(strings = {NETWORK, "--peers 127.0.1.1,192.0.2.12,192.0.2.13"})
  void aNewClusterOnTheNetworkNeedsTlsOrAHost(String peers) {
    String error =
        String.valueOf(
            assertThrows(NodeFailure.class, () -> parse(peers + " --bootstrap")).getMessage());
    assertTrue(error.contains("--tls-cert") && error.contains("--host "), error);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        NETWORK,
        NETWORK + " --bootstrap --host 0.0.0.0",
        NETWORK + " --bootstrap --host 192.0.2.11",
        NETWORK + " --bootstrap --tls-cert s1.crt --tls-key s1.key --tls-ca ca.crt",
        "--peers 127.0.0.1:2181,127.0.0.2:2181,localhost:2201 --bootstrap"
      })
  void anExistingClusterTlsAHostAndLoopbackAreAccepted(String flags) {
    assertDoesNotThrow(() -> parse(flags));
  }

  @Test
  void aForgottenBootstrapFlagIsLeftToTheDirectorysError() throws Exception {
    Files.createFile(dir.resolve("storage.properties"));
    assertDoesNotThrow(() -> parse(NETWORK + " --bootstrap"));
  }

  private NodeConfig parse(String flags) {
    String[] words = "--id 1 --data-dir %s %s".formatted(dir, flags).split(" ", -1);
    return NodeConfig.of(CommandLine.populateCommand(new StorageCommand(), words));
  }
}
