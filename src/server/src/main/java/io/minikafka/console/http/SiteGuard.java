package io.minikafka.console.http;

import io.minikafka.app.security.SsoConfig;
import io.minikafka.app.settings.AllowedHosts;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Keeps other web sites from using a visitor's browser against the console. Immutable. */
final class SiteGuard {
  private static final Pattern ORIGIN =
      Pattern.compile("https?://([\\w.-]+|\\[[\\da-f:]+])(:\\d{1,5})?");

  private final AllowedHosts hosts;

  SiteGuard(AllowedHosts hosts) {
    this.hosts = hosts;
  }

  /**
   * Whether a provider may send a login's code there. A visitor can claim any origin, and a
   * provider may accept any redirect URI, so only loopback and names from the settings count.
   */
  boolean isOwnOrigin(String origin) {
    Matcher parts = ORIGIN.matcher(origin);
    return parts.matches()
        && (hosts.lists(parts.group(1)) || SsoConfig.isLoopbackName(parts.group(1)));
  }

  /**
   * Another site may link to a page, and nothing else. Browsers send {@code Sec-Fetch-Site} only to
   * HTTPS and localhost, but {@code Origin} with every POST. A request with neither is a GET or
   * does not come from a browser.
   *
   * @param header returns an empty string for an absent header
   */
  static boolean acceptsSource(boolean post, String authority, UnaryOperator<String> header) {
    String origin = header.apply("Origin");
    return switch (header.apply("Sec-Fetch-Site")) {
      case "same-origin", "none" -> true;
      case "" ->
          origin.isEmpty() || origin.replaceFirst("^https?://", "").equalsIgnoreCase(authority);
      default -> !post && header.apply("Sec-Fetch-Dest").equals("document");
    };
  }
}
