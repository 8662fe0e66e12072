package io.minikafka.group.codec;

import static io.minikafka.codec.Codecs.I64;
import static io.minikafka.codec.Codecs.ID;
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
import io.minikafka.group.record.DeliveredRange.Claim;
import io.minikafka.group.record.DeliveredRange.Failure;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;

/**
 * The delivery state of a share group in one partition. It ends the value that holds it.
 *
 * <pre>
 * list(u64 first, u64 end, u8 count), not empty
 * list(u32 index of a range, u8 failure, i64 releaseTime), left out if empty and last
 * list(u32 index of a range, id token, i64 lockTime), left out if empty; since format 8
 * list(u32 lockDuration), one for each claim, left out if all are 0; since format 9
 * </pre>
 *
 * <p>A range's count is its number of deliveries, or 255 if it is finished. A release time of -1
 * marks a purged range, and a lower one a snooze.
 */
final class DeliveriesCodec {
  /** By stored code. The last needs format 8. */
  private static final List<Failure> FAILURES =
      List.of(Failure.NONE, Failure.REJECTED, Failure.EXHAUSTED, Failure.DELETED, Failure.EXPIRED);

  private record Wait(int index, int failure, long releasedAtMs) {}

  private record Claimed(int index, UUID token, long sinceMs) {}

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
  private static final Codec<List<Claimed>> CLAIMS =
      list(
          Messages.of(
              Claimed::new,
              field("index", U32, Claimed::index),
              field("token", ID, Claimed::token),
              field("lockTime", I64, Claimed::sinceMs)));

  private static final Codec<List<Integer>> DURATIONS = list(U32);

  private DeliveriesCodec() {}

  static void write(List<DeliveredRange> ranges, Sink out) {
    RANGES.write(ranges, out);
    List<Wait> waits = new ArrayList<>();
    List<Claimed> claims = new ArrayList<>();
    List<Integer> durations = new ArrayList<>();
    int index = 0;
    for (DeliveredRange range : ranges) {
      if (range.isDeferred() || range.isPurged()) {
        waits.add(new Wait(index, FAILURES.indexOf(range.failure()), range.releasedAtMs()));
      }
      if (range.claim() instanceof Claim(UUID token, long sinceMs, int durationMs)) {
        claims.add(new Claimed(index, token, sinceMs));
        durations.add(durationMs);
      }
      index++;
    }
    if (!waits.isEmpty() || !claims.isEmpty()) {
      WAITS.write(waits, out);
    }
    if (!claims.isEmpty()) {
      CLAIMS.write(claims, out);
    }
    if (durations.stream().anyMatch(durationMs -> durationMs > 0)) {
      DURATIONS.write(durations, out);
    }
  }

  /** Returns the commit with the deliveries that fill the rest of the buffer. */
  static CommittedOffset read(CommittedOffset commit, ByteBuffer in) {
    return commit.withDeliveries(read(check(commit, commit.isPosition(), "offset").offset(), in));
  }

  /** Reads the rest of the buffer, in which no range may begin below {@code start}. */
  static List<DeliveredRange> read(long start, ByteBuffer in) {
    List<DeliveredRange> ranges = new ArrayList<>(RANGES.read(in));
    long lowest = start;
    for (DeliveredRange range : ranges) {
      check(
          range,
          range.first() >= lowest && range.end() > range.first() && range.count() > 0,
          "deliveries");
      lowest = range.end();
    }
    if (in.hasRemaining()) {
      List<Wait> waits = WAITS.read(in);
      for (Wait wait : check(waits, !waits.isEmpty() || in.hasRemaining(), "waits")) {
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
    if (in.hasRemaining()) {
      readClaims(in, ranges);
    }
    return check(ranges, !ranges.isEmpty(), "deliveries");
  }

  private static void readClaims(ByteBuffer in, List<DeliveredRange> ranges) {
    List<Claimed> claims = CLAIMS.read(in);
    List<Integer> durations =
        in.hasRemaining() ? DURATIONS.readAll(in) : Collections.nCopies(claims.size(), 0);
    // No message may show a token.
    check(durations, !claims.isEmpty() && durations.size() == claims.size(), "claims");
    for (int i = 0; i < claims.size(); i++) {
      Claimed one = claims.get(i);
      check(one.index, one.index >= 0 && one.index < ranges.size(), "claims");
      var claim = new Claim(one.token, one.sinceMs, durations.get(i));
      ranges.set(one.index, ranges.get(one.index).withClaim(claim));
    }
  }
}
