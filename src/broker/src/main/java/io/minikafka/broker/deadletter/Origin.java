package io.minikafka.broker.deadletter;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.group.record.DeliveredRange.Failure;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What the headers of a dead letter say about its record. Their names and texts are Kafka's. */
public record Origin(
    String group, String topic, int partition, long offset, int deliveries, String message) {
  static final String PREFIX = "__dlq.errors.";
  private static final ByteBuffer PREFIX_BYTES = UTF_8.encode(PREFIX);
  private static final List<ByteBuffer> NAMES =
      Stream.of("topic", "partition", "offset", "group", "delivery.count", "message")
          .map(name -> UTF_8.encode(PREFIX + name))
          .toList();

  /** Not in Kafka: why a letter lacks the copy that its group asks for. */
  private static final ByteBuffer COPY_OMITTED = UTF_8.encode(PREFIX + "copy.omitted");

  /** Anyone who may write to the topic can set these headers, and a page holds many. */
  private static final int MAX_TEXT_BYTES = 256;

  static String messageOf(Failure failure) {
    return switch (failure) {
      case REJECTED -> "Offset rejected by client.";
      case EXHAUSTED -> "Offset delivery count exceeded the threshold.";
      case EXPIRED -> "Offset delivery count exceeded the threshold. Its last lock expired.";
      case DELETED -> "Offset deleted before its next delivery.";
      case NONE -> throw new IllegalArgumentException("the record has not failed");
    };
  }

  /** NONE for a message that this broker does not write. */
  Failure failure() {
    return Stream.of(Failure.values())
        .filter(one -> one != Failure.NONE && messageOf(one).equals(message))
        .findAny()
        .orElse(Failure.NONE);
  }

  /** Empty unless the record is a dead letter of this group. */
  static Optional<Origin> parse(String group, RawRecord letter) {
    List<ByteBuffer> values =
        new ArrayList<>(Collections.nCopies(NAMES.size(), ByteBuffer.allocate(0)));
    letter
        .headers()
        .forEach((name, value) -> {
          int index = NAMES.indexOf(name);
          if (index >= 0 && value != null) {
            values.set(index, value);
          }
        });
    if (!values.get(3).equals(UTF_8.encode(group))) {
      return Optional.empty();
    }
    List<String> texts = values.stream().map(Origin::preview).toList();
    try {
      // Kafka leaves the count out if it is unknown.
      int deliveries = texts.get(4).isEmpty() ? 0 : Integer.parseInt(texts.get(4));
      return Optional.of(
          new Origin(
              group,
              texts.get(0),
              Integer.parseInt(texts.get(1)),
              Long.parseLong(texts.get(2)),
              deliveries,
              texts.get(5)));
    } catch (NumberFormatException _) {
      return Optional.empty();
    }
  }

  /** Whether this record comes directly after the other, in the same partition. */
  boolean follows(Origin other) {
    return offset == other.offset + 1 && partition == other.partition && topic.equals(other.topic);
  }

  /** The start of the last header of this name; empty if there is none. */
  static String header(RawRecord record, ByteBuffer wanted) {
    String[] found = {""};
    record
        .headers()
        .forEach((name, value) -> {
          if (name.equals(wanted)) {
            found[0] = preview(value);
          }
        });
    return found[0];
  }

  static RawRecord withHeader(RawRecord record, ByteBuffer name, String value) {
    return new RawRecord(
        record.timestamp(),
        record.key(),
        record.value(),
        visitor -> {
          record.headers().forEach(visitor);
          visitor.visit(name, UTF_8.encode(value));
        });
  }

  /** The start of a field as UTF-8. */
  static String preview(@Nullable ByteBuffer field) {
    if (field == null) {
      return "";
    }
    int shown = Math.min(field.remaining(), MAX_TEXT_BYTES);
    return UTF_8.decode(field.slice(field.position(), shown))
        + (shown < field.remaining() ? "…" : "");
  }

  /**
   * @param omitted why the record is not copied; empty if the group wants no copies
   */
  RawRecord letter(long nowMs, String omitted) {
    var letter = new RawRecord(nowMs, null, null, this::visitHeaders);
    return omitted.isEmpty() ? letter : withHeader(letter, COPY_OMITTED, omitted);
  }

  /** Unlike Kafka, it keeps the record's headers, without which many jobs cannot run again. */
  RawRecord letter(long nowMs, RawRecord original) {
    RawRecord.Headers own = stripped(nowMs, original).headers();
    return new RawRecord(
        nowMs,
        original.key(),
        original.value(),
        visitor -> {
          own.forEach(visitor);
          visitHeaders(visitor);
        });
  }

  /** The record without the headers of a dead letter. */
  static RawRecord stripped(long nowMs, RawRecord record) {
    return new RawRecord(
        nowMs,
        record.key(),
        record.value(),
        visitor ->
            record
                .headers()
                .forEach((name, value) -> {
                  if (name.mismatch(PREFIX_BYTES) != PREFIX.length()) {
                    visitor.visit(name, value);
                  }
                }));
  }

  private void visitHeaders(RawRecord.HeaderVisitor visitor) {
    List<Object> values = List.of(topic, partition, offset, group, deliveries, message);
    for (int i = 0; i < NAMES.size(); i++) {
      visitor.visit(NAMES.get(i), UTF_8.encode(values.get(i).toString()));
    }
  }
}
