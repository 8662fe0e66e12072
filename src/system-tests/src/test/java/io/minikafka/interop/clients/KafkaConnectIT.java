package io.minikafka.interop.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.suite.Interop;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

@Interop
class KafkaConnectIT extends ClientFixture {
  private final ConnectWorker connect = new ConnectWorker();

  @Test
  void distributedWorkerResumesItsConnectorsAfterBothRestart() throws Exception {
    Path source = Files.write(dir.resolve("source.txt"), List.of("one", "two"));
    Path sink = Files.createFile(dir.resolve("sink.txt"));
    ChildProcess worker = startWorker();
    connect.createConnectors(worker, source, sink);
    awaitEquals(List.of("one", "two"), () -> Files.readAllLines(sink));
    var group = admin.describeClassicGroups(List.of("workers")).all().get().get("workers");
    assertEquals("connect", group.protocol());
    assertEquals(1, group.members().size());
    worker.stop();
    assertEquals(Map.of("lines-0", 2L), committed("connect-sink"));

    // The connector configs and both positions now exist only in the broker.
    broker.restart();
    Files.write(source, List.of("three"), StandardOpenOption.APPEND);
    startWorker();

    awaitEquals(List.of("one", "two", "three"), () -> Files.readAllLines(sink));
    assertEquals(3, read("lines").size());
  }

  private ChildProcess startWorker() throws Exception {
    return start(connect.program(dir, broker.address(), List.of()));
  }
}
