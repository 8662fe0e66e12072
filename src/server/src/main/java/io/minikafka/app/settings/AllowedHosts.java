package io.minikafka.app.settings;

import io.vertx.core.http.HttpServerRequest;
import java.util.HashSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The names that a browser may use for the HTTP port. Checking them prevents DNS rebinding, in
 * which a site points its own name at the broker. Immutable.
 */
public final class AllowedHosts {
  /** Addresses, and names that nobody can register in the public DNS. */
  private static final Pattern PRIVATE_HOST =
      Pattern.compile(
          "[\\w-]+|[\\d.]+|\\[?[\\da-f.]*:[\\da-f:.]+]?|.+\\.(localhost|internal|svc|cluster\\.local)");

  private static final Pattern PORT = Pattern.compile(":\\d+$");

  private final Set<String> hosts = new HashSet<>();

  /**
   * @param names separated by commas
   */
  public AllowedHosts(String names) {
    for (String host : names.split(",", -1)) {
      hosts.add(withoutPort(host.strip()));
    }
    hosts.remove("");
  }

  public static AllowedHosts of(BrokerSettings settings) {
    return new AllowedHosts(
        settings.advertisedHost() + "," + settings.console().allowedHosts().orElse(""));
  }

  /** Whether the settings have exactly this name. */
  public boolean lists(String host) {
    return hosts.contains(host);
  }

  /**
   * The response to a request for another name. TLS needs no check, because the broker's
   * certificate does not have that name.
   */
  public Optional<String> refusal(HttpServerRequest request) {
    String host = request.authority() == null ? "" : request.authority().host();
    return request.isSSL() || accepts(host)
        ? Optional.empty()
        : Optional.of(
            "The broker does not respond to the name %s. If it is yours, add it to minikafka.console.allowed-hosts.\n"
                .formatted(host));
  }

  boolean accepts(String authority) {
    String host = withoutPort(authority);
    return lists("*") || lists(host) || PRIVATE_HOST.matcher(host).matches();
  }

  private static String withoutPort(String authority) {
    return PORT.matcher(authority).replaceFirst("").toLowerCase(Locale.ROOT);
  }
}
