package io.minikafka.bucket.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.http.HttpHeaders;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;

/** An HTTP response with up to 4 MiB of its body. */
@SuppressWarnings("ArrayRecordComponent")
public record Response(int status, HttpHeaders headers, byte[] body) {
  private static final Duration MAX_SKEW = Duration.ofMinutes(15);
  private static final int MAX_MESSAGE_CHARS = 200;

  /** Empty if there is no such header. */
  public String header(String name) {
    return headers.firstValue(name).orElse("");
  }

  /** Status 501 is not a failure: the server lacks a feature. */
  public boolean isServerError() {
    return status >= 500 && status != 501;
  }

  public String text() {
    return new String(body, UTF_8);
  }

  /** The header Retry-After, which has seconds or a date. 0 if it is absent or malformed. */
  long retryAfterMs(long serverTimeMs) {
    String value = header("Retry-After");
    try {
      return value.matches("\\d+")
          ? (long) (Double.parseDouble(value) * 1_000)
          : DateTimeFormatter.RFC_1123_DATE_TIME.parse(value, Instant::from).toEpochMilli()
              - serverTimeMs;
    } catch (DateTimeParseException _) {
      return 0;
    }
  }

  /** A server's error, shortened for a message. The caller removes secrets first. */
  public static String describe(int status, String code, String message) {
    String text =
        ("HTTP " + status + " " + code).strip() + (message.isEmpty() ? "" : ": " + message);
    return text.length() > MAX_MESSAGE_CHARS ? text.substring(0, MAX_MESSAGE_CHARS) + "..." : text;
  }

  /** Text to append to a refusal. Empty unless the clocks differ enough to void a signature. */
  public String clockSkew(InstantSource clock) {
    try {
      Instant server = DateTimeFormatter.RFC_1123_DATE_TIME.parse(header("Date"), Instant::from);
      Duration ahead = Duration.between(server, clock.instant());
      return ahead.abs().compareTo(MAX_SKEW) < 0
          ? ""
          : "; the clock here is %d minutes %s the server's"
              .formatted(ahead.abs().toMinutes(), ahead.isNegative() ? "behind" : "ahead of");
    } catch (DateTimeParseException noDate) {
      return "";
    }
  }
}
