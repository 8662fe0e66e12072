package io.minikafka.log.recoverypoint;

import static io.minikafka.codec.Field.field;

import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.Messages;
import java.util.UUID;

/**
 * The content of an object under {@code owner/}.
 *
 * @param point the ID of a completely stored {@link RecoveryPoint}
 * @param timeMs when the directory last had that state
 * @param released whether the writer is known to write no further head
 * @param deleteDelayMs how long the writer keeps what this point needs once there is a newer one
 */
record Head(UUID point, long timeMs, boolean released, long deleteDelayMs) {
  static final ObjectFormat FORMAT = new ObjectFormat("MKO1");
  static final Codec<Head> CODEC =
      Messages.of(
          Head::new,
          field("point", Codecs.ID, Head::point),
          field("timeMs", Codecs.I64, Head::timeMs),
          field("released", Codecs.BOOL, Head::released),
          field("deleteDelayMs", Codecs.U64, Head::deleteDelayMs));
}
