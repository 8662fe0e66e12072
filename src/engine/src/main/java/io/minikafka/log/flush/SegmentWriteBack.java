package io.minikafka.log.flush;

import io.minikafka.log.segment.SegmentFile;
import io.minikafka.log.state.LogContext;
import io.minikafka.log.state.SegmentSync;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;

/**
 * Writes journaled segments to the disk at a steady pace, without fsyncs. Their pages would
 * otherwise stay dirty until a trim, a roll, the kernel or another program's {@code sync} writes
 * them all at once, and commits would queue behind that burst. Durability never depends on this.
 *
 * <p>The number of writes is limited, not their size: with more traffic, a segment waits longer for
 * its turn and then writes more. Only the journal's running round calls this class; the writes
 * start on the worker.
 */
final class SegmentWriteBack {
  /** Only whole blocks are written, which spares the page that the next append changes. */
  private static final int BLOCK_BYTES = 16 << 10;

  /** 300 writes a second are a tenth of what a small cloud volume allows. */
  private static final long MIN_NANOS_PER_WRITE = TimeUnit.SECONDS.toNanos(1) / 300;

  /** Slow commits mean a disk with no requests to spare, which then gets fewer, larger writes. */
  private static final int COMMITS_PER_WRITE = 4;

  private static final int MAX_WRITES_PER_COMMIT = 16;

  private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(10);

  /**
   * With fewer bytes in a window, nothing is written back. A burst then costs requests rather than
   * bytes, and needs one for each segment's last page anyway.
   */
  private static final long LIGHT_TRAFFIC_BYTES = 5 << 20;

  private record Range(SegmentFile segment, int bytes) {}

  private final LogContext context;

  /** A log that grows again keeps its place. */
  private final SequencedMap<SegmentSync, Range> waiting = new LinkedHashMap<>();

  private long nextWriteNanos;
  private long windowStartNanos;
  private long windowBytes;
  private long previousWindowBytes;
  private volatile boolean writing;

  SegmentWriteBack(LogContext context) {
    this.context = context;
    this.nextWriteNanos = context.timers().nanoTime();
    this.windowStartNanos = nextWriteNanos;
  }

  /** Call when the journal has taken a segment's bytes from {@code from} up to {@code to}. */
  void journaled(SegmentSync log, SegmentFile segment, int from, int to) {
    int bytes = to - to % BLOCK_BYTES;
    windowBytes += to - from;
    if (bytes > from && Math.max(windowBytes, previousWindowBytes) >= LIGHT_TRAFFIC_BYTES) {
      waiting.put(log, new Range(segment, bytes));
    }
  }

  /** Starts the writes that are due. After a commit, the disk is most likely to be idle. */
  void afterCommit(long commitNanos) {
    long now = context.timers().nanoTime();
    if (now - windowStartNanos >= WINDOW_NANOS) {
      previousWindowBytes = windowBytes;
      windowBytes = 0;
      windowStartNanos = now;
    }
    if (writing || waiting.isEmpty()) {
      return;
    }
    long nanosPerWrite = Math.max(MIN_NANOS_PER_WRITE, COMMITS_PER_WRITE * commitNanos);
    long unused = Math.min(now - nextWriteNanos, (MAX_WRITES_PER_COMMIT - 1) * nanosPerWrite);
    List<Range> due = new ArrayList<>();
    for (; unused >= 0 && !waiting.isEmpty(); unused -= nanosPerWrite) {
      due.add(waiting.pollFirstEntry().getValue());
    }
    nextWriteNanos = now - unused;
    if (!due.isEmpty()) {
      writing = true;
      context.worker().execute(() -> write(due));
    }
  }

  private void write(List<Range> ranges) {
    try {
      ranges.forEach(range -> context.disk().startWriteBack(range.segment.path(), range.bytes));
    } finally {
      writing = false;
    }
  }
}
