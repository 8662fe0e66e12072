package io.minikafka.log.retention;

import io.minikafka.log.file.CompactionHistory;
import io.minikafka.log.state.OpenLog;
import java.io.IOException;

/** What this package needs of an open log. */
public interface RetainedLog {
  OpenLog openLog();

  /** Seals the active segment, unless it is empty. Blocks. */
  void roll() throws IOException;

  /** May block. */
  CompactionHistory compactions() throws IOException;
}
