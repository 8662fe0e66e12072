package io.minikafka.cli.output;

import com.google.protobuf.Duration;
import com.google.protobuf.Timestamp;
import io.minikafka.Counted;
import io.minikafka.admin.v1.DamagedRange;
import io.minikafka.admin.v1.Durability;
import io.minikafka.admin.v1.GroupKind;
import io.minikafka.admin.v1.GroupState;
import io.minikafka.admin.v1.MemberState;
import io.minikafka.admin.v1.RecordField;
import io.minikafka.text.Amounts;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;

/** Formats the values of the admin API for text and JSON output. Stateless. */
public final class Formats {

  private Formats() {}

  public static String state(GroupState state) {
    return switch (state) {
      case GROUP_STATE_EMPTY -> "empty";
      case GROUP_STATE_STABLE -> "stable";
      case GROUP_STATE_REBALANCING -> "rebalancing";
      case GROUP_STATE_UNSPECIFIED, UNRECOGNIZED -> "unknown";
    };
  }

  public static String kind(GroupKind kind) {
    return switch (kind) {
      case GROUP_KIND_NATIVE, GROUP_KIND_UNSPECIFIED -> "native";
      case GROUP_KIND_CLASSIC -> "classic";
      case GROUP_KIND_CONSUMER -> "consumer";
      case GROUP_KIND_SHARE -> "share";
      case UNRECOGNIZED -> "unknown";
    };
  }

  public static String state(MemberState state) {
    return switch (state) {
      case MEMBER_STATE_LIVE -> "live";
      case MEMBER_STATE_AWAY -> "away";
      case MEMBER_STATE_GONE -> "gone";
      case MEMBER_STATE_UNSPECIFIED, UNRECOGNIZED -> "unknown";
    };
  }

  /** As a number, without what follows the last millisecond. */
  public static BigDecimal seconds(Duration duration) {
    long ms = duration.getSeconds() * 1000 + duration.getNanos() / 1_000_000;
    return BigDecimal.valueOf(ms, 3);
  }

  /** "1h 5m", "3.250s": the two largest units. */
  public static String duration(Duration duration) {
    return duration.getSeconds() < 60
        ? seconds(duration) + "s"
        : Amounts.duration(java.time.Duration.ofSeconds(duration.getSeconds()));
  }

  /** A number, or a dash where there is none. */
  public static Object orDash(boolean known, Object value) {
    return known ? value : "-";
  }

  /** A key or value: its decoded JSON, its text, or its bytes in hexadecimal. */
  public static String field(RecordField field) {
    if (!field.getDecoded().isEmpty()) {
      return field.getDecoded();
    }
    return field.hasData()
        ? "0x" + HexFormat.of().formatHex(field.getData().toByteArray())
        : field.getText();
  }

  public static String shortened(String text, int maxChars) {
    return text.codePointCount(0, text.length()) > maxChars
        ? text.substring(0, text.offsetByCodePoints(0, maxChars)) + "…"
        : text;
  }

  public static Instant instant(Timestamp time) {
    return Instant.ofEpochSecond(time.getSeconds(), time.getNanos());
  }

  /** For text output, which shows no digits below a millisecond. */
  public static String time(Timestamp time) {
    return instant(time).truncatedTo(ChronoUnit.MILLIS).toString();
  }

  public static Duration toProto(java.time.Duration duration) {
    return Duration.newBuilder()
        .setSeconds(duration.toSeconds())
        .setNanos(duration.toNanosPart())
        .build();
  }

  public static Timestamp toProto(Instant time) {
    return Timestamp.newBuilder()
        .setSeconds(time.getEpochSecond())
        .setNanos(time.getNano())
        .build();
  }

  public static String damage(DamagedRange range) {
    return "offsets %d to %d are corrupt: %s (segment %d, %s%s)"
        .formatted(
            range.getFromOffset(),
            range.getToOffset() - 1,
            range.getCause(),
            range.getSegmentBaseOffset(),
            range.getSizeBytes() == 0
                ? "no bytes are left"
                : "%d bytes at position %d".formatted(range.getSizeBytes(), range.getPosition()),
            range.hasFoundAt() ? ", found " + time(range.getFoundAt()) : "");
  }

  public static JsonObject damageJson(DamagedRange range) {
    return new JsonObject()
        .putRange(range.getFromOffset(), range.getToOffset())
        .put("segmentBaseOffset", range.getSegmentBaseOffset())
        .put("position", range.getPosition())
        .put("sizeBytes", range.getSizeBytes())
        .put("cause", range.getCause())
        .putIf(range.hasFoundAt(), "foundAt", range.getFoundAt());
  }

  public static String durability(Durability durability) {
    return durability == Durability.DURABILITY_FLUSHED ? "flushed" : "written";
  }

  public static String size(long bytes) {
    return Amounts.size(bytes);
  }

  /** Whether a recovery point can be restored in full. */
  public static String pointState(int problems, boolean lacksObjects) {
    if (lacksObjects) {
      return "lacks objects";
    }
    return problems == 0 ? "sound" : Counted.of(problems, "problem");
  }
}
