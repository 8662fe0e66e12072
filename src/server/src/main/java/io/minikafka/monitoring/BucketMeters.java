package io.minikafka.monitoring;

import io.micrometer.core.instrument.MeterRegistry;
import io.minikafka.broker.BucketStatus;
import io.minikafka.bucket.RequestCounters;
import io.minikafka.bucket.RequestCounters.Operation;
import java.util.Locale;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/**
 * The metrics of a bucket, read at each scrape.
 *
 * @param status must not block
 */
public record BucketMeters(Supplier<BucketStatus> status) {
  public void register(MeterRegistry registry) {
    Meters meters = new Meters(registry);
    meters.gauge(MeterNames.BUCKET_OWNER, read(BucketMeters::owner));
    meters.gauge(MeterNames.BUCKET_PROBLEMS, read(s -> s.problems().size()));
    meters.gauge(MeterNames.BUCKET_MISSING_OFFSETS, read(s -> s.parts().missingOffsets()));
    meters.gauge(MeterNames.BUCKET_RETENTION_PAUSED, read(s -> s.retentionPaused() ? 1 : 0));
    meters.gauge(
        MeterNames.BUCKET_RECOVERY_POINT_AGE, read(s -> s.recoveryPoint().ageMs() / 1000.0));
    meters.gauge(MeterNames.BUCKET_RECOVERY_POINT_BYTES, read(s -> s.recoveryPoint().bytes()));
    meters.counter(
        MeterNames.BUCKET_FAILURES, read(s -> s.recoveryPoint().failures()), "recovery-point");
    meters.counter(MeterNames.BUCKET_FAILURES, read(s -> s.offload().failures()), "offload");
    meters.gauge(MeterNames.BUCKET_OFFLOAD_LAG, read(s -> s.offload().lagMs() / 1000.0));
    meters.gauge(MeterNames.BUCKET_OFFLOAD_LAG_BYTES, read(s -> s.offload().lagBytes()));
    meters.counter(MeterNames.BUCKET_OFFLOADED_BYTES, read(s -> s.offload().offloadedBytes()));
    meters.gauge(MeterNames.BUCKET_REMOTE_BYTES, read(s -> s.offload().remoteBytes()));
    meters.gauge(MeterNames.BUCKET_REMOTE_SEGMENTS, read(s -> s.offload().remoteSegments()));
    meters.gauge(
        MeterNames.BUCKET_REMOTE_SEGMENT_LIMIT, read(s -> s.offload().maxRemoteSegments()));
    meters.gauge(MeterNames.BUCKET_CACHE_BYTES, read(s -> s.offload().cacheBytes()));
    registerRequests(meters, status.get().requests());
  }

  private static void registerRequests(Meters meters, RequestCounters counters) {
    meters.counter(MeterNames.BUCKET_UPLOADED_BYTES, () -> (double) counters.uploadedBytes());
    meters.counter(MeterNames.BUCKET_DOWNLOADED_BYTES, () -> (double) counters.downloadedBytes());
    for (Operation operation : Operation.values()) {
      String label = operation.name().toLowerCase(Locale.ROOT);
      meters.counter(
          MeterNames.BUCKET_REQUESTS, () -> (double) counters.requests(operation), label);
      meters.counter(
          MeterNames.BUCKET_REQUEST_FAILURES, () -> (double) counters.failures(operation), label);
    }
  }

  private static double owner(BucketStatus status) {
    return switch (status.ownership()) {
      case OWNER -> 1;
      case NOT_OWNER -> 0;
      case UNKNOWN -> Double.NaN;
    };
  }

  private DoubleSupplier read(ToDoubleFunction<BucketStatus> field) {
    return () -> field.applyAsDouble(status.get());
  }
}
