package io.minikafka.app.security;

import io.minikafka.app.listener.HttpAddress;
import io.minikafka.app.settings.AllowedHosts;
import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.frontend.http.JobPaths;
import io.minikafka.registry.rest.RestPaths;
import io.quarkus.vertx.http.runtime.filters.Filters;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Applies the console's {@linkplain AllowedHosts host check} to the other routes that return data
 * without a login: the metrics and, without security, the schema registry and the jobs.
 *
 * <p>Prometheus and serializers use any service name, so on a network address only browsers are
 * checked. A port on loopback has no such name, so there every client is checked. Runs on event
 * loops.
 */
@Singleton
public class HostFilter {
  /** After the size limit, and before a standby forwards the request. */
  private static final int PRIORITY = 97;

  private final AllowedHosts hosts;
  private final boolean hasLogins;
  private final boolean isOnLoopback;

  HostFilter(BrokerSettings settings) {
    hosts = AllowedHosts.of(settings);
    hasLogins = settings.security().enabled();
    isOnLoopback = SecuritySetup.isLoopback(HttpAddress.configuredHost());
  }

  void install(@Observes Filters filters) {
    filters.register(this::filter, PRIORITY);
  }

  private void filter(RoutingContext routing) {
    refusal(routing).ifPresentOrElse(text -> refuse(routing, text), routing::next);
  }

  private static void refuse(RoutingContext routing, String text) {
    if (JobPaths.contains(routing.normalizedPath())) {
      JobPaths.refuse(routing, 403, text.strip());
      return;
    }
    routing
        .response()
        .setStatusCode(403)
        .putHeader("Content-Type", "text/plain; charset=utf-8")
        .putHeader("X-Content-Type-Options", "nosniff")
        .end(text);
  }

  private Optional<String> refusal(RoutingContext routing) {
    HttpServerRequest request = routing.request();
    String path = routing.normalizedPath();
    boolean isCovered =
        path.startsWith("/q/metrics")
            || (!hasLogins && (RestPaths.contains(path) || JobPaths.contains(path)));
    // A script that speaks HTTP/1.0 may send no host.
    return isCovered
            && (isBrowser(request::getHeader) || (isOnLoopback && request.authority() != null))
        ? hosts.refusal(request)
        : Optional.empty();
  }

  /**
   * Whether a request over plain HTTP may come from a web page. A script can replace User-Agent,
   * but it cannot remove Accept-Language. Node's fetch sends that header too, but adds
   * Sec-Fetch-Mode, which a browser sends only to HTTPS and localhost and a script cannot set.
   *
   * @param header returns null for an absent header
   */
  static boolean isBrowser(Function<String, @Nullable String> header) {
    return Objects.requireNonNullElse(header.apply("User-Agent"), "").startsWith("Mozilla/")
        || header.apply("Origin") != null
        || (header.apply("Accept-Language") != null && header.apply("Sec-Fetch-Mode") == null);
  }
}
