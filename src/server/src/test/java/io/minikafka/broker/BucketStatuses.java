package io.minikafka.broker;

import io.minikafka.broker.BucketStatus.Offload;
import io.minikafka.broker.BucketStatus.Ownership;
import io.minikafka.broker.BucketStatus.RecoveryPoint;
import io.minikafka.bucket.RequestCounters;
import java.util.List;
import java.util.OptionalLong;

/** Examples of a bucket's status. */
public final class BucketStatuses {
  private BucketStatuses() {}

  public static BucketStatus healthy() {
    return status(Ownership.OWNER, point(1_000, 0, ""), offload(3, 0, ""), "");
  }

  static BucketStatus status(
      Ownership owner, RecoveryPoint point, Offload offload, String probeError) {
    return new BucketStatus(
        "s3://b/p",
        owner,
        point,
        offload,
        new BucketStatus.Parts(List.of(), ""),
        new BucketHistory.Status(0, 0, OptionalLong.empty(), List.of()),
        false,
        new RequestCounters(),
        probeError);
  }

  /** The interval is a minute. */
  static RecoveryPoint point(long ageMs, int partitionProblems, String error) {
    return new RecoveryPoint(
        OptionalLong.of(1), ageMs, 60_000, 5, partitionProblems, "t-0: offline", error, 0);
  }

  /** The limit is 10 segments. */
  static Offload offload(int segments, long lagMs, String error) {
    return new Offload(1, 2, segments, 10, 4, 5, lagMs, 7, error, 0);
  }
}
