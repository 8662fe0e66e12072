package io.minikafka.docs;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bucket.Garage;
import io.minikafka.bucket.S3Server;
import io.minikafka.console.Visitor;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.suite.Interop;
import java.net.http.HttpClient;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The command and the console show who deleted a topic, as docs/operate/audit.md says. */
@Interop
@Timeout(300)
class DeletedByIT {
  @Test
  void theListsOfDeletedTopicsNameTheUser(@TempDir Path dir) throws Exception {
    try (Garage garage = Garage.start(dir.resolve("garage"));
        var broker =
            BrokerProcess.startBy(
                S3Server.env(garage.environment()),
                dir.resolve("data"),
                "--bucket",
                S3Server.url("prod"),
                "-Dminikafka.audit.enabled=true");
        var shell = new PageShell(dir, broker.port(), broker.httpPort(), garage.environment());
        var visitor =
            new Visitor(HttpClient.newBuilder(), "http://127.0.0.1:" + broker.httpPort())) {
      shell.run("minikafka topic create orders && seq 3 | minikafka produce orders");
      shell.run("minikafka topic delete orders --yes");

      String table = shell.run("minikafka topic points");
      assertTrue(table.matches("(?s).*\norders .* by anonymous .*"), table);
      String json = shell.run("minikafka topic points --output json");
      assertTrue(json.contains("\"deletedBy\":\"anonymous\""), json);
      String page = visitor.get("/ui/topics/~points").body();
      assertTrue(page.matches("(?s).*Deleted by.*anonymous.*</table>.*"), page);
    }
  }
}
