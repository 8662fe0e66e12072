package io.minikafka.broker.queue.admin;

import io.minikafka.broker.deadletter.LetterRange;
import io.minikafka.broker.queue.JobErrors;
import io.minikafka.broker.records.search.RecordPreview;
import io.minikafka.group.share.QueuedJobStatus;
import java.util.List;
import java.util.Optional;

/**
 * A page of a queue's jobs.
 *
 * @param nextToken empty on the last page
 * @param notes sentences for people: what was left out, or why no job was found
 */
public record QueuedJobPage(List<Job> jobs, String nextToken, List<String> notes) {
  /**
   * @param record empty if it has been deleted or cannot be read
   * @param redrive the range that sends back only this failed job
   */
  public record Job(
      String topic,
      QueuedJobStatus status,
      Optional<RecordPreview> record,
      Optional<LetterRange> redrive,
      Optional<JobErrors.Text> error) {
    Job withRecord(Optional<RecordPreview> found) {
      return new Job(topic, status, found, redrive, error);
    }

    Job withError(Optional<JobErrors.Text> text) {
      return new Job(topic, status, record, redrive, text);
    }
  }
}
