package io.minikafka.bucket;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.LogLines;
import io.minikafka.bucket.BucketException.Kind;
import io.minikafka.bucket.MemoryBucket.Fault;
import io.minikafka.log.recoverypoint.store.ClusterMarker;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ConditionalWritesTest {
  static void assertEnforced(ConditionalBucket bucket) throws IOException {
    ConditionalWriteProbe.check(bucket);
    assertEquals(List.of(), bucket.list("", false, null).objects());

    assertEquals(Optional.empty(), bucket.read("key", 9));
    String first = bucket.create("key", new byte[] {1}).orElseThrow();
    assertEquals(Optional.empty(), bucket.create("key", new byte[] {2}));
    // MinIO closes the connection after a failed condition. A read is retried then; a write is not.
    assertArrayEquals(new byte[] {1}, bucket.read("key", 9).orElseThrow().content());
    String second = bucket.replace("key", first, new byte[] {3}).orElseThrow();
    assertEquals(Optional.empty(), bucket.replace("key", first, new byte[] {4}));
    assertEquals(second, bucket.read("key", 9).orElseThrow().etag());
    assertArrayEquals(new byte[] {3}, bucket.read("key", 9).orElseThrow().content());
  }

  @Test
  void theMemoryBucketEnforcesThem() throws IOException {
    assertEnforced(new MemoryBucket());
  }

  @ParameterizedTest
  @EnumSource(names = {"UNAVAILABLE", "LOST_RESPONSE", "LATE"})
  void anOutageIsNotARefusal(Fault fault) {
    assertProbeFails(Kind.UNAVAILABLE, new MemoryBucket().always(fault));
  }

  @ParameterizedTest
  @EnumSource(names = {"UNAVAILABLE", "LOST_RESPONSE", "LATE"})
  void oneFailedRequestDoesNotFailAWriteOfTheClusterState(Fault fault) throws IOException {
    MemoryBucket bucket = new MemoryBucket();
    ClusterMarker old =
        new ClusterMarker(ClusterMarker.State.STOPPED, 1, "", 0, 1, null).write(bucket);
    AtomicInteger requests = new AtomicInteger();
    bucket.hook((_, _) -> {
      bucket.deliverLate();
      return requests.incrementAndGet() == 1 ? fault : Fault.NONE;
    });
    ClusterMarker next = old.with(ClusterMarker.State.RESTORING);
    assertEquals(next.write(bucket), ClusterMarker.read(bucket).orElseThrow());

    requests.set(0);
    assertThrows(BucketException.class, () -> next.write(bucket), "a second restore must lose");
  }

  @Test
  void aServerThatMatchesAMissingObjectGetsAWarning() throws IOException {
    try (var log = new LogLines(ConditionalWriteProbe.class.getName())) {
      MemoryBucket bucket = new MemoryBucket();
      ConditionalWriteProbe.check(bucket);
      assertEquals(List.of(), log.lines());

      bucket.hook((_, key) -> {
        if (key.endsWith("-missing")) {
          bucket.ignoreConditions();
        }
        return Fault.NONE;
      });
      ConditionalWriteProbe.check(bucket);
      assertTrue(log.lines().getFirst().contains("accepts If-Match"));
      assertEquals(Map.of(), bucket.objects());
    }
  }

  @Test
  void conflictsNeitherFailAGoodServerNorPassABadOne() throws IOException {
    ConditionalWriteProbe.check(withThreeConflicts(new MemoryBucket()));
    assertProbeFails(Kind.REFUSED, withThreeConflicts(new MemoryBucket().ignoreConditions()));
  }

  private static MemoryBucket withThreeConflicts(MemoryBucket bucket) {
    AtomicInteger requests = new AtomicInteger();
    return bucket.hook((_, _) -> requests.incrementAndGet() <= 3 ? Fault.UNAVAILABLE : Fault.NONE);
  }

  private static void assertProbeFails(Kind kind, ConditionalBucket bucket) {
    assertEquals(
        kind,
        assertThrows(BucketException.class, () -> ConditionalWriteProbe.check(bucket)).kind());
  }
}
