package io.minikafka.cli.backup;

import io.minikafka.Counted;
import io.minikafka.cli.output.Formats;
import io.minikafka.cli.output.JsonObject;
import io.minikafka.cli.output.StandardOutput;
import io.minikafka.directory.Backup;
import io.minikafka.log.backup.ArchiveReader;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.TimeUnit;

/** Prints the progress, problems and summary of an archive while it is read. */
final class ArchiveReport implements ArchiveReader.Listener, AutoCloseable {
  private final PrintWriter out;
  private final PrintWriter err;
  private final boolean json;
  private final boolean terminal;
  private final TopicCount topics = new TopicCount();
  private Backup.Manifest manifest = new Backup.Manifest(0, 0, 0, 0, 0);
  private long shownNanos = System.nanoTime();
  private long bytes;
  private int problems;

  ArchiveReport(PrintWriter out, PrintWriter err, boolean json) {
    this.out = out;
    this.err = err;
    this.json = json;
    this.terminal = !json && StandardOutput.isTerminal();
  }

  @Override
  public void onManifest(Backup.Manifest manifest) {
    this.manifest = manifest;
    // The wait for a bucket's owner is not part of the download.
    shownNanos = System.nanoTime();
    // A restore can start again with a newer recovery point.
    bytes = 0;
    problems = 0;
  }

  @Override
  public void onFile(String path) {
    topics.onFile(path);
  }

  @Override
  public void onData(ByteBuffer data) {
    topics.onData(data);
    bytes += data.remaining();
    long now = System.nanoTime();
    // Without a terminal, each update is a line in the log of a job.
    if (json || now - shownNanos < TimeUnit.MILLISECONDS.toNanos(terminal ? 200 : 10_000)) {
      return;
    }
    shownNanos = now;
    clearProgress();
    err.print(
        "%s of %s (%d%%)"
            .formatted(
                Formats.size(bytes),
                Formats.size(manifest.bytes()),
                bytes * 100 / Math.max(1, manifest.bytes())));
    if (!terminal) {
      err.println();
    }
    err.flush();
  }

  @Override
  public void onProblem(Backup.Problem problem) {
    problems++;
    print(
        JsonObject.of(problem.topic(), problem.partition()).put("problem", problem.message()),
        "%s-%d: %s".formatted(problem.topic(), problem.partition(), problem.message()));
  }

  @Override
  public void onWarning(String message) {
    clearProgress();
    err.println(json ? new JsonObject().put("warning", message) : message);
  }

  boolean hasProblems() {
    return problems > 0;
  }

  void printSummary(String verb, Path file) {
    printSummary(verb, file.toString());
  }

  void printSummary(String verb, String file) {
    Instant time = Instant.ofEpochMilli(manifest.createdMs());
    print(
        new JsonObject()
            .put("file", file)
            .put("snapshotTime", time.toString())
            .put("formatVersion", manifest.formatVersion())
            .put("topicCount", manifest.topics())
            .put("partitionCount", manifest.partitions())
            .put("sizeBytes", bytes)
            .put("problemCount", problems),
        "%s %s: %s, %s, %s as of %s%s"
            .formatted(
                verb,
                file,
                topics.describe(manifest.topics()),
                Counted.of(manifest.partitions(), "partition"),
                Formats.size(bytes),
                time,
                hasProblems() ? "; " + Counted.of(problems, "problem") : ""));
  }

  private void print(JsonObject object, String text) {
    clearProgress();
    if (json) {
      object.print();
    } else {
      out.println(text);
    }
  }

  private void clearProgress() {
    if (terminal) {
      err.print("\r\u001b[K");
      err.flush();
    }
  }

  @Override
  public void close() {
    clearProgress();
  }
}
