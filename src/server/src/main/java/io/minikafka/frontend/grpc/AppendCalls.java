package io.minikafka.frontend.grpc;

import com.google.protobuf.util.Timestamps;
import io.minikafka.admin.v1.AppendRecord;
import io.minikafka.admin.v1.LogServiceAppendRequest;
import io.minikafka.broker.ControlPlane;
import io.minikafka.broker.records.resend.AppendedRecord;
import io.minikafka.caller.Caller;
import io.minikafka.frontend.grpc.convert.LogMessages;
import io.minikafka.partition.Durability;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.quota.Throttle;
import io.minikafka.serde.ClientHash;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** Checks and appends the records of a gRPC call, within the caller's produce quota. */
final class AppendCalls {
  private AppendCalls() {}

  static CompletableFuture<Result<List<AppendedRecord>>> appendWithinQuota(
      ControlPlane controls, Caller caller, LogServiceAppendRequest request) {
    Throttle throttle = controls.security().quotas().produce();
    return withinQuota(
        throttle,
        caller,
        () -> {
          // A trial must not use up the quota that the append itself then needs.
          if (!request.getValidateOnly()) {
            throttle.charge(caller.principal(), request.getSerializedSize());
          }
          return append(controls, caller, request);
        });
  }

  /** Refused instead of delayed: waiting calls would hold their records on the heap. */
  static <T> CompletableFuture<Result<T>> withinQuota(
      Throttle throttle, Caller caller, Supplier<CompletableFuture<Result<T>>> append) {
    int delayMs = throttle.delayMs(caller.principal());
    return delayMs == 0
        ? append.get()
        : Result.refusedFuture(
            BrokerError.THROTTLED,
            "The produce quota is exceeded; retry in %d ms".formatted(delayMs));
  }

  private static CompletableFuture<Result<List<AppendedRecord>>> append(
      ControlPlane controls, Caller caller, LogServiceAppendRequest request) {
    Optional<Durability> wanted = LogMessages.durability(request.getDurability());
    if (wanted.isEmpty()) {
      return Result.refusedFuture(
          Refusal.invalid(
              "durability",
              "durability is %d, must be 0 to 2".formatted(request.getDurabilityValue())));
    }
    ClientHash partitioner;
    switch (request.getPartitioner()) {
      case PARTITIONER_UNSPECIFIED, PARTITIONER_FNV1A -> partitioner = ClientHash.FNV1A;
      case PARTITIONER_MURMUR2 -> partitioner = ClientHash.MURMUR2;
      default -> {
        return Result.refusedFuture(
            Refusal.invalid(
                "partitioner",
                "partitioner is %d, must be 0 to 2".formatted(request.getPartitionerValue())));
      }
    }
    for (AppendRecord appended : request.getRecordsList()) {
      if (appended.hasTimestamp() && !Timestamps.isValid(appended.getTimestamp())) {
        return Result.refusedFuture(
            Refusal.invalid(
                "records.timestamp",
                "timestamp of %d s and %d ns must be within the years 1 to 9999"
                    .formatted(
                        appended.getTimestamp().getSeconds(), appended.getTimestamp().getNanos())));
      }
    }
    Function<ClientHash, CompletableFuture<Result<List<AppendedRecord>>>> append =
        hash ->
            controls
                .logs()
                .append(
                    caller,
                    request.getTopic(),
                    request.hasPartition()
                        ? OptionalInt.of(request.getPartition())
                        : OptionalInt.empty(),
                    hash,
                    request.getRecordsList().stream().map(LogMessages::added).toList(),
                    wanted.get(),
                    request.getValidateOnly());
    return infersHash(request)
        ? controls
            .records()
            .sampleKeys(request.getTopic())
            .thenCompose(sample -> sample.compose(keys -> append.apply(keys.hashOr(partitioner))))
        : append.apply(partitioner);
  }

  private static boolean infersHash(LogServiceAppendRequest request) {
    return request.getFollowTopicHash()
        && !request.hasPartition()
        && request.getRecordsList().stream().anyMatch(AppendRecord::hasKey);
  }
}
