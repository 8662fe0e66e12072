package io.minikafka.frontend.grpc.convert;

import com.google.protobuf.Timestamp;
import io.minikafka.admin.v1.RestoredTopic;
import io.minikafka.admin.v1.Topic;
import io.minikafka.admin.v1.TopicPoint;
import io.minikafka.admin.v1.TopicServiceListPointsResponse;
import io.minikafka.admin.v1.TopicServiceRestoreRequest;
import io.minikafka.admin.v1.TopicServiceRestoreResponse;
import io.minikafka.audit.AuditReader;
import io.minikafka.broker.topics.TopicHistory;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.security.acl.Access;
import io.minikafka.security.acl.Operation;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Translates the messages of topic restores. */
public final class RestoreMessages {
  /** The end of the year 9999, which is the limit of a timestamp. */
  private static final long MAX_SECONDS = 253_402_300_799L;

  private RestoreMessages() {}

  public static Result<TopicHistory.Request> request(TopicServiceRestoreRequest request) {
    Timestamp at = request.getAt();
    if (at.getSeconds() < 0
        || at.getSeconds() > MAX_SECONDS
        || at.getNanos() < 0
        || at.getNanos() >= 1_000_000_000) {
      return Result.refused(Refusal.invalid("at", "at must be a time from 1970 to 9999"));
    }
    return Result.done(
        new TopicHistory.Request(
            request.getName(),
            request.hasAt()
                ? OptionalLong.of(
                    Instant.ofEpochSecond(at.getSeconds(), at.getNanos()).toEpochMilli())
                : OptionalLong.empty(),
            request.getNewName().isEmpty() ? request.getName() : request.getNewName(),
            request.getReplace(),
            request.getAcceptLoss(),
            request.getValidateOnly(),
            request.getExpectedPlanDigest()));
  }

  public static CompletableFuture<TopicServiceListPointsResponse> points(
      List<TopicHistory.Point> points, Access access, AuditReader trail) {
    // A caller who may restore any topic needs to find it.
    boolean seesAll = access.allowsCluster(Operation.ALTER);
    var visible = points.stream().filter(one -> seesAll || access.seesTopic(one.name())).toList();
    var deleted = visible.stream().filter(TopicHistory.Point::deleted).map(TopicHistory.Point::id);
    return trail
        .deleters(deleted.collect(Collectors.toSet()))
        .thenApply(users -> {
          var response = TopicServiceListPointsResponse.newBuilder();
          visible.forEach(one ->
              response.addPoints(
                  point(one).toBuilder().setDeletedBy(users.getOrDefault(one.id(), ""))));
          return response.build();
        });
  }

  private static TopicPoint point(TopicHistory.Point point) {
    Instant time = Instant.ofEpochMilli(point.timeMs());
    return TopicPoint.newBuilder()
        .setTopic(
            Topic.newBuilder()
                .setName(point.name())
                .setId(point.id().toString())
                .setPartitionCount(point.partitions()))
        .setTime(Timestamp.newBuilder().setSeconds(time.getEpochSecond()).setNanos(time.getNano()))
        .setOffsetCount(point.offsets())
        .setDeleted(point.deleted())
        .setProblemCount(point.problems())
        .setLacksObjects(point.lacksObjects())
        .build();
  }

  public static TopicServiceRestoreResponse progress(TopicHistory.Progress progress) {
    var response =
        TopicServiceRestoreResponse.newBuilder()
            .setDownloadedBytes(progress.doneBytes())
            .setTotalBytes(progress.totalBytes());
    progress.outcome().map(RestoreMessages::result).ifPresent(response::setResult);
    return response.build();
  }

  private static RestoredTopic result(TopicHistory.Outcome outcome) {
    var result =
        RestoredTopic.newBuilder()
            .setTopic(TopicMessages.topic(outcome.topic()))
            .setPoint(point(outcome.point()))
            .setGroupCount(outcome.groups())
            .addAllAbortedTransactions(outcome.abortedTransactions())
            .setReplacedAs(outcome.replacedAs())
            .addAllLosses(outcome.losses())
            .addAllNotes(outcome.notes())
            .setPlanDigest(outcome.digest());
    outcome
        .suspended()
        .forEach(one ->
            result
                .addSuspendedSettingsBuilder()
                .setKey(one.key())
                .setValue(one.value())
                .setPreviousValue(one.previous()));
    return result.build();
  }
}
