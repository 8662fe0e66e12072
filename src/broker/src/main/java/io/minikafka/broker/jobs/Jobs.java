package io.minikafka.broker.jobs;

import io.minikafka.codec.Blob;
import java.util.List;

/**
 * The result of a {@link JobRequest}. Its receiver must {@link #release} it.
 *
 * @param lockMs the group's current lock duration
 * @param gone the settlements' receipts whose attempts were already over
 * @param giveBack unlocks jobs that will not be sent, so that their attempts do not count. Run it
 *     on the request's thread.
 */
public record Jobs<H>(List<Job<H>> taken, int lockMs, List<Receipt> gone, Runnable giveBack) {
  /** Frees the jobs' bytes. Call it once. */
  public void release() {
    taken.stream().map(job -> job.value().entries()).distinct().forEach(Blob::release);
  }
}
