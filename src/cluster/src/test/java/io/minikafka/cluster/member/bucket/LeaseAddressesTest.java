package io.minikafka.cluster.member.bucket;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import com.sun.net.httpserver.HttpExchange;
import io.minikafka.bucket.BucketClient;
import io.minikafka.bucket.BucketException;
import io.minikafka.bucket.PacedBucket;
import io.minikafka.bucket.RequestCounters;
import io.minikafka.bucket.ScriptedServer;
import io.minikafka.bucket.http.ClientOptions;
import io.minikafka.bucket.provider.Buckets;
import io.minikafka.suite.Poll;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A leader with the default timeouts renews its lease over real sockets. The bucket's second
 * address accepts connections and never responds. The clock skips the pauses between requests.
 */
@Timeout(120)
class LeaseAddressesTest {
  private final AtomicLong skippedNanos = new AtomicLong();
  @AutoClose private final ScriptedServer server = new ScriptedServer();
  @AutoClose private final ServerSocket hung = listenOnSecondAddress();
  @AutoClose private final BucketClient bucket = open();

  private record Fault(String method, int status) {}

  private volatile Fault nextFault;
  private volatile String stored = "";

  LeaseAddressesTest() throws IOException {}

  @ParameterizedTest
  @CsvSource({"PUT,500", "PUT,503", "PUT,403", "GET,500", "GET,503"})
  void singleErrorsDoNotCostTheLease(String method, int status) throws Exception {
    server.script(this::respond);
    assertTrue(BucketElection.createReleased(bucket, "lease"));
    var self = new BucketElection.Candidate("broker:8080", "token", 8_000);
    var election = new BucketElection(bucket, "lease", self, new FakeCluster(), this::nanos);
    assertTrue(election.tryAcquire());
    for (int i = 0; i < 9; i++) {
      long leaseEndNanos = nanos() + SECONDS.toNanos(6);
      skippedNanos.addAndGet(SECONDS.toNanos(2));
      nextFault = new Fault(method, status);
      Poll.await(() -> renew(election));
      assertNull(nextFault);
      assertTrue(nanos() - leaseEndNanos < 0, "the lease has expired before its renewal");
      assertTrue(election.holdsLease());
    }
  }

  /** A broker also reads the cluster's marker in each renewal. */
  private boolean renew(BucketElection election) throws IOException {
    try {
      return election.renew() && bucket.read("marker", 1_000).isPresent();
    } catch (BucketException _) {
      return false;
    }
  }

  private void respond(HttpExchange exchange) throws IOException {
    Fault fault = nextFault;
    if (fault != null && fault.method.equals(exchange.getRequestMethod())) {
      nextFault = null;
      ScriptedServer.respond(fault.status, "").handle(exchange);
      return;
    }
    boolean writes = exchange.getRequestMethod().equals("PUT");
    if (writes) {
      stored = server.received.getLast().body();
    }
    ScriptedServer.respond(200, writes ? "" : stored, "ETag", "" + stored.hashCode())
        .handle(exchange);
  }

  private long nanos() {
    return System.nanoTime() + skippedNanos.get();
  }

  private ServerSocket listenOnSecondAddress() {
    try {
      return new ServerSocket(server.port(), 50, InetAddress.ofLiteral("127.0.0.2"));
    } catch (IOException e) {
      return abort("cannot listen on a second loopback address: " + e);
    }
  }

  private BucketClient open() {
    Map<String, String> environment = server.environment();
    environment.put("AWS_ENDPOINT_URL", "http://s3.test:" + server.port());
    var options =
        new ClientOptions(
            environment,
            Clock.systemUTC(),
            Duration.ofSeconds(3),
            new RequestCounters(),
            _ -> List.of(InetAddress.getLoopbackAddress(), hung.getInetAddress()),
            System::nanoTime);
    return new PacedBucket(
        Buckets.open("s3://logs", options), this::nanos, skippedNanos::addAndGet);
  }
}
