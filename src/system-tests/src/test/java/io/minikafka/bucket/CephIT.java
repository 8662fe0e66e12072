package io.minikafka.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.bucket.ConditionalBucket.Tagged;
import io.minikafka.bucket.provider.Buckets;
import io.minikafka.suite.Interop;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Fencing on Ceph, with clients on both of its gateways. */
@Interop
@Timeout(900)
class CephIT extends ServerLedgersContract {
  private static final int RACES = 1_000;
  private static final int WRITERS = 4;

  @AutoClose static Ceph ceph;

  @AutoClose("shutdownNow")
  private final ExecutorService threads = Executors.newCachedThreadPool();

  private final Map<String, Integer> outcomes = new ConcurrentHashMap<>();

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    ceph = Ceph.start(directory);
  }

  @Override
  ConditionalBucket open(String prefix) {
    return Buckets.open(S3Server.url(prefix), S3Server.environment(ceph.nextPort()));
  }

  @Test
  void everyRaceHasOneWinner() throws Exception {
    try (ConditionalBucket first = open("races");
        ConditionalBucket second = open("races")) {
      List<ConditionalBucket> clients = List.of(first, second);
      for (ConditionalBucket client : clients) {
        // Otherwise the first race would include the choice of the ETag's form.
        ConditionalWriteProbe.check(client);
      }
      for (int i = 0; i < RACES; i++) {
        String key = "key" + i;
        race(clients, key, race(clients, key, null));
      }
    }
    System.out.println("Outcomes of the writes: " + new TreeMap<>(outcomes));
  }

  /** Returns the winner's ETag. Some objects are larger than the 4 MiB of Ceph's head object. */
  private String race(List<ConditionalBucket> clients, String key, @Nullable String etag)
      throws Exception {
    var start = new CyclicBarrier(WRITERS);
    List<Callable<Optional<Tagged>>> writers = new ArrayList<>();
    for (int i = 0; i < WRITERS; i++) {
      ConditionalBucket client = clients.get(i % clients.size());
      String text = "%s after %s by %d".formatted(key, etag, i);
      byte[] content = text.repeat(key.endsWith("500") ? 300_000 : 1).getBytes(UTF_8);
      writers.add(() -> {
        start.await();
        return write(client, key, etag, content);
      });
    }
    List<Tagged> winners = new ArrayList<>();
    for (Future<Optional<Tagged>> result : threads.invokeAll(writers)) {
      result.get().ifPresent(winners::add);
    }
    assertEquals(1, winners.size(), () -> "winners of " + key + " after " + etag);
    for (ConditionalBucket client : clients) {
      Tagged stored = client.read(key, 32 << 20).orElseThrow();
      assertEquals(winners.getFirst().etag(), stored.etag());
      assertArrayEquals(winners.getFirst().content(), stored.content());
    }
    return winners.getFirst().etag();
  }

  private Optional<Tagged> write(
      ConditionalBucket client, String key, @Nullable String etag, byte[] content)
      throws Exception {
    String header = etag == null ? "If-None-Match " : "If-Match ";
    try {
      Optional<String> stored =
          client.putIfAtOnce(key, etag, Bucket.Source.of(content), content.length);
      outcomes.merge(header + (stored.isPresent() ? "stored" : "rejected"), 1, Integer::sum);
      return stored.map(version -> new Tagged(content, version));
    } catch (BucketException e) {
      // A conflict's outcome is unknown. The read after the race shows that it had no effect.
      assertEquals(BucketException.Kind.UNAVAILABLE, e.kind(), e::getMessage);
      outcomes.merge(
          header + String.valueOf(e.getMessage()).replaceFirst(".*?: ", ""), 1, Integer::sum);
      return Optional.empty();
    }
  }
}
