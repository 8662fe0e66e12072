package io.minikafka.it.week;

import java.util.HashSet;
import java.util.Set;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Decides which jobs of the queue fail, and checks that no finished job returns. Any thread. */
final class Jobs {
  private final ClientHistory history;
  private final Report report;
  private final Set<RecordId> finished = new HashSet<>();
  private int firstFailingRound;
  private boolean provisional;

  Jobs(ClientHistory history, Report report) {
    this.history = history;
    this.report = report;
  }

  synchronized AcknowledgeType process(ConsumerRecord<String, String> job) {
    RecordId id = RecordId.parse(job.value());
    if (finished.contains(id)) {
      report.violation("a finished job ran again", id);
    }
    if (fails(id)) {
      return AcknowledgeType.REJECT;
    }
    history.addReceived(Client.WORKERS, id);
    return AcknowledgeType.ACCEPT;
  }

  /** The broker has confirmed the job's acknowledgement. */
  synchronized void confirmed(ConsumerRecord<String, String> job) {
    RecordId id = RecordId.parse(job.value());
    // A restart can write a letter twice, so a failed job may be sent back twice.
    if (!provisional && !id.isFailingJob()) {
      finished.add(id);
    }
  }

  /** While true, a restore is going to undo the acknowledgements. */
  synchronized void setProvisional(boolean value) {
    provisional = value;
  }

  synchronized boolean fails(RecordId id) {
    return id.isFailingJob() && id.round() >= firstFailingRound;
  }

  /** The jobs that have been written so far succeed from now on. */
  synchronized void fixFailures() {
    firstFailingRound = history.nextRound(Client.JOBS);
  }
}
