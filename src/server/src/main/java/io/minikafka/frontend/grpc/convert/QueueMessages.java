package io.minikafka.frontend.grpc.convert;

import com.google.protobuf.util.Timestamps;
import io.minikafka.TopicPartition;
import io.minikafka.admin.v1.QueueCounts;
import io.minikafka.admin.v1.QueueJob;
import io.minikafka.admin.v1.QueueJobError;
import io.minikafka.admin.v1.QueueJobFailure;
import io.minikafka.admin.v1.QueueJobPosition;
import io.minikafka.admin.v1.QueueJobState;
import io.minikafka.admin.v1.QueueServiceListJobsRequest;
import io.minikafka.admin.v1.QueueServiceListJobsResponse;
import io.minikafka.admin.v1.QueueStatus;
import io.minikafka.admin.v1.QueueTopicCounts;
import io.minikafka.broker.queue.admin.QueuedJobPage;
import io.minikafka.broker.queue.admin.QueuedJobQuery;
import io.minikafka.broker.schedule.WaitingCount;
import io.minikafka.group.record.DeliveredRange.Failure;
import io.minikafka.group.share.JobCounts;
import io.minikafka.group.share.QueueView.Cursor;
import io.minikafka.group.share.QueuedJobStatus;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import java.util.Map;
import java.util.Optional;

/** Converts the requests and results of {@code QueueService}. Stateless. */
public final class QueueMessages {
  private static final String STATE = "QUEUE_JOB_STATE_";

  private QueueMessages() {}

  public static QueueStatus status(io.minikafka.group.share.QueueStatus status) {
    return status(status, Map.of());
  }

  /**
   * @param delayed by topic
   */
  public static QueueStatus status(
      io.minikafka.group.share.QueueStatus status, Map<String, WaitingCount> delayed) {
    var message =
        QueueStatus.newBuilder()
            .setCounts(counts(status.total(), WaitingCount.sum(delayed.values())))
            .setHasWorkers(status.hasWorkers())
            .setForgottenJobs(status.forgotten());
    status.stopped().ifPresent(stop -> message.setStoppedReason(stop.reason()));
    for (var topic : status.topics()) {
      message.addTopics(
          QueueTopicCounts.newBuilder()
              .setTopic(topic.name())
              .setCounts(counts(topic.counts(), Optional.ofNullable(delayed.get(topic.name())))));
    }
    status.pausedAtMs().ifPresent(ms -> message.setPausedAt(Timestamps.fromMillis(ms)));
    return message.build();
  }

  private static QueueCounts.Builder counts(JobCounts counts, Optional<WaitingCount> delayed) {
    var message = QueueCounts.newBuilder();
    delayed.ifPresent(
        count -> message.setDelayed(count.jobs()).setDelayedAtLeast(!count.isExact()));
    return message
        .setWaiting(counts.waiting())
        .setRunning(counts.running())
        .setRetrying(counts.retrying())
        .setFailed(counts.failed())
        .setWaitingAtMost(counts.isWaitingAtMost());
  }

  public static Result<QueuedJobQuery> query(QueueServiceListJobsRequest request) {
    if (request.getState() == QueueJobState.UNRECOGNIZED) {
      return Result.refused(Refusal.invalid("state", "state is not a known state"));
    }
    QueueJobPosition at = request.getPosition();
    return Result.done(
        new QueuedJobQuery(
            request.getGroup(),
            Optional.of(request.getState())
                .filter(state -> state.getNumber() > 0)
                .map(
                    state -> QueuedJobStatus.State.valueOf(state.name().substring(STATE.length()))),
            request.getKey(),
            Optional.of(
                    new Cursor(
                        new TopicPartition(at.getTopic(), at.getPartition()), at.getOffset()))
                .filter(_ -> request.hasPosition()),
            request.getPageSize(),
            request.getPageToken()));
  }

  public static QueueServiceListJobsResponse page(QueuedJobPage page) {
    return QueueServiceListJobsResponse.newBuilder()
        .addAllJobs(page.jobs().stream().map(QueueMessages::job).toList())
        .setNextPageToken(page.nextToken())
        .addAllNotes(page.notes())
        .build();
  }

  private static QueueJob job(QueuedJobPage.Job job) {
    QueuedJobStatus status = job.status();
    var message =
        QueueJob.newBuilder()
            .setPosition(
                QueueJobPosition.newBuilder()
                    .setTopic(job.topic())
                    .setPartition(status.partition().partition())
                    .setOffset(status.offset()))
            .setState(QueueJobState.valueOf(STATE + status.state()))
            .setAttempt(status.attempts())
            .setOwner(status.owner());
    if (status.failure() != Failure.NONE) {
      message.setFailure(QueueJobFailure.valueOf("QUEUE_JOB_FAILURE_" + status.failure()));
    }
    LogMessages.time(status.sinceMs())
        .filter(_ -> status.sinceMs() > 0)
        .ifPresent(message::setSince);
    LogMessages.time(status.untilMs())
        .filter(_ -> status.untilMs() > 0)
        .ifPresent(message::setUntil);
    job.record().map(RecordMessages::record).ifPresent(message::setRecord);
    DeadLetterMessages.messages(job.redrive().stream().toList()).forEach(message::setRedrive);
    job.error()
        .ifPresent(error ->
            message.setLastError(
                QueueJobError.newBuilder()
                    .setText(error.text())
                    .setAttempt(error.attempt())
                    .setAt(Timestamps.fromMillis(error.atMs()))));
    return message.build();
  }
}
