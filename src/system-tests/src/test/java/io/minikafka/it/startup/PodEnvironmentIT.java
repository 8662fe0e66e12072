package io.minikafka.it.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.cluster.Node;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.Launcher;
import io.minikafka.security.TestCertificate;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The broker and the commands with the variables that the Kubernetes manifests set. */
class PodEnvironmentIT {
  private static final String POD = "MINIKAFKA_STATEFULSET_POD";

  @TempDir Path dir;

  @Test
  void aFurtherPodOfASingleBrokerRefusesToStartBeforeItTouchesAnything() throws Exception {
    try (var bucket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      Path data = dir.resolve("data");
      var result =
          Launcher.runCommand(
              Map.of(
                  POD,
                  "${POD_NAME:}",
                  "POD_NAME",
                  "minikafka-10",
                  "MINIKAFKA_BUCKET_RESTORE",
                  "true",
                  "AWS_ENDPOINT_URL",
                  "http://127.0.0.1:" + bucket.getLocalPort(),
                  "AWS_REGION",
                  "test",
                  "AWS_ACCESS_KEY_ID",
                  "test",
                  "AWS_SECRET_ACCESS_KEY",
                  "test",
                  "AWS_EC2_METADATA_DISABLED",
                  "true"),
              List.of(
                  "" + Launcher.path(),
                  "serve",
                  "--host=127.0.0.1",
                  "--port=0",
                  "--http-port=0",
                  "--data-dir=" + data,
                  "--bucket=s3://bucket/prefix"),
              60);
      assertTrue(result.err().contains("cluster mode"), result.toString());
      assertEquals(1, result.exitCode());
      assertFalse(Files.exists(data));
      bucket.setSoTimeout(1);
      assertThrows(SocketTimeoutException.class, bucket::accept);
    }
  }

  @Test
  void commandsInTheFirstPodTrustItsCertificateIfTheSecretHasNoCa() throws Exception {
    TestCertificate ca = TestCertificate.ca(dir, "issuer", TestCertificate.EC);
    TestCertificate own = ca.issue("tls", 30);
    try (var broker =
        BrokerProcess.launch(
            dir.resolve("data"),
            "-Dminikafka.statefulset-pod=events-1-0",
            "-Dminikafka.tls.cert-file=" + own.cert(),
            "-Dminikafka.tls.key-file=" + own.key())) {
      Node.await("the start", () -> broker.output().contains(" serves: "));
      var trusted = listTopics(broker, own);
      assertEquals(0, trusted.exitCode(), trusted.err());
      assertNotEquals(0, listTopics(broker, ca.issue("other", 30)).exitCode());
    }
  }

  @Test
  void theBrokerAndItsConsoleNeedNoTemporaryDirectory() throws Exception {
    // Not even root can create a directory below a file.
    Path tmp = Files.createFile(dir.resolve("file")).resolve("tmp");
    var prefix = List.of("env", "JDK_JAVA_OPTIONS=\"-Djava.io.tmpdir=" + tmp + "\"");
    try (var broker = BrokerProcess.startBy(prefix, dir.resolve("data"))) {
      assertEquals(200, broker.status("/ui/topics"));
      assertEquals(143, broker.terminate(), broker.output());
    }
  }

  private Launcher.Result listTopics(BrokerProcess broker, TestCertificate mounted)
      throws Exception {
    return Launcher.runCommand(
        Map.of(
            "MINIKAFKA_CA_FILE",
            "" + dir.resolve("ca.crt"),
            "MINIKAFKA_TLS_CERT_FILE",
            "" + mounted.cert()),
        List.of("" + Launcher.path(), "topic", "list", "--admin=127.0.0.1:" + broker.httpPort()));
  }
}
