package io.minikafka.bench.process;

import io.minikafka.bench.model.Usage;
import io.minikafka.client.ServerAddress;
import io.minikafka.client.Tls;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.OptionalDouble;

/** Reads metrics and readiness from a broker's HTTP port. Stateless. */
final class Scrape {
  private static final int TIMEOUT_MS = 10_000;
  private static final String CPU_NANOS = "process_cpu_time_ns_total";
  private static final String ALLOCATED_BYTES = "minikafka_allocated_bytes_total";

  private Scrape() {}

  /** Returns the CPU time and heap allocation of the broker's process. */
  static Usage usage(ServerAddress http, Optional<Tls> tls) throws IOException {
    return usage(metrics(http, tls));
  }

  static Usage usage(String metrics) {
    return new Usage(value(metrics, CPU_NANOS), value(metrics, ALLOCATED_BYTES));
  }

  /** Returns the value of a metric without labels; empty if the broker does not report it. */
  static OptionalDouble metric(ServerAddress http, Optional<Tls> tls, String name)
      throws IOException {
    return value(metrics(http, tls), name);
  }

  static boolean isReady(ServerAddress http, Optional<Tls> tls) {
    try {
      get(http, tls, "/q/health/ready");
      return true;
    } catch (IOException e) {
      // The port is not open yet, or the broker is not ready.
      return false;
    }
  }

  private static String metrics(ServerAddress http, Optional<Tls> tls) throws IOException {
    return get(http, tls, "/q/metrics");
  }

  private static String get(ServerAddress http, Optional<Tls> tls, String path) throws IOException {
    if (tls.isEmpty()) {
      return get(http, path);
    }
    // HttpsURLConnection would ignore the configured server name.
    try (Socket tcp = new Socket(http.host(), http.port())) {
      Socket secure = tls.get().handshake(tcp, http, TIMEOUT_MS);
      secure.setSoTimeout(TIMEOUT_MS);
      secure
          .getOutputStream()
          .write(
              ("GET " + path + " HTTP/1.0\r\nHost: " + http + "\r\n\r\n")
                  .getBytes(StandardCharsets.UTF_8));
      String response = new String(secure.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (!response.startsWith(" 200", "HTTP/1.0".length())) {
        throw new IOException(path + ": " + response.lines().findFirst().orElse("no response"));
      }
      return response;
    }
  }

  private static String get(ServerAddress http, String path) throws IOException {
    HttpURLConnection connection =
        (HttpURLConnection) URI.create("http://" + http + path).toURL().openConnection();
    connection.setConnectTimeout(TIMEOUT_MS);
    connection.setReadTimeout(TIMEOUT_MS);
    try (InputStream in = connection.getInputStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } finally {
      connection.disconnect();
    }
  }

  /** Finds the value of a metric without labels. */
  private static OptionalDouble value(String metrics, String name) {
    return metrics
        .lines()
        .filter(line -> line.startsWith(name + " "))
        .mapToDouble(line -> Double.parseDouble(line.substring(name.length() + 1).strip()))
        .findFirst();
  }
}
