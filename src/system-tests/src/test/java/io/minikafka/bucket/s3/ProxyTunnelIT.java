package io.minikafka.bucket.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.minikafka.bucket.Bucket;
import io.minikafka.bucket.BucketException;
import io.minikafka.bucket.ScriptedServer;
import io.minikafka.bucket.provider.Buckets;
import io.minikafka.security.TestCertificate;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Needs a process, because Java reads its rules for a tunnel's password once. */
@Timeout(300)
class ProxyTunnelIT {
  @TempDir private Path dir;

  @AutoClose("shutdownNow")
  private final ExecutorService threads = Executors.newCachedThreadPool();

  @Test
  void reachesAnHttpsBucketThroughAProxyWithAPassword() throws Exception {
    TestCertificate ca = TestCertificate.ca(dir, "ca", TestCertificate.EC);
    HttpsServer https = HttpsServer.create();
    https.setHttpsConfigurator(new HttpsConfigurator(ca.issue("s3", 1).context(ca)));
    try (var s3 = new ScriptedServer(https);
        var proxy = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
      s3.script(ScriptedServer.error(404, "NoSuchBucket", ""));
      var _ =
          threads.submit(() -> {
            while (true) {
              Socket client = proxy.accept();
              var _ = threads.submit(() -> tunnel(client, s3.port()));
            }
          });
      Map<String, String> environment = s3.environment();
      environment.put("AWS_ENDPOINT_URL", "https://127.0.0.1:" + s3.port());
      environment.put("AWS_CA_BUNDLE", ca.cert().toString());
      environment.put("no_proxy", "other.example");
      environment.put("https_proxy", "http://127.0.0.1:" + proxy.getLocalPort());
      try (Bucket bucket = Buckets.open("s3://logs", environment)) {
        S3BucketTest.assertFails(
            BucketException.Kind.REFUSED, "HTTP 407", () -> bucket.delete("key"));
      }

      environment.put("https_proxy", "http://me:p%40ss@127.0.0.1:" + proxy.getLocalPort());
      var restore =
          new ProcessBuilder(
              "target/minikafka",
              "backup",
              "restore",
              "--bucket=s3://logs",
              "--data-dir=" + dir.resolve("data"));
      restore.environment().putAll(environment);
      String output =
          new String(
              restore.redirectErrorStream(true).start().getInputStream().readAllBytes(), UTF_8);
      assertTrue(output.contains("the bucket logs does not exist"), output);
      assertNull(s3.lastHeader("Proxy-Authorization"));
    }
  }

  private long tunnel(Socket client, int port) throws IOException {
    try (client;
        var server = new Socket(InetAddress.getLoopbackAddress(), port)) {
      var request = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8));
      boolean accepted =
          request
              .lines()
              .takeWhile(line -> !line.isEmpty())
              .toList()
              .contains("Proxy-Authorization: Basic bWU6cEBzcw==");
      client
          .getOutputStream()
          .write(
              "HTTP/1.1 %d Done\r\nContent-Length: 0\r\n\r\n"
                  .formatted(accepted ? 200 : 407)
                  .getBytes(UTF_8));
      var _ = threads.submit(() -> server.getInputStream().transferTo(client.getOutputStream()));
      return client.getInputStream().transferTo(server.getOutputStream());
    }
  }
}
