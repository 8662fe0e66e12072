package io.minikafka.sim;

import static io.minikafka.TransferLimits.SMALLEST;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.cluster.ReplicaSettings;
import io.minikafka.partition.FlushPolicy;
import io.minikafka.partition.PartitionStore;
import io.minikafka.partition.StoreSettings;
import io.minikafka.suite.Extended;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** A cluster with a bucket keeps its active segments small while they can be offloaded. */
@Extended
class ClusterEarlyRollTest {
  private static final int RECORDS_OF_9_MIB = (9 << 20) / StoreBench.RECORD_BYTES;

  private StoreBench bench;
  private PartitionStore store;

  @Test
  void segmentsRollEarlyOnlyWhileNoneWaitsForTheBucket() throws IOException {
    PowerOff.keepOutOfLogs();
    ClusterStack cluster = new ClusterStack();
    cluster.settings =
        data ->
            new ReplicaSettings(
                data, 1 << 30, 1 << 30, 1 << 30, 900_000, 0, 256 << 20, true, SMALLEST);
    BucketStack stack = new BucketStack(1);
    stack.disk = cluster::takeOver;
    stack.owned = false;
    bench = new StoreBench(stack);
    store =
        bench.stores.open(
            StoreBench.ID,
            new StoreSettings(1 << 30, Long.MAX_VALUE, 4096, -1, -1, FlushPolicy.COMMIT, 50));

    assertEquals(2, segmentsAfterWriting());
    assertEquals(2, segmentsAfterWriting());
  }

  private int segmentsAfterWriting() throws IOException {
    for (int i = 0; i < 100; i++) {
      bench.append(store, RECORDS_OF_9_MIB / 100);
    }
    for (int second = 0; second < 3; second++) {
      bench.clock.advance(1_000);
      bench.process.settle();
    }
    return store.maintenance().stats().orElseThrow().segments();
  }
}
