package io.minikafka.transaction;

import static io.minikafka.codec.Codecs.I16;
import static io.minikafka.codec.Codecs.I64;
import static io.minikafka.codec.Codecs.ID;
import static io.minikafka.codec.Codecs.STR;
import static io.minikafka.codec.Codecs.U32;
import static io.minikafka.codec.Codecs.U8;
import static io.minikafka.codec.Codecs.list;
import static io.minikafka.codec.Field.field;

import io.minikafka.PartitionId;
import io.minikafka.codec.Codec;
import io.minikafka.codec.MalformedException;
import io.minikafka.codec.Messages;
import java.util.stream.Stream;

/**
 * Encodes the value of a transaction record in the offsets log. The batch that holds a
 * PREPARE_COMMIT record also holds the commit records of the transaction's pending offsets. The
 * previous producer id and epoch identify a retry of the request that raised the epoch, and are -1
 * if there are none.
 */
public final class TransactionCodec {
  private static final Codec<ProducerEpoch> PRODUCER =
      Messages.of(
          ProducerEpoch::new,
          field("id", I64, ProducerEpoch::id),
          field("epoch", I16, ProducerEpoch::epoch));
  private static final Codec<TransactionState> STATE =
      Messages.of(TransactionCodec::state, field("code", U8, state -> state.code));
  private static final Codec<PartitionId> PARTITION =
      Messages.of(
          PartitionId::new,
          field("topic", ID, PartitionId::topicId),
          field("partition", U32, PartitionId::partition));
  private static final Codec<PartitionOffset> OFFSET =
      Messages.of(
          PartitionOffset::new,
          field("partition", PARTITION, PartitionOffset::partition),
          field("offset", I64, PartitionOffset::offset),
          field("leaderEpoch", U32, PartitionOffset::leaderEpoch),
          field("metadata", STR, PartitionOffset::metadata));
  private static final Codec<PendingOffsets> GROUP =
      Messages.of(
          PendingOffsets::new,
          field("group", STR, PendingOffsets::group),
          field("offsets", list(OFFSET), PendingOffsets::offsets));

  public static final Codec<Transaction> VALUE =
      Messages.of(
          Transaction::new,
          field("id", STR, Transaction::id),
          field("producer", PRODUCER, Transaction::producer),
          field("previous", PRODUCER, Transaction::previous),
          field("state", STATE, Transaction::state),
          field("timeoutMs", U32, Transaction::timeoutMs),
          field("startTime", I64, Transaction::startedMs),
          field("updateTime", I64, Transaction::updatedMs),
          field("partitions", list(PARTITION), Transaction::partitions),
          field("groups", list(GROUP), Transaction::groups));

  private TransactionCodec() {}

  private static TransactionState state(int code) {
    return Stream.of(TransactionState.values())
        .filter(state -> state.code == code)
        .findAny()
        .orElseThrow(() -> new MalformedException("transaction state " + code));
  }
}
