package io.minikafka.log.retention;

import io.minikafka.log.file.AppendMark;
import io.minikafka.log.state.LogState;
import io.minikafka.log.state.OpenLog;
import io.minikafka.log.state.RetentionTime;
import io.minikafka.partition.StoreSettings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps retention working after a clock that was ahead has been corrected. Append times never
 * decrease, so a log that was written meanwhile gives every new batch the same future time, and
 * would neither roll nor expire. Such a log is rolled here, and each roll leaves an {@link
 * AppendMark} with the real time. A lost mark only delays a deletion.
 */
final class FutureAppendTimes {
  /** Records outlive their limit by at most this fraction of it. */
  private static final int MARKS_PER_LIMIT = 8;

  private FutureAppendTimes() {}

  /** Blocks. */
  static void mark(RetainedLog retained, RetentionTime time) throws IOException {
    OpenLog log = retained.openLog();
    LogState state = log.state();
    StoreSettings settings = log.settings();
    if (!time.isFuture(state.content().lastAppendTime()) || state.isOffline()) {
      log.setAppendMarks(List.of());
      return;
    }
    long limitMs =
        Math.max(
            settings.cleanup().deletes()
                ? Math.max(settings.retentionMs(), settings.cleanup().finishedMs())
                : 0,
            settings.cleanup().compacts() ? settings.cleanup().minLagMs() : 0);
    long periodMs =
        limitMs > 0 ? Math.min(limitMs / MARKS_PER_LIMIT, settings.rollMs()) : settings.rollMs();
    List<AppendMark> marks = new ArrayList<>(log.appendMarks());
    if (!marks.isEmpty()
        && (marks.getLast().offset() >= state.end()
            || time.wallMs() - marks.getLast().wallMs() < periodMs)) {
      return;
    }
    long expired = log.markedOlderThan(limitMs, time);
    marks.removeIf(mark -> mark.offset() < expired);
    marks.add(new AppendMark(log.id(), state.end(), time.wallMs()));
    log.setAppendMarks(marks);
    retained.roll();
  }
}
