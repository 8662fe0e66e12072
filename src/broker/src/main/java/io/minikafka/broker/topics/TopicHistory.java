package io.minikafka.broker.topics;

import io.minikafka.broker.api.Feed;
import io.minikafka.caller.Caller;
import io.minikafka.partition.PartitionSettings;
import io.minikafka.result.Result;
import io.minikafka.topic.Topic;
import io.minikafka.topic.TopicEntry;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** The topics in the bucket's recovery points. Any thread; no method blocks. */
public interface TopicHistory {
  /**
   * A topic in one recovery point.
   *
   * @param offsets how many a restore would return
   */
  record Point(
      String name,
      UUID id,
      long timeMs,
      int partitions,
      long offsets,
      boolean deleted,
      int problems,
      boolean lacksObjects) {}

  /**
   * @param atMs empty for the last point of the deleted topic
   * @param target the name of the restored topic
   * @param replace whether a topic with that name and with records gets another name
   * @param expectedDigest that of a validation; empty accepts any plan
   */
  record Request(
      String name,
      OptionalLong atMs,
      String target,
      boolean replace,
      boolean acceptLoss,
      boolean validateOnly,
      String expectedDigest) {
    public Request(
        String name,
        OptionalLong atMs,
        String target,
        boolean replace,
        boolean acceptLoss,
        boolean validateOnly) {
      this(name, atMs, target, replace, acceptLoss, validateOnly, "");
    }
  }

  /**
   * @param outcome present in the last one
   */
  record Progress(long doneBytes, long totalBytes, Optional<Outcome> outcome) {}

  /**
   * What a restore did. A validation knows no groups, transactions and changed settings.
   *
   * @param replacedAs the new name of the topic that was replaced; otherwise empty
   * @param digest identifies the plan of a validation; otherwise empty
   */
  record Outcome(
      TopicEntry topic,
      Point point,
      int groups,
      List<String> abortedTransactions,
      List<SuspendedSetting> suspended,
      String replacedAs,
      List<String> losses,
      List<String> notes,
      String digest) {}

  /**
   * A setting that was overridden because it would have deleted restored records.
   *
   * @param previous the topic's own value; empty if it followed the default
   */
  record SuspendedSetting(String key, String value, String previous) {}

  /**
   * The points of a name or, if it is empty, the last point of each deleted topic. Newest first.
   */
  CompletableFuture<Result<List<Point>>> points(String name);

  /** The partition count of a recently deleted topic that had records. */
  OptionalInt earlierPartitions(String name);

  /** Closing the feed cancels the restore, unless it is already being committed. */
  Result<Feed<Progress>> restore(Caller caller, Request request);

  /**
   * Runs a deletion after trying to store the topic's final state in a recovery point.
   *
   * @param warnings told, here and below, if the change cannot be undone in full
   */
  <T> CompletableFuture<T> aroundDeletion(
      Topic topic, Consumer<String> warnings, Supplier<CompletableFuture<T>> deletion);

  /** Tries to store a recovery point if the new settings keep fewer records. Never fails. */
  CompletableFuture<Void> beforeSettings(
      List<Topic> topics, Function<Topic, PartitionSettings> changed, Consumer<String> warnings);

  /**
   * Tries to store a recovery point, unless the topic's records are deleted routinely. Never fails.
   */
  CompletableFuture<Void> beforeRecordDeletion(Topic topic, Consumer<String> warnings);

  /**
   * Tries to store a recovery point, because a stalled bucket may not have reported an error yet.
   * Never fails.
   *
   * @return what a restore could not return after a deletion now, and why; empty if nothing
   */
  CompletableFuture<String> checkUndo();
}
