package io.minikafka.log.remote;

import static io.minikafka.codec.Field.field;

import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.Messages;
import java.util.UUID;

/** The records of a part, or the footer after them: the unit that is downloaded and cached. */
public record ObjectRange(UUID part, int position, int bytes, int crc) {
  static final Codec<ObjectRange> CODEC =
      Messages.of(
          ObjectRange::new,
          field("part", Codecs.ID, ObjectRange::part),
          field("position", Codecs.U32, ObjectRange::position),
          field("bytes", Codecs.U32, ObjectRange::bytes),
          field("crc32c", Codecs.U32, ObjectRange::crc));
}
