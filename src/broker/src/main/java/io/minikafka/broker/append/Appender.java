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
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Validates and appends one connection's batches, for every protocol. Never blocks.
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

  /**
   * Queues a batch on the connection's thread; {@link #endOfBurst} writes it.
   *
   * @param epoch the log epoch that the client expects; 0 skips the check
   * @param bytes the size to compare with max.message.bytes
   * @param check parses the batch; called only once the cheap checks have passed
   */
  public void append(
      Result<Target> located,
      int epoch,
      long bytes,
      Supplier<BatchCheck> check,
      Durability durability,
      Consumer<Reply<Appended>> done) {
    switch (located.flatMap(target -> writable(target, epoch, bytes))) {
      case Result.Refused<Partition>(Refusal refusal) -> done.accept(Reply.failure(refusal));
      case Result.Done<Partition>(Partition partition) -> {
        switch (check.get()) {
          case BatchCheck.Refused(String reason) ->
              done.accept(Reply.failure(BrokerError.CORRUPT_MESSAGE, reason));

          case CheckedBatch batch -> {
            boolean drained = burst.offer(partition, batch, durability, r -> done.accept(reply(r)));
            if (drained && session.data().writes().isPresent()) {
              QueuedAppends.pauseUntilWritten(partition, session.peer());
            }
            Pressure pressure = partition.pressure();
            if (pressure.exceeded()) {
              session.peer().slowDown(pressure);
            }
          }
        }
      }
    }
  }

  private static Result<Partition> writable(Target target, int epoch, long bytes) {
    Partition partition = target.partition();
    if (target.topic().isInternal()) {
      return Result.refused(
          BrokerError.FORBIDDEN,
          "Cannot write to internal topic '%s'".formatted(target.topic().name()));
    }
    int maxBytes = partition.settings().maxMessageBytes();
    if (bytes > maxBytes) {
      return Result.refused(
          BrokerError.MESSAGE_TOO_LARGE,
          "batch of %d bytes; max.message.bytes is %d".formatted(bytes, maxBytes));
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

  public static Reply<Appended> reply(AppendResult result) {
    return switch (result) {
      case Appended done -> Reply.answer(done);
      case AppendResult.Refused(var why) -> Reply.failure(why);
    };
  }
}
