package io.minikafka.broker.data;

import io.minikafka.Pressure;
import io.minikafka.broker.api.Reply;
import io.minikafka.broker.data.Locator.Target;
import io.minikafka.partition.AppendResult;
import io.minikafka.partition.AppendResult.Appended;
import io.minikafka.partition.Durability;
import io.minikafka.partition.Partition;
import io.minikafka.protocol.ErrorCode;
import io.minikafka.record.BatchCheck;
import io.minikafka.record.CheckedBatch;
import io.minikafka.topic.Refusal;
import io.minikafka.topic.Result;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Validates and appends a produced batch, for every protocol. Never blocks. */
public final class Appender {
  private Appender() {}

  /**
   * Queues a batch on the connection's thread; {@link Session#endOfBurst} writes it.
   *
   * @param epoch the log epoch that the client expects; 0 skips the check
   * @param bytes the size to compare with max.message.bytes
   * @param check parses the batch; called only once the cheap checks have passed
   */
  public static void append(
      Session session,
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
              done.accept(Reply.failure(ErrorCode.CORRUPT_MESSAGE, reason));

          case CheckedBatch batch -> {
            session.burst().offer(partition, batch, durability, r -> done.accept(reply(r)));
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
          ErrorCode.FORBIDDEN,
          "Cannot write to internal topic '%s'".formatted(target.topic().name()));
    }
    int maxBytes = partition.settings().maxMessageBytes();
    if (bytes > maxBytes) {
      return Result.refused(
          ErrorCode.MESSAGE_TOO_LARGE,
          "batch of %d bytes; max.message.bytes is %d".formatted(bytes, maxBytes));
    }
    if (epoch != 0 && epoch != partition.snapshot().epoch()) {
      return Result.refused(
          ErrorCode.NOT_LEADER,
          "The log epoch of %s is %d, but the request has %d"
              .formatted(
                  partition.id(), partition.snapshot().epoch(), Integer.toUnsignedLong(epoch)));
    }
    return Result.done(partition);
  }

  private static Reply<Appended> reply(AppendResult result) {
    return switch (result) {
      case Appended done -> Reply.answer(done);
      case AppendResult.Refused refused -> Reply.failure(code(refused.reason()), refused.message());
    };
  }

  public static ErrorCode code(AppendResult.Reason reason) {
    return switch (reason) {
      case TOO_LARGE -> ErrorCode.MESSAGE_TOO_LARGE;
      case KEYLESS -> ErrorCode.INVALID_REQUEST;
      case OUT_OF_ORDER_SEQUENCE -> ErrorCode.OUT_OF_ORDER_SEQUENCE;
      case FENCED_PRODUCER -> ErrorCode.FENCED_PRODUCER;
      case INVALID_TRANSACTION -> ErrorCode.UNKNOWN_PRODUCER;
      case DISK_FULL -> ErrorCode.DISK_FULL;
      case STORAGE_FAILED -> ErrorCode.STORAGE_FAILED;
      case DELETED -> ErrorCode.UNKNOWN_TOPIC;
      case SHUTTING_DOWN -> ErrorCode.SHUTTING_DOWN;
    };
  }
}
