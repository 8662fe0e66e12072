package io.minikafka.console.ui;

import com.google.protobuf.Duration;
import com.google.protobuf.Timestamp;
import io.minikafka.cli.output.Formats;
import io.minikafka.text.Amounts;
import io.minikafka.text.Printable;
import io.minikafka.text.Units;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A value in a table or a list of facts. It is formatted only when it is rendered, so sorting a
 * long list by its cells is cheap.
 *
 * @param value the text, if the kind has one
 * @param number what it sorts by before the text
 */
public record Cell(
    Kind kind, String value, long number, Tone tone, @Nullable Url url, List<Link> links)
    implements Block {
  /** An unknown or absent value. */
  public static final Cell NONE = of(Kind.NONE, "–", 0);

  /** A table wraps only longer text. */
  private static final int MAX_UNBROKEN_CHARS = 24;

  /** Enough for the names of most settings. */
  private static final int MAX_UNBROKEN_CODE_CHARS = 35;

  static final Comparator<Cell> ORDER =
      Comparator.comparingLong(Cell::number)
          .thenComparing(Cell::value, String.CASE_INSENSITIVE_ORDER);

  /** How a value is formatted. */
  public enum Kind {
    NONE,
    TEXT,
    CODE,
    BADGE,
    COUNT,
    BYTES,
    RATE,
    DURATION,
    TIME,
    LINKS
  }

  private static Cell of(Kind kind, String value, long number) {
    return new Cell(kind, value, number, Tone.NEUTRAL, null, List.of());
  }

  public static Cell text(String text) {
    return text.isEmpty() ? NONE : of(Kind.TEXT, text, 0);
  }

  /** An id, address or setting, in a fixed-width font. */
  public static Cell code(String text) {
    return text.isEmpty() ? NONE : of(Kind.CODE, text, 0);
  }

  public static Cell badge(String text, Tone tone) {
    return of(Kind.BADGE, text, 0).toned(tone);
  }

  public static Cell count(long count) {
    return of(Kind.COUNT, "", count);
  }

  /** An offset or id. It has no digit grouping, so that it can be pasted into a command. */
  public static Cell id(long id) {
    return of(Kind.TEXT, Long.toString(id), id);
  }

  public static Cell bytes(long bytes) {
    return of(Kind.BYTES, "", bytes);
  }

  public static Cell rate(long bytesPerSecond) {
    return of(Kind.RATE, "", bytesPerSecond);
  }

  public static Cell duration(Duration duration) {
    return of(Kind.DURATION, "", duration.getSeconds() * 1000 + duration.getNanos() / 1_000_000);
  }

  /** A configured duration, which is never rounded. */
  public static Cell exactDuration(long ms) {
    String text = of(Kind.DURATION, "", ms).label();
    boolean isExact = Units.duration(text).filter(shown -> shown.toMillis() == ms).isPresent();
    return of(Kind.TEXT, isExact ? text : Units.format("duration.ms", Long.toString(ms)), ms);
  }

  public static Cell exactDuration(Duration duration) {
    return exactDuration(duration(duration).number);
  }

  /** The browser shows it in its own time zone, in a form that {@link Field#time} accepts. */
  public static Cell time(Timestamp time) {
    return of(Kind.TIME, "", Formats.instant(time).toEpochMilli());
  }

  public static Cell actions(Link... links) {
    return new Cell(Kind.LINKS, "", 0, Tone.NEUTRAL, null, List.of(links));
  }

  /** This value if it is known, otherwise {@link #NONE}. */
  public Cell when(boolean known) {
    return known ? this : NONE;
  }

  public Cell linkedTo(Url target) {
    return new Cell(kind, value, number, tone, target, links);
  }

  Cell linkedOnlyIf(Predicate<Link> offered) {
    return url == null || offered.test(Link.to("", url))
        ? this
        : new Cell(kind, value, number, tone, null, links);
  }

  public Cell toned(Tone changed) {
    return new Cell(kind, value, number, changed, url, links);
  }

  public String label() {
    return switch (kind) {
      case NONE, TEXT, CODE, BADGE, LINKS -> Printable.of(value);
      case COUNT -> grouped(number);
      case BYTES -> Formats.size(number);
      case RATE -> Amounts.rate(number);
      case DURATION -> durationLabel();
      case TIME -> Instant.ofEpochMilli(number).toString();
    };
  }

  private static String grouped(long number) {
    var digits = new StringBuilder(Long.toString(number));
    for (int at = digits.length() - 3; at > (number < 0 ? 1 : 0); at -= 3) {
      digits.insert(at, ',');
    }
    return digits.toString();
  }

  private String durationLabel() {
    if (number >= 60_000) {
      return Formats.duration(Duration.newBuilder().setSeconds(number / 1000).build())
          .replaceFirst(" 0[hms]$", "");
    }
    return number > 0 && number < 1000 ? number + "ms" : number / 1000 + "s";
  }

  /** Its CSS classes. */
  public String style() {
    String style =
        switch (kind) {
          case NONE -> "muted ";
          case CODE -> "code ";
          case BADGE -> "badge ";
          default -> "";
        };
    int unbroken = kind == Kind.CODE ? MAX_UNBROKEN_CODE_CHARS : MAX_UNBROKEN_CHARS;
    return style + tone + (value.length() > unbroken ? " long" : "");
  }

  @Override
  public String template() {
    return switch (kind) {
      case TIME -> "time";
      case LINKS -> "links";
      default -> url == null ? "cell" : "cell-link";
    };
  }
}
