package io.minikafka.frontend.grpc;

import com.google.protobuf.util.Timestamps;
import io.minikafka.admin.v1.AppendRecord;
import io.minikafka.admin.v1.LogServiceAppendRequest;
import io.minikafka.admin.v1.Partitioner;
import io.minikafka.broker.ControlPlane;
import io.minikafka.broker.append.AppendedRecord;
import io.minikafka.broker.append.Destination;
import io.minikafka.broker.logs.NewRecord;
import io.minikafka.broker.records.keys.KeyPlacement;
import io.minikafka.broker.records.keys.TopicKeys;
import io.minikafka.caller.Caller;
import io.minikafka.frontend.grpc.convert.LogMessages;
import io.minikafka.partition.Durability;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.quota.Throttle;
import io.minikafka.serde.ClientHash;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Translates the appends of gRPC calls. */
final class AppendCalls {
  private AppendCalls() {}

  static CompletableFuture<Result<List<AppendedRecord>>> append(
      ControlPlane controls, Caller caller, LogServiceAppendRequest request) {
    Optional<Durability> wanted = LogMessages.durability(request.getDurability());
    if (wanted.isEmpty()) {
      return Result.refusedFuture(
          Refusal.invalid(
              "durability",
              "durability is %d, must be 0 to 2".formatted(request.getDurabilityValue())));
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
    var partition =
        request.hasPartition() ? OptionalInt.of(request.getPartition()) : OptionalInt.empty();
    Throttle quota = controls.security().quotas().produce();
    List<NewRecord> records = request.getRecordsList().stream().map(LogMessages::added).toList();
    Function<KeyPlacement, CompletableFuture<Result<List<AppendedRecord>>>> append =
        keys -> {
          var to =
              new Destination(
                  request.getTopic(), partition, keys, request.getValidateOnly(), quota);
          return controls.logs().append(caller, to, records, wanted.get());
        };
    return infersHash(request)
        ? controls
            .records()
            .sampleKeys(request.getTopic())
            .thenCompose(sample -> sample.map(TopicKeys::following).compose(append))
        : placement(request.getPartitioner(), KeyPlacement.always(ClientHash.FNV1A))
            .compose(append);
  }

  static Result<KeyPlacement> placement(Partitioner chosen, KeyPlacement ifUnspecified) {
    return switch (chosen) {
      case PARTITIONER_UNSPECIFIED -> Result.done(ifUnspecified);
      case PARTITIONER_FNV1A -> Result.done(KeyPlacement.always(ClientHash.FNV1A));
      case PARTITIONER_MURMUR2 -> Result.done(KeyPlacement.always(ClientHash.MURMUR2));
      case PARTITIONER_CRC32 -> Result.done(KeyPlacement.always(ClientHash.CRC32));
      case PARTITIONER_SARAMA -> Result.done(KeyPlacement.always(ClientHash.SARAMA));
      case UNRECOGNIZED ->
          Result.refused(Refusal.invalid("partitioner", "partitioner must be 0 to 4"));
    };
  }

  private static boolean infersHash(LogServiceAppendRequest request) {
    return request.getFollowTopicHash()
        && !request.hasPartition()
        && request.getRecordsList().stream().anyMatch(AppendRecord::hasKey);
  }
}
