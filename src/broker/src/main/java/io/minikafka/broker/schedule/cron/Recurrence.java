package io.minikafka.broker.schedule.cron;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.broker.records.scan.RawRecord;
import io.minikafka.broker.records.scan.RawRecord.Headers;
import io.minikafka.result.Echo;
import io.minikafka.result.Refusal;
import io.minikafka.result.Result;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A valid cron expression in a time zone. A job stores them as text, in the headers {@code
 * minikafka.cron} and {@code minikafka.cron.zone}. If a header is repeated, the last one counts.
 */
public final class Recurrence {
  private static final ByteBuffer CRON = UTF_8.encode("minikafka.cron");
  private static final ByteBuffer ZONE = UTF_8.encode("minikafka.cron.zone");
  private static final int MAX_CHARS = 256;

  private final String expression;
  private final Cron cron;
  private final ZoneId zone;

  private Recurrence(String expression, Cron cron, ZoneId zone) {
    this.expression = expression;
    this.cron = cron;
    this.zone = zone;
  }

  /**
   * A refusal names the field {@code cron} or {@code zone}.
   *
   * @param zone empty for UTC
   */
  public static Result<Recurrence> parse(String expression, Optional<String> zone) {
    if (expression.length() > MAX_CHARS) {
      return invalid("cron", expression, "it has over %d characters".formatted(MAX_CHARS));
    }
    try {
      return Result.done(
          new Recurrence(
              expression.strip(), Cron.parse(expression), ZoneId.of(zone.orElse("UTC"))));
    } catch (IllegalArgumentException e) {
      return invalid("cron", expression, String.valueOf(e.getMessage()));
    } catch (DateTimeException _) {
      return invalid("zone", zone.orElseThrow(), "use a name such as Europe/Berlin or UTC");
    }
  }

  private static Result<Recurrence> invalid(String field, String text, String problem) {
    return Result.refused(
        Refusal.invalid(field, "%s '%s' is invalid: %s".formatted(field, Echo.of(text), problem)));
  }

  /** Empty for a job that runs once, which includes one whose headers are invalid. */
  public static Optional<Recurrence> of(RawRecord job) {
    return read(job) instanceof Result.Done<Recurrence>(Recurrence found)
        ? Optional.of(found)
        : Optional.empty();
  }

  /** Whether the job has the cron header, valid or not. */
  public static boolean isIn(RawRecord job) {
    return read(job) != null;
  }

  /** Why a job that has the cron header would run only once. */
  public static Optional<Refusal> check(RawRecord job) {
    return read(job) instanceof Result.Refused<Recurrence>(Refusal why)
        ? Optional.of(Refusal.invalid("headers", why.message()))
        : Optional.empty();
  }

  /** Null without the cron header. */
  private static @Nullable Result<Recurrence> read(RawRecord job) {
    var found =
        new RawRecord.HeaderVisitor() {
          @Nullable ByteBuffer expression;
          @Nullable ByteBuffer zone;

          @Override
          public void visit(ByteBuffer name, @Nullable ByteBuffer value) {
            if (name.equals(CRON)) {
              expression = value;
            } else if (name.equals(ZONE)) {
              zone = value;
            }
          }
        };
    job.headers().forEach(found);
    return found.expression == null
        ? null
        : parse(text(found.expression), Optional.ofNullable(found.zone).map(Recurrence::text));
  }

  /** A header can be larger than the free heap, so only enough is decoded to refuse it. */
  private static String text(ByteBuffer value) {
    int length = Math.min(value.remaining(), 4 * MAX_CHARS);
    return UTF_8.decode(value.slice(value.position(), length)).toString();
  }

  /** Leaves out the headers that make a job recur. */
  public static Headers removeFrom(Headers headers) {
    return visitor ->
        headers.forEach((name, value) -> {
          if (!name.equals(CRON) && !name.equals(ZONE)) {
            visitor.visit(name, value);
          }
        });
  }

  /** Replaces any other recurrence in the headers. */
  public Headers addTo(Headers headers) {
    return visitor -> {
      removeFrom(headers).forEach(visitor);
      visitor.visit(CRON, UTF_8.encode(expression));
      visitor.visit(ZONE, UTF_8.encode(zone()));
    };
  }

  /** The first occurrence after a time. */
  public long afterMs(long timeMs) {
    return cron.after(Instant.ofEpochMilli(timeMs), zone).toEpochMilli();
  }

  public String expression() {
    return expression;
  }

  public String zone() {
    return zone.getId();
  }
}
