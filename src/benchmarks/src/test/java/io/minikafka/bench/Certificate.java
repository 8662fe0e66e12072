package io.minikafka.bench;

import io.minikafka.client.Tls;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A self-signed certificate for the loopback addresses, and how each program is told to use it. */
record Certificate(Path cert, Path key) {
  private static final String OPENSSL =
      "openssl req -x509 -nodes -newkey rsa:2048 -subj /CN=bench -days 1"
          + " -addext subjectAltName=IP:127.0.0.1,IP:127.0.0.2,DNS:localhost"
          + " -keyout tls.key -out tls.crt";

  static Certificate create(Path directory) throws IOException, InterruptedException {
    Path dir = Files.createDirectories(directory).toAbsolutePath();
    Process openssl =
        new ProcessBuilder(OPENSSL.split(" "))
            .directory(dir.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(openssl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (openssl.waitFor() != 0) {
      throw new IOException("openssl failed: " + output);
    }
    return new Certificate(dir.resolve("tls.crt"), dir.resolve("tls.key"));
  }

  Tls trust() {
    return Tls.trusting(cert);
  }

  List<String> serveFlags() {
    return List.of("-Dminikafka.tls.cert-file=" + cert, "-Dminikafka.tls.key-file=" + key);
  }

  /** The client listener keeps its name and changes its protocol. */
  Map<String, String> kafkaBrokerConfig() throws IOException {
    return Map.of(
        "listener.security.protocol.map", "PLAINTEXT:SSL,CONTROLLER:PLAINTEXT",
        "inter.broker.listener.name", "PLAINTEXT",
        "ssl.keystore.type", "PEM",
        "ssl.keystore.key", Files.readString(key),
        "ssl.keystore.certificate.chain", Files.readString(cert),
        "ssl.truststore.type", "PEM",
        "ssl.truststore.location", cert.toString());
  }

  Map<String, String> kafkaClientConfig() {
    return Map.of(
        "security.protocol", "SSL",
        "ssl.truststore.type", "PEM",
        "ssl.truststore.location", cert.toString());
  }
}
