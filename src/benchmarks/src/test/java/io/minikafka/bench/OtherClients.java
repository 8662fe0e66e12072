package io.minikafka.bench;

import static java.util.concurrent.TimeUnit.SECONDS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runs the programs in {@code src/benchmarks/clients}. Each result is sorted latencies in ms. */
record OtherClients(String bootstrap, int seconds, Path out) {
  private static final int GRACE_S = 90;

  double[] librdkafka(String python, String topic, int partitions, boolean idempotent)
      throws IOException, InterruptedException {
    return run(
        python, "librdkafka_latency.py", topic, "" + seconds, "" + partitions, "" + idempotent);
  }

  double[] kafkaJs(String topic, int partitions) throws IOException, InterruptedException {
    return run("node", "kafkajs-latency.js", topic, "" + seconds, "" + partitions);
  }

  private double[] run(String interpreter, String script, String... arguments)
      throws IOException, InterruptedException {
    List<String> words =
        new ArrayList<>(List.of(interpreter, "src/benchmarks/clients/" + script, bootstrap));
    words.addAll(List.of(arguments));
    Path latencies = out.resolve(script + ".txt");
    Process process =
        new ProcessBuilder(words)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .redirectOutput(latencies.toFile())
            .start();
    try {
      if (!process.waitFor(seconds + GRACE_S, SECONDS) || process.exitValue() != 0) {
        throw new IOException(String.join(" ", words) + " failed");
      }
    } finally {
      process.destroyForcibly();
    }
    return Files.readAllLines(latencies).stream()
        .mapToDouble(Double::parseDouble)
        .sorted()
        .toArray();
  }
}
