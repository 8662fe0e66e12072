package io.minikafka.broker.jobid;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.minikafka.TopicIds;
import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.broker.records.scan.RecordFields;
import io.minikafka.broker.schedule.send.NewJob;
import io.minikafka.record.Header;
import io.minikafka.topic.Topic;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The two headers of a job that was sent with an ID: {@code minikafka.id} and {@code
 * minikafka.id.check}.
 *
 * <p>Headers travel. Dead letters, resends, imports and workers copy them to other records, and
 * such a copy must not make a later send look like a duplicate. The check is therefore the time of
 * the send, combined with the topic's ID. A copy in the same topic keeps the age of the original,
 * and one in another topic gets a time that is nowhere near the present. The check is not a secret,
 * because a producer that could forge it may also send that ID.
 */
public final class IdHeaders {
  private static final String ID = "minikafka.id";
  private static final String CHECK = "minikafka.id.check";
  private static final int CHECK_DIGITS = 16;
  private static final ByteBuffer ID_NAME = ascii(ID);
  private static final ByteBuffer CHECK_NAME = ascii(CHECK);

  private final ByteBuffer check;

  /** The send that a record goes back to. */
  record Sent(ByteBuffer id, long ageMs) {}

  /** For the jobs that this topic gets at this time. */
  IdHeaders(Topic topic, long nowMs) {
    this.check = ascii(HexFormat.of().toHexDigits(bits(topic) ^ nowMs));
  }

  /** A restored topic has a new ID, but keeps the IDs of its jobs. */
  private static long bits(Topic topic) {
    UUID id = TopicIds.original(topic.id());
    return id.getMostSignificantBits() ^ id.getLeastSignificantBits();
  }

  /** Whether only the broker may set this header. */
  public static boolean isReserved(Header header) {
    return header.key().equals(ID) || header.key().equals(CHECK);
  }

  public RawRecord addTo(RawRecord job, ByteBuffer id) {
    return new RawRecord(
        job.timestamp(),
        job.key(),
        job.value(),
        visitor -> {
          job.headers().forEach(visitor);
          visitor.visit(ID_NAME, id);
          visitor.visit(CHECK_NAME, check);
        });
  }

  /** Null unless the record was sent to this topic with an ID, within the last hour. */
  static @Nullable Sent read(Topic topic, RecordFields record, long nowMs) {
    // Only Kafka's records can be in a transaction, and a send never writes one.
    if (record.isKafka() || record.headerCount < 2) {
      return null;
    }
    var found =
        new RawRecord.HeaderVisitor() {
          @Nullable ByteBuffer id;
          @Nullable ByteBuffer check;

          @Override
          public void visit(ByteBuffer name, @Nullable ByteBuffer value) {
            if (name.equals(ID_NAME)) {
              id = value;
            } else if (name.equals(CHECK_NAME)) {
              check = value;
            }
          }
        };
    RawRecord.of(record, record.timestamp).headers().forEach(found);
    if (found.id == null
        || found.id.remaining() > NewJob.MAX_ID_BYTES
        || found.check == null
        || found.check.remaining() != CHECK_DIGITS) {
      return null;
    }
    CharSequence digits = US_ASCII.decode(found.check);
    if (!digits.chars().allMatch(HexFormat::isHexDigit)) {
      return null;
    }
    long sentMs = HexFormat.fromHexDigitsToLong(digits) ^ bits(topic);
    // A time ahead of the clock counts too, because the clock may have been set back.
    return sentMs > nowMs - JobIds.WINDOW_MS && sentMs < nowMs + JobIds.WINDOW_MS
        ? new Sent(found.id, Math.max(0, nowMs - sentMs))
        : null;
  }

  private static ByteBuffer ascii(String text) {
    return ByteBuffer.wrap(text.getBytes(US_ASCII));
  }
}
