package io.minikafka.bucket.s3;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.minikafka.bucket.Bucket;
import io.minikafka.bucket.ParallelRequests;
import io.minikafka.bucket.S3Server;
import io.minikafka.bucket.ScriptedServer;
import io.minikafka.bucket.http.ClientOptions;
import io.minikafka.bucket.provider.Buckets;
import io.minikafka.suite.Extended;
import io.minikafka.suite.Scale;
import io.minikafka.suite.Scaled;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Uploads that share one slow link, while the sockets' buffers hide their progress. */
@Scaled
@Timeout(600)
@Extended
class SlowUplinkTest {
  private static final int PARALLEL_UPLOADS = 7;
  private static final int BYTES_PER_MS = 500;

  @AutoClose("shutdownNow")
  private final ExecutorService threads = Executors.newCachedThreadPool();

  private final Semaphore link = new Semaphore(1, true);
  private final AtomicLong transferred = new AtomicLong();

  @Test
  void aBacklogIsSentOnceAtFourMegabitsASecond() throws IOException {
    int objects = Scale.of(PARALLEL_UPLOADS, 13);
    byte[] object = new byte[Scale.of(512 << 10, 4 << 20)];
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setExecutor(threads);
    server.createContext("/", this::receive);
    server.start();
    try (Bucket bucket =
        Buckets.open(
            "s3://logs",
            new ClientOptions(
                S3Server.environment(server.getAddress().getPort()),
                Clock.systemUTC(),
                Duration.ofSeconds(Scale.of(4, 10))))) {
      ParallelRequests.run(threads, PARALLEL_UPLOADS, objects, i -> bucket.put("key" + i, object));
      assertEquals((long) objects * object.length, transferred.get());
    } finally {
      server.stop(0);
    }
  }

  private void receive(HttpExchange exchange) throws IOException {
    byte[] block = new byte[32 << 10];
    for (int count; (count = exchange.getRequestBody().readNBytes(block, 0, block.length)) > 0; ) {
      link.acquireUninterruptibly();
      LockSupport.parkNanos(count * 1_000_000L / BYTES_PER_MS);
      link.release();
      transferred.addAndGet(count);
    }
    ScriptedServer.STORED.handle(exchange);
  }
}
