package io.minikafka.log.recoverypoint.store;

import static io.minikafka.codec.Field.field;

import io.minikafka.codec.Codec;
import io.minikafka.codec.Codecs;
import io.minikafka.codec.Messages;
import java.io.IOException;
import java.util.UUID;

/**
 * The content of an object under {@code owner/}.
 *
 * <p>A head that starts with {@code MKO1} is from format version 4, and has no history.
 *
 * @param point the ID of a completely stored {@link RecoveryPoint}
 * @param timeMs when the directory last had that state
 * @param released whether the writer is known to write no further head
 * @param deleteDelayMs how long the writer keeps what this head needs once there is a newer one
 * @param history ends with that point
 */
public record Head(
    UUID point, long timeMs, boolean released, long deleteDelayMs, PointHistory history) {
  private static final ObjectFormat WITHOUT_HISTORY = new ObjectFormat("MKO1");
  private static final ObjectFormat WITH_HISTORY = new ObjectFormat("MKO2");

  private static final Codec<Head> CODEC =
      Messages.of(
          (point, timeMs, released, delayMs) ->
              new Head(point, timeMs, released, delayMs, PointHistory.of(point, timeMs)),
          field("point", Codecs.ID, Head::point),
          field("timeMs", Codecs.I64, Head::timeMs),
          field("released", Codecs.BOOL, Head::released),
          field("deleteDelayMs", Codecs.U64, Head::deleteDelayMs));

  byte[] encode() throws IOException {
    return WITH_HISTORY.encode(out -> {
      out.write(CODEC, this);
      out.write(PointHistory.CODEC, history);
    });
  }

  static Head decode(String location, byte[] object) throws IOException {
    if (WITHOUT_HISTORY.matches(object)) {
      return WITHOUT_HISTORY.decode(location, object, CODEC::readAll);
    }
    return WITH_HISTORY.decode(
        location,
        object,
        in -> {
          Head head = CODEC.read(in);
          return new Head(
              head.point,
              head.timeMs,
              head.released,
              head.deleteDelayMs,
              PointHistory.CODEC.readAll(in));
        });
  }
}
