package io.minikafka.group.codec;

import static io.minikafka.codec.Codecs.I64;
import static io.minikafka.codec.Codecs.U32;
import static io.minikafka.codec.Codecs.U64;
import static io.minikafka.codec.Codecs.U8;
import static io.minikafka.codec.Codecs.list;
import static io.minikafka.codec.Field.field;
import static io.minikafka.group.codec.GroupRecordCodec.check;

import io.minikafka.codec.Codec;
import io.minikafka.codec.Messages;
import io.minikafka.codec.Sink;
import io.minikafka.group.record.CommittedOffset;
import io.minikafka.group.record.DeliveredRange;
import io.minikafka.group.record.DeliveredRange.Failure;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The delivery state of a share group in one partition. It ends the value that holds it.
 *
 * <pre>
 * list(u64 first, u64 end, u8 count), not empty
 * list(u32 index of a range, u8 failure, i64 releaseTime), left out if empty
 * </pre>
 *
 * <p>A range's count is its number of deliveries, or 255 if it is finished. Locks are not stored.
 */
final class DeliveriesCodec {
  /** By stored code. */
  private static final List<Failure> FAILURES =
      List.of(Failure.NONE, Failure.REJECTED, Failure.EXHAUSTED, Failure.DELETED);

  private record Wait(int index, int failure, long releasedAtMs) {}

  private static final Codec<List<DeliveredRange>> RANGES =
      list(
          Messages.of(
              DeliveredRange::new,
              field("first", U64, DeliveredRange::first),
              field("end", U64, DeliveredRange::end),
              field("count", U8, DeliveredRange::count)));
  private static final Codec<List<Wait>> WAITS =
      list(
          Messages.of(
              Wait::new,
              field("index", U32, Wait::index),
              field("failure", U8, Wait::failure),
              field("releaseTime", I64, Wait::releasedAtMs)));

  private DeliveriesCodec() {}

  static void write(List<DeliveredRange> ranges, Sink out) {
    RANGES.write(ranges, out);
    List<Wait> waits = new ArrayList<>();
    for (int i = 0; i < ranges.size(); i++) {
      DeliveredRange range = ranges.get(i);
      if (range.isWaiting()) {
        waits.add(new Wait(i, FAILURES.indexOf(range.failure()), range.releasedAtMs()));
      }
    }
    if (!waits.isEmpty()) {
      WAITS.write(waits, out);
    }
  }

  /** Returns the commit with the deliveries that fill the rest of the buffer. */
  static CommittedOffset read(CommittedOffset commit, ByteBuffer in) {
    List<DeliveredRange> ranges = new ArrayList<>(RANGES.read(in));
    long lowest = check(commit, commit.isPosition(), "offset").offset();
    for (DeliveredRange range : ranges) {
      check(
          range,
          range.first() >= lowest && range.end() > range.first() && range.count() > 0,
          "deliveries");
      lowest = range.end();
    }
    if (in.hasRemaining()) {
      List<Wait> waits = WAITS.readAll(in);
      for (Wait wait : check(waits, !waits.isEmpty(), "waits")) {
        check(
            wait,
            wait.index >= 0 && wait.index < ranges.size() && wait.failure < FAILURES.size(),
            "waits");
        DeliveredRange range = ranges.get(wait.index);
        ranges.set(
            wait.index,
            new DeliveredRange(
                range.first(),
                range.end(),
                range.count(),
                FAILURES.get(wait.failure),
                wait.releasedAtMs));
      }
    }
    return commit.withDeliveries(check(ranges, !ranges.isEmpty(), "deliveries"));
  }
}
