package io.minikafka.broker.append;

import io.minikafka.Pressure;
import io.minikafka.broker.api.Reply;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.broker.data.Session;
import io.minikafka.partition.AppendResult;
import io.minikafka.partition.AppendResult.Appended;
import io.minikafka.partition.Durability;
import io.minikafka.partition.Partition;
import io.minikafka.record.BatchCheck;
import io.minikafka.record.CheckedBatch;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import io.minikafka.topic.Topic;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Checks and appends one connection's batches, for Kafka's and the native protocol. Never blocks.
 *
 * <p>After handling requests, the connection's thread must call {@link #endOfBurst} before it does
 * anything else. A partition has one writer at a time, so until that call, other connections'
 * batches for the burst's partitions wait.
 */
public final class Appender {
  private final Session session;
  private final Burst burst = new Burst();

  public Appender(Session session) {
    this.session = session;
  }

  /**
   * Writes the burst's batches. Also call it before handling any request other than a produce,
   * because that request must see the batches.
   */
  public void endOfBurst() {
    burst.drain();
  }

  /** Refuses a topic that only the broker may write. */
  public static Optional<Refusal> checkTopic(Topic topic) {
    return topic.isInternal()
        ? Optional.of(
            Refusal.of(
                BrokerError.FORBIDDEN,
                "Cannot write to internal topic '%s'".formatted(topic.name())))
        : Optional.empty();
  }

  /** Refuses a batch by its size, before the work of validating it. */
  public static Optional<Refusal> checkSize(Partition partition, long bytes) {
    int maxBytes = partition.settings().maxMessageBytes();
    return bytes > maxBytes
        ? Optional.of(
            Refusal.of(
                BrokerError.MESSAGE_TOO_LARGE,
                "batch of %d bytes; max.message.bytes is %d".formatted(bytes, maxBytes)))
        : Optional.empty();
  }

  /**
   * Queues a batch that has passed the checks. Call it on the connection's thread; {@link
   * #endOfBurst} writes it.
   */
  public void append(
      Partition partition, CheckedBatch batch, Durability wanted, Consumer<AppendResult> done) {
    if (burst.offer(partition, batch, wanted, done) && session.data().writes().isPresent()) {
      QueuedAppends.pauseUntilWritten(partition, session.peer());
    }
    Pressure pressure = partition.pressure();
    if (pressure.exceeded()) {
      session.peer().slowDown(pressure);
    }
  }

  /**
   * Checks, parses and queues a native batch.
   *
   * @param epoch the log epoch that the client expects; 0 skips the check
   * @param bytes the size to compare with max.message.bytes
   * @param parse called only once the cheap checks have passed
   */
  public void append(
      Result<Target> located,
      int epoch,
      long bytes,
      Supplier<BatchCheck> parse,
      Durability wanted,
      Consumer<Reply<Appended>> done) {
    switch (located.flatMap(target -> writable(target, epoch, bytes))) {
      case Result.Refused<Partition>(Refusal refusal) -> done.accept(Reply.failure(refusal));
      case Result.Done<Partition>(Partition partition) -> {
        switch (parse.get()) {
          case BatchCheck.Refused(String reason) ->
              done.accept(Reply.failure(BrokerError.CORRUPT_MESSAGE, reason));
          case CheckedBatch batch -> append(partition, batch, wanted, r -> done.accept(reply(r)));
        }
      }
    }
  }

  private static Result<Partition> writable(Target target, int epoch, long bytes) {
    Partition partition = target.partition();
    Optional<Refusal> refusal = checkTopic(target.topic()).or(() -> checkSize(partition, bytes));
    if (refusal.isPresent()) {
      return Result.refused(refusal.get());
    }
    if (epoch != 0 && epoch != partition.snapshot().epoch()) {
      return Result.refused(
          BrokerError.NOT_LEADER,
          "The log epoch of %s is %d, but the request has %d"
              .formatted(
                  partition.id(), partition.snapshot().epoch(), Integer.toUnsignedLong(epoch)));
    }
    return Result.done(partition);
  }

  private static Reply<Appended> reply(AppendResult result) {
    return switch (result) {
      case Appended done -> Reply.answer(done);
      case AppendResult.Refused(var why) -> Reply.failure(why);
    };
  }
}
