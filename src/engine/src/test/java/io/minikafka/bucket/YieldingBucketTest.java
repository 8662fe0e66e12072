package io.minikafka.bucket;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class YieldingBucketTest {
  private static final byte[] LARGE = new byte[1 << 20];

  private final AtomicLong nanos = new AtomicLong();
  private long burstEndSeconds;
  private final Bucket bucket =
      new YieldingBucket(
          new MemoryBucket(), () -> nowSeconds() < burstEndSeconds, nanos::get, nanos::addAndGet);

  private long nowSeconds() {
    return NANOSECONDS.toSeconds(nanos.get());
  }

  /** Returns the seconds that the upload waited. */
  private long upload(int bytes) throws IOException {
    long began = nowSeconds();
    bucket.put("part", Bucket.Source.of(LARGE), 0, bytes);
    return nowSeconds() - began;
  }

  @Test
  void onlyALargeUploadWaitsAndOnlyDuringABurst() throws IOException {
    assertEquals(0, upload(LARGE.length));
    burstEndSeconds = 40;
    bucket.put("manifest", LARGE);
    assertEquals(0, nowSeconds());
    assertEquals(0, upload(100_000));
    assertEquals(40, upload(LARGE.length));
    assertEquals(LARGE.length, bucket.get("part", LARGE.length).length);
  }

  @Test
  void anAwaitedRecoveryPointDoesNotWaitForTheLog() throws IOException {
    var stored = new MemoryBucket();
    Uploads uploads =
        Uploads.besideLog(stored, () -> fail("yields to the log"), () -> true, nanos::get);
    uploads.recoveryPoints().put("pack", Bucket.Source.of(LARGE), 0, LARGE.length);
    assertEquals(LARGE.length, stored.objects().get("pack").length);
  }

  @Test
  void sustainedLoadDelaysUploadsForAMinuteAndThenATenthOfTheTime() throws IOException {
    burstEndSeconds = Long.MAX_VALUE;
    assertEquals(66, upload(LARGE.length));
    long waitedSeconds = 0;
    for (long end = nowSeconds() + 1_000; nowSeconds() < end; ) {
      nanos.addAndGet(SECONDS.toNanos(18));
      waitedSeconds += upload(LARGE.length);
    }
    assertEquals(100, waitedSeconds);

    nanos.addAndGet(SECONDS.toNanos(86_400));
    assertEquals(66, upload(LARGE.length));
  }
}
