package io.minikafka.log.flush;

import io.minikafka.disk.OpenFileLimitException;
import java.io.IOException;

/** What the {@link GroupCommitter} fsyncs: one log, or a round of many. */
abstract class FlushTarget {
  final CommitDelay delay = new CommitDelay();

  /**
   * Makes what was written before the call durable, and returns for how many logs.
   *
   * @throws OpenFileLimitException if nothing was tried; the call may be repeated
   */
  abstract int flush() throws IOException;
}
