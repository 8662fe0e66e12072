package io.minikafka.bench;

import io.minikafka.interop.clients.SlowBucket;
import io.minikafka.interop.clients.SlowBucketRun;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures each {@link SlowBucket}. */
@Command(
    name = "slow-bucket",
    description = "Run default Java and librdkafka clients on slow and unreliable buckets.")
final class SlowBuckets implements Callable<Integer> {
  @Option(names = "--rows", split = ",", description = "The buckets.")
  List<SlowBucket> rows = List.of(SlowBucket.values());

  @Option(names = "--seconds", description = "How long the clients write.")
  int seconds = 120;

  @Mixin BucketRuns runs = new BucketRuns("slow-bucket");

  @Override
  public Integer call() throws Exception {
    runs.run(rows, seconds, SlowBucketRun::new);
    return 0;
  }
}
