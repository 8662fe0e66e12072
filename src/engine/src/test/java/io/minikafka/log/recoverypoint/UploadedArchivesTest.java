package io.minikafka.log.recoverypoint;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.directory.MetaStore;
import io.minikafka.log.LogBench;
import io.minikafka.log.recoverypoint.store.Pack;
import io.minikafka.log.recoverypoint.store.RecoveryPoint;
import io.minikafka.sim.SimDisk;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

@Extended
class UploadedArchivesTest {
  @Test
  void theStoredValueKeepsItsBytes() throws IOException {
    var extent = new RecoveryPoint.Extent(new Pack(new UUID(1, 2), 9), 3, 4, 5);
    long pair =
        UploadedArchives.hash("7:65536", new RecoveryPoint.File("a/0/0.log", List.of(extent)));
    MetaStore meta = new LogBench(Path.of("/data"), new SimDisk(1)).directory.meta();
    var archives = new UploadedArchives();
    archives.keep(pair);
    archives.save(meta);

    assertEquals(
        ByteBuffer.wrap(HexFormat.of().parseHex("30367d3d3e774978")),
        meta.read("uploaded-archives").orElseThrow().value());
  }
}
