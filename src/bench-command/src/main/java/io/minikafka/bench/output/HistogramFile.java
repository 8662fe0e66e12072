package io.minikafka.bench.output;

import io.minikafka.bench.model.Latencies;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramLogWriter;
import org.jspecify.annotations.Nullable;

/**
 * Writes a run's latency histograms to {@code latencies.hlog}, in HdrHistogram's log format. They
 * count every sample, so users can compute percentiles that the rows do not have. Not thread-safe.
 */
public final class HistogramFile implements AutoCloseable {
  private final Path path;
  private @Nullable PrintStream out;

  private HistogramFile(Path path) {
    this.path = path;
  }

  /** Appends to an existing file. A new one is created by the first {@link #write}. */
  public static HistogramFile open(Path directory) {
    return new HistogramFile(directory.resolve("latencies.hlog"));
  }

  /**
   * @param tag must not contain commas, spaces or line breaks
   */
  public void write(String tag, Latencies latencies, long nowMs) throws IOException {
    if (out == null) {
      out =
          new PrintStream(new FileOutputStream(path.toFile(), true), false, StandardCharsets.UTF_8);
      HistogramLogWriter header = new HistogramLogWriter(out);
      header.outputLogFormatVersion();
      header.outputLegend();
    }
    Histogram histogram = latencies.histogram();
    histogram.setTag(tag);
    histogram.setStartTimeStamp(nowMs);
    histogram.setEndTimeStamp(nowMs);
    new HistogramLogWriter(out).outputIntervalHistogram(histogram);
    out.flush();
    if (out.checkError()) {
      throw new IOException("cannot write latencies.hlog");
    }
  }

  @Override
  public void close() {
    if (out != null) {
      out.close();
    }
  }
}
