package io.minikafka.bench;

import io.minikafka.interop.clients.FaultyNetwork;
import io.minikafka.interop.clients.NetworkFault;
import io.minikafka.interop.clients.SlowBucketRun;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures each {@link NetworkFault}. */
@Command(
    name = "network-faults",
    description =
        "Run default Java and librdkafka clients while the way to a healthy bucket fails.")
final class NetworkFaults implements Callable<Integer> {
  @Option(names = "--rows", split = ",", description = "The faults.")
  List<NetworkFault> rows = List.of(NetworkFault.values());

  @Mixin BucketRuns runs = new BucketRuns("network-faults");

  @Override
  public Integer call() throws Exception {
    runs.run(rows, FaultyNetwork.RUN_SECONDS, SlowBucketRun::new);
    return 0;
  }
}
