package io.minikafka.cluster.member.bucket;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.bucket.MemoryBucket;
import io.minikafka.log.recoverypoint.store.ClusterMarker;
import io.minikafka.membership.SharedSettings;
import io.minikafka.membership.node.ClockSample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Reads the objects of a running leader and its standby. Never regenerate them. */
class StoredMembershipTest {
  private static final Path FIXTURE = Path.of("src/test-data/cluster-formats/bucket-membership-v1");

  private final MemoryBucket bucket = new MemoryBucket();
  private final FakeCluster cluster = new FakeCluster();
  private long nowMs = 1_798_548_342_000L;
  private final BucketElection election =
      new BucketElection(
          bucket,
          ClusterMarker.leaseKey(2),
          new BucketElection.Candidate("new", "new", 2_000),
          cluster,
          () -> MILLISECONDS.toNanos(nowMs));
  private final BucketRegistry registry =
      new BucketRegistry(
          bucket, ClusterMarker.directory(2), election, () -> new ClockSample(nowMs, nowMs, nowMs));

  @BeforeEach
  void load() throws IOException {
    for (String key : List.of("state", "2/lease", "2/brokers", "2/settings")) {
      bucket.put("cluster/" + key, Files.readAllBytes(FIXTURE.resolve(key)));
    }
  }

  @Test
  void theMarkerNamesTheGeneration() throws IOException {
    ClusterMarker marker = ClusterMarker.read(bucket).orElseThrow();
    assertEquals(
        new ClusterMarker(ClusterMarker.State.ACTIVE, 2, "minikafka", 1, 8_000, marker.etag()),
        marker);
  }

  @Test
  void theLeaseLastsForItsOwnTimeout() throws IOException {
    for (int second = 0; second < 8; second++) {
      assertFalse(election.tryAcquire());
      nowMs += 1_000;
    }
    assertEquals("127.0.0.1:7622", election.leader().orElseThrow());
    assertTrue(election.read().orElseThrow().contains("leader=127.0.0.1:7622\n"));
    assertEquals("2,3954902908497560:14", cluster.position);
    assertTrue(election.tryAcquire());
  }

  @Test
  void theBrokersAndTheirSettingsAreRead() throws IOException {
    assertEquals(
        List.of("127.0.0.1:7612 STANDBY", "127.0.0.1:7622 LEADER"),
        registry.brokers().stream().map(one -> one.address() + " " + one.role()).sorted().toList());
    assertEquals(
        new SharedSettings(0, Map.of(SharedSettings.GROUP_DEFAULTS, "")),
        registry.settings().read().orElseThrow().settings());
  }
}
