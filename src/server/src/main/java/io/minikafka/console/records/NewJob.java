package io.minikafka.console.records;

import static io.minikafka.security.acl.Operation.READ;
import static io.minikafka.security.acl.ResourceType.TOPIC;

import com.google.protobuf.ByteString;
import io.minikafka.admin.v1.FoundRecord;
import io.minikafka.admin.v1.JobStatus;
import io.minikafka.admin.v1.RecordServiceProduceRequest;
import io.minikafka.admin.v1.ScheduleServiceDescribeJobsRequest;
import io.minikafka.admin.v1.SchemaServiceEncodeRequest;
import io.minikafka.admin.v1.SchemaServiceGrpc;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.recordjson.FoundRecords;
import io.minikafka.console.http.Request;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Says what a record that a form sends to a schedule does there.
 *
 * @param original the record that is edited or resent
 */
record NewJob(
    Request request, RecordServiceProduceRequest produce, Optional<FoundRecord> original) {
  /** What the visitor may not have meant. Call it only for a valid record. */
  List<String> warnings() {
    return Stream.concat(replacement().stream(), unexpectedRun().stream()).toList();
  }

  String notice() {
    return isCancellation()
        ? "Cancelled the job with this key in %s, if it was waiting.".formatted(produce.getTopic())
        : "Added the job to %s. It is due %s."
            .formatted(produce.getTopic(), futureDueTime().map(due -> "at " + due).orElse("now"));
  }

  private boolean isCancellation() {
    return produce.hasResend()
        ? !original.orElseThrow().hasValue()
        : !produce.getRecord().hasValue() && !produce.hasValueJson();
  }

  private ByteString key() {
    if (produce.hasResend()) {
      return FoundRecords.bytes(original.orElseThrow().getKey());
    }
    if (!produce.hasKeyJson()) {
      return produce.getRecord().getKey();
    }
    var encode =
        SchemaServiceEncodeRequest.newBuilder()
            .setTopic(produce.getTopic())
            .setKey(true)
            .setSchema(produce.getKeyJson().getSchema())
            .addJson(produce.getKeyJson().getText())
            .addAllHeaders(produce.getRecord().getHeadersList());
    return SchemaServiceGrpc.newBlockingStub(request.admin()).encode(encode.build()).getEncoded(0);
  }

  private Optional<String> replacement() {
    if (!request.may(READ, TOPIC, produce.getTopic())) {
      return Optional.empty();
    }
    var lookup = ScheduleServiceDescribeJobsRequest.newBuilder().setTopic(produce.getTopic());
    JobStatus other = JobStates.lookUp(request, lookup.addKeys(key()));
    String effect = isCancellation() ? "This cancels" : "This replaces";
    return switch (other.getState()) {
      case JOB_STATE_WAITING ->
          Optional.of(
                  "%s the waiting job with this key, which is due at %s"
                      .formatted(effect, Instant.ofEpochMilli(other.getVersion().getDueTimeMs())))
              .filter(_ -> isCancellation() || !isOriginal(other));
      case JOB_STATE_UNSPECIFIED, JOB_STATE_IN_TRANSACTION ->
          Optional.of(
              effect + " any waiting job with this key. The broker cannot tell if one waits");
      default -> Optional.empty();
    };
  }

  private boolean isOriginal(JobStatus job) {
    return produce.getTopic().equals(request.name())
        && original.filter(it -> it.getOffset() == job.getVersion().getOffset()).isPresent();
  }

  private Optional<String> unexpectedRun() {
    String typed = request.field(DueTime.FIELD).strip();
    boolean isMeant = typed.equalsIgnoreCase("now") || (typed.isEmpty() && original.isEmpty());
    return isMeant || isCancellation() || futureDueTime().isPresent()
        ? Optional.empty()
        : Optional.of("The job runs at once, because it has no due time in the future");
  }

  private Optional<Instant> futureDueTime() {
    Optional<Instant> due =
        produce.getRecord().hasTimestamp()
            ? Optional.of(Formats.instant(produce.getRecord().getTimestamp()))
            : original.map(record -> Instant.ofEpochMilli(record.getTimestampMs()));
    return due.filter(Instant.now()::isBefore);
  }
}
