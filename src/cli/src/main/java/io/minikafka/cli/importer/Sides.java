package io.minikafka.cli.importer;

import io.minikafka.cli.importer.Cluster.Extent;
import io.minikafka.cli.importer.Cluster.Topic;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.TopicPartition;

/** The source and target of an import, and the retries after an interruption of either. */
final class Sides implements AutoCloseable {
  private static final int BACKOFF_MS = 250;

  /** Kafka does not flag this one as internal. */
  private static final String TIERED_STORAGE_TOPIC = "__remote_log_metadata";

  final Cluster source;
  final Cluster target;
  final Report report;
  final Scope scope;
  private final long timeoutNanos;
  private boolean connected;
  private int failures;
  private long firstFailureNanos;

  Sides(Endpoint source, Endpoint target, Scope scope, Report report) {
    this.source = new Cluster(source);
    this.target = new Cluster(target);
    this.scope = scope;
    this.report = report;
    this.timeoutNanos = TimeUnit.MILLISECONDS.toNanos(source.timeoutMs());
  }

  /** Reads the metadata of both sides, and returns the source's selected topics. */
  SortedMap<String, Topic> refresh() throws IOException {
    source.refresh();
    target.refresh();
    connected = true;
    SortedMap<String, Topic> topics = new TreeMap<>();
    for (Topic topic : source.topics().values()) {
      Topic copy = target.topics().get(topic.name());
      if (copy != null && copy.id().equals(topic.id())) {
        throw new IOException(
            "the source and the target are the same broker; check their advertised addresses too");
      }
      if (scope.topics().test(topic.name()) && !topic.name().equals(TIERED_STORAGE_TOPIC)) {
        topics.put(topic.name(), topic);
      }
    }
    return topics;
  }

  static List<TopicPartition> partitions(Collection<Topic> topics) {
    return topics.stream().flatMap(topic -> topic.partitions().stream()).toList();
  }

  /** The partitions that the target has of these topics. */
  List<TopicPartition> targetPartitions(Collection<String> topics) {
    return partitions(
        target.topics().values().stream().filter(copy -> topics.contains(copy.name())).toList());
  }

  /** Topics whose offsets cannot be read are reported and left out. */
  Map<TopicPartition, Extent> extents(Cluster side, Collection<TopicPartition> partitions)
      throws IOException {
    return side.extents(
        partitions.stream().filter(one -> !report.isUnavailable(one.topic())).toList(),
        report::attempt);
  }

  /**
   * Repeats a step on new connections until it succeeds, or has failed without progress for the
   * timeout. If single topics or groups fail for that long, it runs once more without them.
   *
   * @param forever whether to ignore the timeout, once both sides have been reached
   * @param onFailure runs before each retry
   */
  void retry(Report.Step step, BooleanSupplier forever, Runnable onFailure) throws IOException {
    while (true) {
      try {
        step.run();
        onProgress();
        report.setRetriesExhausted(false);
        return;
      } catch (RetryException e) {
        close();
        onFailure.run();
        backOff(e, connected && forever.getAsBoolean());
      }
    }
  }

  void onProgress() {
    failures = 0;
  }

  private void backOff(RetryException e, boolean forever) throws IOException {
    if (failures++ == 0) {
      firstFailureNanos = System.nanoTime();
      if (connected) {
        report.say(e.getMessage() + "; retrying");
      }
    }
    boolean timedOut = System.nanoTime() - firstFailureNanos >= timeoutNanos;
    report.setRetriesExhausted(timedOut && e.ofOneItem);
    if (timedOut && !forever && !e.ofOneItem) {
      String message =
          e.getMessage()
              + (connected ? "; run again to continue" : "; check the address, TLS and SASL");
      throw e.unreachable ? new ConnectException(message) : new IOException(message, e);
    }
    pause();
  }

  static void pause() throws InterruptedIOException {
    try {
      Thread.sleep(BACKOFF_MS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }

  @Override
  public void close() {
    source.close();
    target.close();
  }
}
