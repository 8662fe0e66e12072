package io.minikafka.broker.jobs;

import static io.minikafka.codec.Codecs.I64;
import static io.minikafka.codec.Codecs.ID;
import static io.minikafka.codec.Codecs.STR;
import static io.minikafka.codec.Field.field;

import io.minikafka.PartitionId;
import io.minikafka.codec.BufferSink;
import io.minikafka.codec.Bytes;
import io.minikafka.codec.Codec;
import io.minikafka.codec.MalformedException;
import io.minikafka.codec.Messages;
import io.minikafka.group.codec.GroupRecordCodec;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Base64;
import java.util.Optional;
import java.util.UUID;

/**
 * Names one attempt at one job. It needs no signature, because only the job's lock knows the random
 * token.
 */
public record Receipt(String group, PartitionId partition, long offset, UUID token) {
  private static final Codec<Receipt> CODEC =
      Messages.of(
          Receipt::new,
          field("group", STR, Receipt::group),
          field("partition", GroupRecordCodec.PARTITION, Receipt::partition),
          field("offset", I64, Receipt::offset),
          field("token", ID, Receipt::token));

  /** Returns empty if the text is not the {@link #text} of a receipt. */
  public static Optional<Receipt> parse(String text) {
    try {
      byte[] bytes = Base64.getUrlDecoder().decode(text);
      return Optional.of(CODEC.readAll(ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN)));
    } catch (IllegalArgumentException | MalformedException e) {
      return Optional.empty();
    }
  }

  /** The receipt in URL-safe Base64. */
  public String text() {
    byte[] bytes = Bytes.of(BufferSink.encode(CODEC, this)).toArray();
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }
}
