package io.minikafka.console.view;

import com.google.protobuf.Timestamp;
import io.grpc.StatusRuntimeException;
import io.minikafka.admin.v1.DeadLetterRange;
import io.minikafka.admin.v1.GroupServiceDescribeResponse;
import io.minikafka.admin.v1.QueueJob;
import io.minikafka.admin.v1.QueueJobPosition;
import io.minikafka.admin.v1.QueueJobState;
import io.minikafka.admin.v1.QueueServiceListJobsRequest;
import io.minikafka.cli.group.QueueOutput;
import io.minikafka.cli.output.Formats;
import io.minikafka.console.http.Problem;
import io.minikafka.console.http.Request;
import io.minikafka.console.ui.Alert;
import io.minikafka.console.ui.Block;
import io.minikafka.console.ui.Cell;
import io.minikafka.console.ui.Facts;
import io.minikafka.console.ui.Link;
import io.minikafka.console.ui.Table;
import io.minikafka.console.ui.Tone;
import io.minikafka.console.ui.Url;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Shows the jobs of one queue, as rows or one in full.
 *
 * @param queue described with its actions
 */
public record QueueJobs(GroupServiceDescribeResponse queue) {
  private static final int MAX_FIELD_CHARS = 60;
  private static final int MAX_ERROR_CHARS = 160;

  private String group() {
    return queue.getGroup().getName();
  }

  Table<QueueJob> table(List<QueueJob> jobs) {
    return new Table<>("jobs", jobs)
        .text("Job", this::name)
        .text("Value", job -> shortened(Formats.field(job.getRecord().getValue())))
        .minor()
        .text("State", QueueJobs::state)
        .number("Attempt", QueueJobs::attempt)
        .number("For", QueueJobs::timeInState)
        .number("Ends in", job -> between(now(), job.getUntil()).when(job.hasUntil()))
        .minor()
        .text("Last error", QueueJobs::shortError)
        .actions(job -> Cell.actions(sendBack(job).stream().toArray(Link[]::new)));
  }

  /** For the page of a job's record. Empty if the visitor may not see the queue's jobs. */
  public Optional<Block> at(Request request, String topic, int partition, long offset) {
    var list = QueueServiceListJobsRequest.newBuilder().setGroup(group());
    list.getPositionBuilder().setTopic(topic).setPartition(partition).setOffset(offset);
    try {
      return request.offers().allows(list)
          ? QueueActions.queues(request).listJobs(list.build()).getJobsList().stream()
              .findFirst()
              .map(this::facts)
          : Optional.empty();
    } catch (StatusRuntimeException e) {
      return Optional.of(new Alert(Tone.WARNING, Problem.of(e).message()));
    }
  }

  private Facts facts(QueueJob job) {
    Facts facts = Facts.list("").add("Queue", Urls.groupLink(group())).add("State", state(job));
    if (job.getAttempt() > 0) {
      facts.add("Attempt", attempt(job));
    }
    if (job.hasSince()) {
      facts.add("Since", Cell.time(job.getSince()));
    }
    if (job.hasUntil()) {
      boolean isRunning = job.getState() == QueueJobState.QUEUE_JOB_STATE_RUNNING;
      facts.add(isRunning ? "Locked until" : "Next attempt", Cell.time(job.getUntil()));
    }
    String error = QueueOutput.error(job);
    if (!error.isEmpty()) {
      facts.add("Last error", Cell.text(error));
    }
    return sendBack(job).map(link -> facts.add("", Cell.actions(link))).orElse(facts);
  }

  /** Its key or else its position, with a link to its record if that still exists. */
  private Cell name(QueueJob job) {
    QueueJobPosition at = job.getPosition();
    String key = Formats.field(job.getRecord().getKey());
    Cell name =
        key.isEmpty()
            ? Cell.code("%s:%d:%d".formatted(at.getTopic(), at.getPartition(), at.getOffset()))
            : shortened(key);
    Url record = Urls.topic(at.getTopic(), "/records/detail").with("group", group());
    return job.hasRecord() ? name.linkedTo(with(record, at.getPartition(), at.getOffset())) : name;
  }

  private static Url with(Url url, int partition, long offset) {
    return url.with("partition", partition).with("offset", offset);
  }

  private Optional<Link> sendBack(QueueJob job) {
    DeadLetterRange range = job.getRedrive();
    Url url = Urls.group(group(), "redrive").with("topic", range.getTopic());
    return Optional.of(
            Link.action("Send back", with(url, range.getPartition(), range.getFromOffset())))
        .filter(_ -> job.hasRedrive() && queue.getActions().getListDeadLetters());
  }

  private static Cell shortened(String text) {
    return Cell.code(Formats.shortened(text, MAX_FIELD_CHARS));
  }

  /** A job without a record has no page that could show the whole text. */
  private static Cell shortError(QueueJob job) {
    String error = QueueOutput.error(job);
    return Cell.text(job.hasRecord() ? Formats.shortened(error, MAX_ERROR_CHARS) : error);
  }

  private static Cell state(QueueJob job) {
    Tone tone =
        switch (job.getState()) {
          case QUEUE_JOB_STATE_RUNNING -> Tone.GOOD;
          case QUEUE_JOB_STATE_RETRYING -> Tone.WARNING;
          case QUEUE_JOB_STATE_FAILED -> Tone.BAD;
          default -> Tone.NEUTRAL;
        };
    return Cell.badge(QueueOutput.state(job.getState()), tone);
  }

  private static Cell attempt(QueueJob job) {
    return Cell.count(job.getAttempt()).when(job.getAttempt() > 0);
  }

  /** A job that has never run has waited since its timestamp. */
  private static Cell timeInState(QueueJob job) {
    boolean isNew =
        job.getState() == QueueJobState.QUEUE_JOB_STATE_WAITING && job.getAttempt() == 0;
    return job.hasSince()
        ? between(job.getSince(), now())
        : between(job.getRecord().getTimestamp(), now())
            .when(isNew && job.getRecord().hasTimestamp());
  }

  private static Timestamp now() {
    return Formats.toProto(Instant.now());
  }

  private static Cell between(Timestamp from, Timestamp to) {
    long seconds = Duration.between(Formats.instant(from), Formats.instant(to)).toSeconds();
    return Cell.duration(Formats.toProto(Duration.ofSeconds(Math.max(0, seconds))));
  }
}
