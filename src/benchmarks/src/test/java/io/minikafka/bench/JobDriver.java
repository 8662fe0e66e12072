package io.minikafka.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * A client process of {@code src/benchmarks/jobs}. It lives through all rounds, so that it stays
 * warm. It reads a step from each line, and answers with a line of figures.
 *
 * <pre>
 * open QUEUE JOB_BYTES
 * send JOBS IN_FLIGHT                  seconds
 * bulk JOBS                            seconds; 1,000 jobs at a time
 * drain JOBS AT_ONCE MAX_HANDLER_MS    seconds until each job has run once
 * latency JOBS AT_ONCE                 p50 and p99 in ms from a send to its handler, at 200 jobs/s
 * close
 * </pre>
 */
@NullMarked
final class JobDriver implements AutoCloseable {
  private final Process process;
  private final Writer steps;
  private final BufferedReader figures;

  JobDriver(List<String> command, Map<String, String> environment) throws IOException {
    var builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
    builder.environment().putAll(environment);
    process = builder.start();
    steps = process.outputWriter(UTF_8);
    figures = process.inputReader(UTF_8);
  }

  double[] run(String step) throws IOException {
    steps.write(step + "\n");
    steps.flush();
    String line = figures.readLine();
    if (line == null) {
      throw new IOException("the client has ended in the step " + step);
    }
    return Arrays.stream(line.split(" ", -1))
        .filter(word -> !word.isEmpty())
        .mapToDouble(Double::parseDouble)
        .toArray();
  }

  double cpuNanos() {
    return ProcessUsage.of(process.pid()).cpuNanos().orElseThrow();
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
