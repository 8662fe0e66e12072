package io.minikafka.interop.clients;

import io.minikafka.bucket.BucketProxy;
import io.minikafka.bucket.BucketServer;
import io.minikafka.it.cluster.TestCluster.Machine;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Where the brokers of a {@link SlowBucketRun} run, and how they reach the bucket. */
public interface BucketNetwork extends Closeable {
  static BucketNetwork loopback(BucketServer server) throws IOException {
    List<BucketProxy> one = List.of(new BucketProxy(server));
    return () -> one;
  }

  /** One for each address of the bucket. */
  List<BucketProxy> proxies();

  default Machine machine(String broker) {
    return Machine.LOOPBACK;
  }

  default Map<String, String> environment() {
    return proxies().getFirst().environment();
  }

  /** Called every few seconds while the clients run. Returns whether a fault is in effect. */
  default boolean applyFaults(long second) throws IOException {
    return false;
  }

  default boolean hasFaultsLeft() {
    return false;
  }

  @Override
  default void close() throws IOException {
    for (BucketProxy proxy : proxies()) {
      proxy.close();
    }
  }
}
