package io.minikafka.console.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.console.ui.Alert;
import io.minikafka.console.ui.Tone;
import java.net.URLEncoder;
import java.util.Optional;
import java.util.stream.Stream;

/** Carries the outcome of an action to the next page. */
final class NoticeCookie {
  private static final String NAME = "notice";
  private static final int LIFETIME_S = 30;

  /** Browsers drop a cookie of more than 4 KiB, and nginx limits all headers to that size. */
  private static final int MAX_ENCODED_CHARS = 2000;

  private NoticeCookie() {}

  static void set(Exchange exchange, Tone tone, String text) {
    String encoded = URLEncoder.encode(text, UTF_8);
    for (int end = Math.min(text.length(), MAX_ENCODED_CHARS);
        encoded.length() > MAX_ENCODED_CHARS;
        end = end * 9 / 10) {
      encoded = URLEncoder.encode(text.substring(0, end) + "…", UTF_8);
    }
    exchange.setCookie(NAME, tone + ":" + encoded, LIFETIME_S);
  }

  /** Other servers on this host can set the cookie too, so it may be malformed. */
  static Optional<Alert> take(Exchange exchange) {
    String[] parts = exchange.cookie(NAME).split(":", 2);
    if (parts.length < 2) {
      return Optional.empty();
    }
    exchange.setCookie(NAME, "", 0);
    String encoded = parts[1].replaceAll("%(?!\\p{XDigit}{2})", "");
    String text = Request.decode("text=" + encoded).getOrDefault("text", "");
    return Stream.of(Tone.values())
        .filter(tone -> tone.toString().equals(parts[0]))
        .findFirst()
        .map(tone -> new Alert(tone, text));
  }
}
