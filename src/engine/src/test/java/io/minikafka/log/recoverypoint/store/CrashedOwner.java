package io.minikafka.log.recoverypoint.store;

import io.minikafka.bucket.Bucket;
import io.minikafka.log.recoverypoint.CleanStop;
import java.io.IOException;

/** Saves a test the wait with which a restore makes sure that the prefix's owner has crashed. */
public final class CrashedOwner {
  private CrashedOwner() {}

  /** Repeats the latest head as the owner's last. A restore still counts as one after a crash. */
  public static void skipWait(Bucket bucket) throws IOException {
    if (!CleanStop.hasStopped(bucket, false)) {
      var prefix = new Prefix(bucket);
      var latest = prefix.currentHead().orElseThrow();
      Head head = latest.getValue();
      prefix.writeHead(
          latest.getKey().next(),
          new Head(head.point(), head.timeMs(), true, head.deleteDelayMs(), head.history()));
    }
  }
}
