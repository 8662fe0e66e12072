package io.minikafka.bucket;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bucket.BucketException.Kind;
import io.minikafka.bucket.MemoryBucket.Fault;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class PacedBucketTest {
  private final AtomicLong nanos = new AtomicLong();
  private final WriteLimit limit = new WriteLimit(nanos::get);
  private final MemoryBucket server = new MemoryBucket().hook(limit);
  private final PacedBucket bucket = new PacedBucket(server, nanos::get, nanos::addAndGet);

  private long nowMs() {
    return NANOSECONDS.toMillis(nanos.get());
  }

  @Test
  void onlyAnotherWriteOfTheSameKeyWaits() throws IOException {
    String etag = bucket.create("key", new byte[1]).orElseThrow();
    for (int i = 0; i < 1_000; i++) {
      bucket.put("other" + i, new byte[1]);
    }
    assertEquals(1, bucket.get("key", 9).length);
    assertEquals(0, nowMs());

    assertTrue(bucket.replace("key", etag, new byte[2]).isPresent());
    assertTrue(bucket.replace("key", etag, new byte[3]).isEmpty());
    bucket.put("key", new byte[4]);
    bucket.delete("key");
    assertEquals(4_000, nowMs());
    assertEquals(List.of(), limit.rejected());
  }

  @Test
  void theSecondCountsFromAResponseOrElseFromTheRequest() throws IOException {
    server.hook((_, key) -> {
      nanos.addAndGet(MILLISECONDS.toNanos(700));
      return key.equals("lost") ? Fault.LATE : Fault.NONE;
    });
    bucket.put("slow", new byte[1]);
    assertTrue(bucket.awaitTurn("slow"));
    assertEquals(1_700, nowMs());

    assertThrows(BucketException.class, () -> bucket.create("lost", new byte[1]));
    assertTrue(bucket.awaitTurn("lost"));
    assertEquals(2_700, nowMs());
  }

  @Test
  void aReadShowsAnotherClientsTurn() throws IOException {
    assertTrue(bucket.read("key", 1).isEmpty());
    server.put("key", new byte[1]);
    String etag = bucket.read("key", 1).orElseThrow().etag();
    assertTrue(bucket.awaitTurn("key"));
    assertTrue(bucket.replace("key", etag, new byte[2]).isPresent());

    nanos.addAndGet(MILLISECONDS.toNanos(1_000));
    assertTrue(bucket.read("key", 1).isPresent());
    assertFalse(bucket.awaitTurn("key"), "its own write is not a change");
  }

  @Test
  void aThrottledWriteIsRepeatedInItsTurnAndIsNotAFailedCondition() throws IOException {
    server.put("key", new byte[1]);
    String etag = bucket.read("key", 1).orElseThrow().etag();
    assertTrue(ConditionalWrites.put(bucket, "key", etag, new byte[2]).isPresent());
    assertEquals(List.of("key"), limit.rejected());
  }

  @Test
  void anInterruptedWriteIsNotSent() throws IOException {
    bucket.put("key", new byte[1]);
    Thread.currentThread().interrupt();
    var e = assertThrows(BucketException.class, () -> bucket.delete("key"));
    assertTrue(Thread.interrupted());
    assertEquals(Kind.UNAVAILABLE, e.kind());
    assertEquals(1, server.requests().requests());
  }

  @Test
  void theProbeLosesOnlyItsRacesAndStillRefusesABadServer() throws IOException {
    ConditionalWriteProbe.check(bucket);
    assertEquals(6, limit.rejected().size());
    assertEquals(Map.of(), server.objects());

    server.ignoreConditions();
    var e = assertThrows(BucketException.class, () -> ConditionalWriteProbe.check(bucket));
    assertEquals(Kind.REFUSED, e.kind());
  }
}
