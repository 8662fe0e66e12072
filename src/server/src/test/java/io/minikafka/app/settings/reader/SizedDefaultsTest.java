package io.minikafka.app.settings.reader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.minikafka.TransferLimits;
import io.minikafka.app.settings.ClusterMode;
import org.junit.jupiter.api.Test;

class SizedDefaultsTest {
  private static String largest(String name, String peers, String cacheBytes) {
    return SizedDefaults.of(
        "minikafka." + name,
        new TransferLimits(8, 12),
        other -> other.equals(ClusterMode.PEERS) ? peers : cacheBytes);
  }

  @Test
  void threadsFollowTheCores() {
    assertEquals("24", largest("storage.forcers", "", ""));
    assertEquals("24", largest("storage.workers", "", ""));
  }

  @Test
  void snapshotsGrowOnlyOnABucket() {
    assertEquals("536870912", largest("cluster.snapshot-bytes", "s3://logs/p", "2147483648"));
    assertNull(largest("cluster.snapshot-bytes", "a,b,c", "2147483648"));
    assertNull(largest("cluster.snapshot-bytes", "s3://logs/p", "much"));
  }
}
