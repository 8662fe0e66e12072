package io.minikafka.broker.deadletter;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.broker.records.scan.RawRecord;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * Tells a letter's record from others that have had the same topic name, partition and offset. It
 * has no hash of the content, which a letter without a copy must not reveal.
 *
 * @param topic the ID under which the topic was first created, which its restored copies share
 * @param timestamp the record's; empty if the record was already gone
 */
public record RecordId(UUID topic, OptionalLong timestamp) {
  private static final ByteBuffer HEADER = UTF_8.encode(Origin.PREFIX + "record.id");

  /** Empty for a letter of Kafka or of release 0.5.0. */
  static Optional<RecordId> of(RawRecord letter) {
    String[] parts = Origin.header(letter, HEADER).split("@", 2);
    try {
      return Optional.of(
          new RecordId(
              UUID.fromString(parts[0]),
              parts.length == 1
                  ? OptionalLong.empty()
                  : OptionalLong.of(Long.parseLong(parts[1]))));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  RawRecord addTo(RawRecord letter) {
    return Origin.withHeader(
        letter, HEADER, topic + (timestamp.isPresent() ? "@" + timestamp.getAsLong() : ""));
  }
}
