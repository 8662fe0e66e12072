package io.minikafka.storagenode;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeDirectoryTest {
  private static final String OPEN = "rwxr-xr-x";
  private static final String PRIVATE = "rwxr-x---";

  @TempDir Path data;

  @BeforeEach
  void openToOthers() throws IOException {
    Files.setPosixFilePermissions(data, PosixFilePermissions.fromString(OPEN));
  }

  @Test
  void aStartRemovesTheRightsOfOthers() throws IOException {
    var _ = new NodeDirectory(TestNodes.config(1, data, true));
    assertEquals(PRIVATE, mode(data));
  }

  @Test
  void aRefusedDirectoryKeepsItsMode() throws IOException {
    Files.createFile(data.resolve("index.html"));
    assertThrows(NodeFailure.class, () -> new NodeDirectory(TestNodes.config(1, data, true)));
    assertEquals(OPEN, mode(data));
  }

  /** A changed identity file would make the node take its disk for a copy. */
  @Test
  void inADirectoryThatStaysOpenTheDataIsRestrictedAndTheIdentityIsUntouched() throws IOException {
    Files.setAttribute(data, "unix:mode", 01777);
    var directory = new NodeDirectory(TestNodes.config(1, data, true));
    directory.saveIdentity("ours");
    Path identity = data.resolve("storage.properties");
    for (Path path : new Path[] {Files.createDirectory(directory.ledgers()), identity}) {
      Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(OPEN));
    }

    directory.restrictAccess();

    assertEquals(PRIVATE, mode(directory.ledgers()));
    assertEquals(OPEN, mode(identity));
  }

  private static String mode(Path path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }
}
