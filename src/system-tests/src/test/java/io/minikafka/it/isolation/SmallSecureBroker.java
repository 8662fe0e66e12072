package io.minikafka.it.isolation;

import static io.minikafka.security.TestAcls.PASSWORD;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.minikafka.client.ClientSettings;
import io.minikafka.client.Credentials;
import io.minikafka.client.Producer;
import io.minikafka.client.ProducerRecord;
import io.minikafka.client.ProducerSettings;
import io.minikafka.client.ServerAddress;
import io.minikafka.client.Tls;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.it.fixture.RegistryHttp;
import io.minikafka.it.smallpod.MemoryCgroup;
import io.minikafka.security.TestCertificate;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;

/**
 * A broker in 256 MiB, with TLS, security and default limits, and the data that the clients need.
 * Without the right to create a cgroup, only the JVM knows of that limit.
 */
final class SmallSecureBroker {
  static final String HOST = "127.0.0.1";
  static final String HEALTHY = "healthy";
  static final String FAULTY = "faulty";

  /** Can log in, but has no rights. */
  static final String STRANGER = "stranger";

  /** Has records of {@link #LARGE_BYTES}. */
  static final String LARGE = "large";

  static final String EMPTY = "empty";
  static final String UPLOADS = "uploads";

  /** Has many small jobs. */
  static final String BACKLOG = "backlog";

  static final int BACKLOG_PARTITIONS = 32;
  static final int LARGE_BYTES = 1_000_000;
  static final int LARGE_RECORDS = 8;

  private static final int BACKLOG_JOBS = 64_000;
  private static final String RESOURCES =
      """
      users:
        - {name: healthy, passwordFile: password, groups: [apps]}
        - {name: faulty, passwordFile: password, groups: [apps]}
        - {name: stranger, passwordFile: password}
      acls:
        - {principal: "Group:apps", cluster: true, operations: [describe]}
        - {principal: "Group:apps", topic: "*", operations: all}
        - {principal: "Group:apps", group: "*", operations: all}
      topics:
        - {name: large, partitions: 1}
        - {name: empty, partitions: 1}
        - {name: uploads, partitions: 1}
        - {name: backlog, partitions: 32}
        - {name: kafka, partitions: 1}
        - {name: native, partitions: 1}
        - {name: jobs, partitions: 1}
        - {name: grpc, partitions: 1}
      """;

  final Path caFile;
  final SSLContext tls;
  private final Path dir;
  private final Path password;
  private final TestCertificate served;
  private final Optional<MemoryCgroup> cgroup = newCgroup();
  private BrokerProcess process;

  SmallSecureBroker(Path dir) throws Exception {
    this.dir = dir;
    password = Files.writeString(dir.resolve("password"), PASSWORD);
    TestCertificate ca = TestCertificate.ca(dir, "ca", TestCertificate.EC);
    caFile = ca.cert();
    tls = ca.trustingContext();
    served = ca.issue("broker", 1);
    start();
  }

  private static Optional<MemoryCgroup> newCgroup() {
    try {
      return Optional.of(new MemoryCgroup(256L << 20));
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  private void start() throws Exception {
    List<String> prefix = new ArrayList<>(cgroup.map(MemoryCgroup::prefix).orElse(List.of("env")));
    prefix.add("JAVA_OPTS=-XX:MaxRAM=256m -XX:ActiveProcessorCount=2");
    process =
        BrokerProcess.launchBy(
            prefix,
            dir.resolve("data"),
            "-Dminikafka.tls.cert-file=" + served.cert(),
            "-Dminikafka.tls.key-file=" + served.key(),
            "-Dminikafka.security.enabled=true",
            "-Dminikafka.security.admin-password-file=" + password);
    process.awaitReadyLine();
  }

  void createData() throws Exception {
    Launcher.Result applied =
        Launcher.run(
            "apply",
            "-f",
            Files.writeString(dir.resolve("resources.yaml"), RESOURCES).toString(),
            "--admin=" + HOST + ":" + httpPort(),
            "--ca-file=" + caFile,
            "--user=admin",
            "--password-file=" + password);
    assertEquals(0, applied.exitCode(), applied::err);
    try (var producer = Producer.open(ProducerSettings.builder(nativeClient()).build())) {
      for (int i = 0; i < LARGE_RECORDS; i++) {
        producer.send(ProducerRecord.of(LARGE, "x".repeat(LARGE_BYTES).getBytes(UTF_8))).get();
      }
      IntStream.range(0, BACKLOG_JOBS)
          .mapToObj(
              i -> ProducerRecord.of(BACKLOG, new byte[1]).inPartition(i % BACKLOG_PARTITIONS))
          .map(producer::send)
          .toList()
          .forEach(CompletableFuture::join);
    }
    try (HttpClient http = httpClient().build()) {
      for (int i = 0; i < 10; i++) {
        registry(http).register("large-" + i, RegistryClients.schema(i, 100_000)).ok();
      }
    }
  }

  /** Discards the state that a failed test has left in memory. */
  void restart() throws Exception {
    process.kill();
    start();
  }

  void assertNoErrors() throws IOException {
    String output = process.output();
    assertFalse(output.contains("ERROR") || output.contains("OutOfMemory"), output);
  }

  int port() {
    return process.port();
  }

  int httpPort() {
    return process.httpPort();
  }

  String url() {
    return "https://" + HOST + ":" + httpPort();
  }

  ClientSettings nativeClient() {
    return ClientSettings.builder(new ServerAddress(HOST, port()))
        .tls(Tls.trusting(caFile))
        .credentials(Credentials.of(HEALTHY, PASSWORD))
        .build();
  }

  HttpClient.Builder httpClient() {
    return HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).sslContext(tls);
  }

  RegistryHttp registry(HttpClient http) {
    return new RegistryHttp(http, url(), List.of("Authorization", basic(HEALTHY, PASSWORD)));
  }

  static String basic(String user, String password) {
    return "Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(UTF_8));
  }

  void stop() throws Exception {
    process.kill();
    if (cgroup.isPresent()) {
      cgroup.get().close();
    }
  }
}
