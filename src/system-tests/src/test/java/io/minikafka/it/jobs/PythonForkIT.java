package io.minikafka.it.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.interop.clients.Program;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.WarmCommands;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Python's web servers fork after they have imported the application. */
class PythonForkIT {
  @Test
  void aChildSharesNeitherAConnectionNorUnsentJobs(@TempDir Path dir) throws Exception {
    Program program = Program.python("jobs/forked_senders.py", "ssl");
    try (var broker = BrokerProcess.start(dir.resolve("data"))) {
      String address = "127.0.0.1:" + broker.httpPort();
      var created =
          WarmCommands.run("topic", "create", "mails", "--partitions=1", "--admin", address);
      assertEquals(0, created.exitCode(), created::err);

      List<String> command = program.with("http://" + address).command();
      var result = Launcher.runCommand(Map.of("PYTHONPATH", "src/clients"), command);

      assertEquals(0, result.exitCode(), result::err);
      List<Integer> offsets = result.out().lines().map(Integer::valueOf).sorted().toList();
      assertEquals(200, offsets.stream().distinct().count());
      assertEquals(1_200, offsets.getLast());
    }
  }
}
