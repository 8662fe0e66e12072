package io.minikafka.cli.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.minikafka.admin.v1.QueueJob;
import io.minikafka.admin.v1.QueueJobError;
import io.minikafka.admin.v1.QueueJobFailure;
import io.minikafka.admin.v1.QueueStatus;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QueueOutputTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          REJECTED    | 1 | 1 | rejected: timeout
          EXHAUSTED   | 5 | 5 | out of attempts: timeout
          EXHAUSTED   | 5 |   | out of attempts
          EXPIRED     | 5 |   | out of attempts, and its last lock expired
          EXPIRED     | 5 | 4 | out of attempts, and its last lock expired; attempt 4: timeout
          UNSPECIFIED | 2 | 2 | timeout
          UNSPECIFIED | 2 | 1 | attempt 1: timeout
          UNSPECIFIED | 0 | 1 | attempt 1: timeout
          UNSPECIFIED | 0 |   | ''
          """)
  void errorNamesTheReasonAndTheAttemptOfAnEarlierText(
      String failure, int attempt, Integer attemptOfText, String expected) {
    var job =
        QueueJob.newBuilder()
            .setFailure(QueueJobFailure.valueOf("QUEUE_JOB_FAILURE_" + failure))
            .setAttempt(attempt);
    if (attemptOfText != null) {
      job.setLastError(QueueJobError.newBuilder().setText("timeout").setAttempt(attemptOfText));
    }
    assertEquals(expected, QueueOutput.error(job.build()));
  }

  @Test
  void problemsNameAStopAndForgottenFailures() {
    assertEquals(List.of(), QueueOutput.problems(QueueStatus.getDefaultInstance()));
    var queue = QueueStatus.newBuilder().setStoppedReason("it is full").setForgottenJobs(2_000);
    assertEquals(
        List.of(
            "The queue delivers no new jobs, because it is full.",
            "The queue had too many failures to keep, and forgot 2,000 further failed jobs."),
        QueueOutput.problems(queue.build()));
  }
}
