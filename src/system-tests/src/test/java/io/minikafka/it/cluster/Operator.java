package io.minikafka.it.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.StatusRuntimeException;
import io.minikafka.admin.v1.BucketServiceDescribeRequest;
import io.minikafka.admin.v1.BucketServiceDescribeResponse;
import io.minikafka.admin.v1.BucketServiceGrpc;
import io.minikafka.admin.v1.ClusterServiceDescribeRequest;
import io.minikafka.admin.v1.ClusterServiceDescribeResponse;
import io.minikafka.admin.v1.ClusterServiceGrpc;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/** Looks at a cluster through one broker's HTTP port, without TLS or credentials. */
public record Operator(String adminAddress) {
  public ClusterServiceDescribeResponse status() {
    return status(Node.LIMIT_S);
  }

  ClusterServiceDescribeResponse status(int timeoutS) {
    return call(channel ->
        ClusterServiceGrpc.newBlockingStub(channel)
            .withDeadlineAfter(timeoutS, SECONDS)
            .describe(ClusterServiceDescribeRequest.getDefaultInstance()));
  }

  public BucketServiceDescribeResponse bucketStatus() {
    return call(channel ->
        BucketServiceGrpc.newBlockingStub(channel)
            .withDeadlineAfter(Node.LIMIT_S, SECONDS)
            .describe(BucketServiceDescribeRequest.getDefaultInstance()));
  }

  private <T> T call(Function<ManagedChannel, T> request) {
    ManagedChannel channel =
        ManagedChannelBuilder.forTarget("dns:///" + URLEncoder.encode(adminAddress, UTF_8))
            .usePlaintext()
            .build();
    try {
      return request.apply(channel);
    } finally {
      channel.shutdownNow();
    }
  }

  /** Polls until the status matches, also while the broker is starting. */
  public ClusterServiceDescribeResponse await(
      String what, Predicate<ClusterServiceDescribeResponse> condition) throws Exception {
    long deadline = System.nanoTime() + SECONDS.toNanos(Node.LIMIT_S);
    Object last = "";
    while (System.nanoTime() - deadline < 0) {
      try {
        ClusterServiceDescribeResponse status = status();
        if (condition.test(status)) {
          return status;
        }
        last = status;
      } catch (StatusRuntimeException e) {
        last = e;
      }
      Thread.sleep(250);
    }
    throw new AssertionError("timed out waiting for %s: %s".formatted(what, last));
  }

  /** Waits until any one broker or storage node may be stopped. */
  public ClusterServiceDescribeResponse awaitHealthy() throws Exception {
    return await("a healthy cluster", ClusterServiceDescribeResponse::getHealthy);
  }

  /** Runs an admin command, checks its exit code and returns all its output. */
  public String run(int exitCode, String line) throws Exception {
    return run(exitCode, line, Node.LIMIT_S);
  }

  public String run(int exitCode, String line, int timeoutS) throws Exception {
    List<String> words = new ArrayList<>(List.of(Node.launcher()));
    words.addAll(List.of((line + " --admin " + adminAddress).split(" ", -1)));
    Path out = Files.createTempFile("command", ".out");
    Process process =
        new ProcessBuilder(words).redirectErrorStream(true).redirectOutput(out.toFile()).start();
    try {
      boolean exited = process.waitFor(timeoutS, SECONDS);
      String output = Files.readString(out);
      System.out.printf("$ minikafka %s%n%s", line, output);
      assertTrue(exited, "timed out waiting for " + line);
      assertEquals(exitCode, process.exitValue(), output);
      return output;
    } finally {
      process.destroyForcibly();
      Files.delete(out);
    }
  }

  /** Asks the readiness probe of a broker or a storage node. */
  public boolean isReady() throws IOException {
    var url = URI.create("http://" + adminAddress + "/q/health/ready").toURL();
    var connection = (HttpURLConnection) url.openConnection();
    try {
      return connection.getResponseCode() == 200;
    } finally {
      connection.disconnect();
    }
  }

  /** The text that Prometheus scrapes. */
  public String metrics() throws IOException {
    try (InputStream body =
        URI.create("http://" + adminAddress + "/q/metrics").toURL().openStream()) {
      return new String(body.readAllBytes(), UTF_8).replace(",}", "}");
    }
  }
}
