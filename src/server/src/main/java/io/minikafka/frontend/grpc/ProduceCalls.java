package io.minikafka.frontend.grpc;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import io.minikafka.admin.v1.AppendRecord;
import io.minikafka.admin.v1.JsonField;
import io.minikafka.admin.v1.LogServiceAppendRequest;
import io.minikafka.admin.v1.Partitioner;
import io.minikafka.admin.v1.RecordLocation;
import io.minikafka.admin.v1.RecordServiceProduceRequest;
import io.minikafka.admin.v1.RecordServiceProduceResponse;
import io.minikafka.admin.v1.RecordServiceResendRequest;
import io.minikafka.admin.v1.RecordServiceResendResponse;
import io.minikafka.admin.v1.RecordServiceSearchRequest;
import io.minikafka.admin.v1.RecordServiceSearchResponse;
import io.minikafka.broker.ControlPlane;
import io.minikafka.broker.append.AppendedRecord;
import io.minikafka.broker.append.Destination;
import io.minikafka.broker.records.keys.KeyPlacement;
import io.minikafka.broker.records.resend.ResentMatches;
import io.minikafka.broker.records.scan.Location;
import io.minikafka.broker.schema.RecordEncoder;
import io.minikafka.caller.Caller;
import io.minikafka.frontend.grpc.convert.LogMessages;
import io.minikafka.frontend.grpc.convert.RecordMessages;
import io.minikafka.frontend.grpc.convert.SearchRequests;
import io.minikafka.result.Futures;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.quota.Throttle;
import io.minikafka.serde.Role;
import io.minikafka.topic.TopicPrecondition;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The calls of RecordService that append, for one caller. Never blocks. */
record ProduceCalls(ControlPlane controls, Caller caller) {
  /** A client that loses the response of a Resend is unsure about this many records. */
  private static final int DEFAULT_RESENT = 100;

  private static final int MAX_SEARCH_MS = 1_000;

  CompletableFuture<Result<RecordServiceProduceResponse>> produce(
      RecordServiceProduceRequest request) {
    AppendRecord record = request.getRecord();
    if ((request.hasKeyJson() && (record.hasKey() || request.hasResend()))
        || (request.hasValueJson() && (record.hasValue() || request.hasResend()))) {
      return invalid("source", "key_json and value_json replace the key and value of a new record");
    }
    if (request.hasResend()) {
      return resend(request);
    }
    if (!request.hasRecord() && !request.hasKeyJson() && !request.hasValueJson()) {
      return invalid("source", "record or resend is missing");
    }
    if (!request.hasEditOf()) {
      return produceNew(request);
    }
    return controls
        .records()
        .checkEdit(caller, location(request.getEditOf()), request.getTopic())
        .thenCompose(
            checked -> checked.compose(time -> produceNew(withDefaultTime(request, time))));
  }

  private static RecordServiceProduceRequest withDefaultTime(
      RecordServiceProduceRequest request, OptionalLong timestamp) {
    var timed = request.toBuilder();
    if (timestamp.isPresent() && !request.getRecord().hasTimestamp()) {
      timed.getRecordBuilder().setTimestamp(Timestamps.fromMillis(timestamp.getAsLong()));
    }
    return timed.build();
  }

  private static Location location(RecordLocation at) {
    var expected = TopicPrecondition.ofId(at.getExpectedTopicId());
    return new Location(at.getTopic(), expected, at.getPartition(), at.getOffset());
  }

  private CompletableFuture<Result<RecordServiceProduceResponse>> produceNew(
      RecordServiceProduceRequest request) {
    return controls.schemas().isEmpty() && !request.hasKeyJson() && !request.hasValueJson()
        ? append(request, request.getRecord(), List.of())
        : encodeAndAppend(request);
  }

  /** Cancelling the result before the registry has responded prevents the append. */
  private CompletableFuture<Result<RecordServiceProduceResponse>> encodeAndAppend(
      RecordServiceProduceRequest request) {
    var key = prepare(request, Role.KEY);
    var value = prepare(request, Role.VALUE);
    return key.thenCombine(value, (k, v) -> k.flatMap(one -> v.map(two -> List.of(one, two))))
        .thenCompose(fields -> fields.compose(both -> append(request, both.get(0), both.get(1))));
  }

  /**
   * @param encoded empty to keep the record's own
   */
  private record Prepared(Optional<ByteString> encoded, Optional<String> warning) {}

  private CompletableFuture<Result<Prepared>> prepare(
      RecordServiceProduceRequest request, Role role) {
    boolean key = role == Role.KEY;
    AppendRecord record = request.getRecord();
    var target =
        new RecordEncoder.Target(
            request.getTopic(),
            role,
            record.getHeadersList().stream().map(LogMessages::header).toList());
    if (key ? request.hasKeyJson() : request.hasValueJson()) {
      JsonField json = key ? request.getKeyJson() : request.getValueJson();
      return Futures.map(
          SchemaCalls.encode(
              controls,
              caller,
              target,
              json.getSchema(),
              List.of(json.getText()),
              json.getOriginal().isEmpty() ? List.of() : List.of(json.getOriginal())),
          done ->
              new Prepared(
                  Optional.of(ByteString.copyFrom(done.results().getFirst())), done.warning()));
    }
    CompletableFuture<Optional<String>> warning = completedFuture(Optional.empty());
    if ((key ? record.hasKey() : record.hasValue()) && controls.schemas().isPresent()) {
      ByteString bytes = key ? record.getKey() : record.getValue();
      RecordEncoder encoder = controls.schemas().get().encoder();
      // The workers of a schedule's target expect that topic's subject.
      Optional<String> jobTarget =
          controls.topics().scheduleWarnings(caller).target(target.topic());
      for (String topic : Stream.concat(Stream.of(target.topic()), jobTarget.stream()).toList()) {
        var checked =
            encoder.check(
                new RecordEncoder.Target(topic, role, target.headers()),
                bytes.asReadOnlyByteBuffer(),
                request.getValidateOnly());
        warning = warning.thenCombine(checked, (first, next) -> first.or(() -> next));
      }
    }
    return warning.thenApply(text -> Result.done(new Prepared(Optional.empty(), text)));
  }

  private CompletableFuture<Result<RecordServiceProduceResponse>> append(
      RecordServiceProduceRequest request, Prepared key, Prepared value) {
    AppendRecord.Builder record = request.getRecord().toBuilder();
    key.encoded.ifPresent(record::setKey);
    value.encoded.ifPresent(record::setValue);
    return append(
        request,
        record.build(),
        Stream.concat(key.warning.stream(), value.warning.stream()).toList());
  }

  private CompletableFuture<Result<RecordServiceProduceResponse>> append(
      RecordServiceProduceRequest request, AppendRecord record, List<String> warnings) {
    LogServiceAppendRequest.Builder append =
        LogServiceAppendRequest.newBuilder()
            .setTopic(request.getTopic())
            .addRecords(record)
            .setPartitionerValue(
                request.getPartitionerValue() == 0
                    ? Partitioner.PARTITIONER_MURMUR2_VALUE
                    : request.getPartitionerValue())
            .setFollowTopicHash(request.getFollowTopicHash())
            .setValidateOnly(request.getValidateOnly());
    if (request.hasPartition()) {
      append.setPartition(request.getPartition());
    }
    return Futures.map(
        AppendCalls.append(controls, caller, append.build()),
        done ->
            response(
                done.getFirst(),
                Stream.concat(
                        warnings.stream(), scheduleWarnings(request.getTopic(), record).stream())
                    .toList()));
  }

  private List<String> scheduleWarnings(String topic, AppendRecord record) {
    OptionalLong timestamp =
        record.hasTimestamp()
            ? OptionalLong.of(Timestamps.toMillis(record.getTimestamp()))
            : OptionalLong.empty();
    boolean isEmpty = record.hasValue() && record.getValue().isEmpty();
    return controls.topics().scheduleWarnings(caller).ofRecord(topic, timestamp, isEmpty);
  }

  private static RecordServiceProduceResponse response(AppendedRecord done, List<String> warnings) {
    return RecordServiceProduceResponse.newBuilder()
        .setRecord(LogMessages.appended(done))
        .addAllWarnings(warnings)
        .build();
  }

  private CompletableFuture<Result<RecordServiceProduceResponse>> resend(
      RecordServiceProduceRequest request) {
    Location from = location(request.getResend());
    var to =
        destination(
            request.getTopic(),
            request.hasPartition(),
            request.getPartition(),
            request.getPartitioner(),
            request.getValidateOnly());
    return Futures.map(
        to.compose(valid -> controls.records().resend(caller, from, valid)),
        done -> response(done, List.of()));
  }

  CompletableFuture<Result<RecordServiceResendResponse>> resend(
      RecordServiceResendRequest request) {
    RecordServiceSearchRequest given = request.getSearch();
    if (given.getTopic().isEmpty()) {
      return invalid("search", "search.topic is missing");
    }
    if (given.getFollow() || given.getOrderValue() != 0) {
      return invalid("search", "records are resent by offset; search must have no order or follow");
    }
    var expected = TopicPrecondition.ofId(request.getExpectedTopicId());
    long wanted = given.getMaxRecords();
    var search =
        given.toBuilder()
            .setMaxRecords(
                wanted == 0
                    ? DEFAULT_RESENT
                    : Math.min(wanted, controls.records().maxMatches(given.getTopic())))
            .setMaxDuration(Durations.fromMillis(MAX_SEARCH_MS))
            .setMaxPayloadBytes(1)
            .clearColumns();
    var to =
        destination(
            request.getTopic(),
            request.hasPartition(),
            request.getPartition(),
            request.getPartitioner(),
            request.getValidateOnly());
    return Futures.map(
        to.compose(valid ->
            SearchRequests.parse(search.build())
                .compose(
                    parsed -> controls.records().resendMatches(caller, parsed, expected, valid))),
        ProduceCalls::response);
  }

  private static RecordServiceResendResponse response(ResentMatches done) {
    RecordServiceSearchResponse search = RecordMessages.page(done.search());
    return RecordServiceResendResponse.newBuilder()
        .setSentCount(done.count())
        .setOmittedJobCount(done.omittedJobs())
        .addAllRemaining(search.getRemainingList())
        .addAllSkipped(search.getSkippedList())
        .setProgress(search.getProgress())
        .build();
  }

  private Result<Destination> destination(
      String topic, boolean fixed, int partition, Partitioner partitioner, boolean trial) {
    OptionalInt number = fixed ? OptionalInt.of(partition) : OptionalInt.empty();
    Throttle quota = controls.security().quotas().produce();
    return AppendCalls.placement(partitioner, KeyPlacement.sampling())
        .map(keys -> new Destination(topic, number, keys, trial, quota));
  }

  private static <T> CompletableFuture<Result<T>> invalid(String field, String message) {
    return Result.refusedFuture(Refusal.invalid(field, message));
  }
}
