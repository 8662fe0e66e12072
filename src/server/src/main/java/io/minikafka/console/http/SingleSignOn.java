package io.minikafka.console.http;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.minikafka.app.security.SsoConfig;
import io.minikafka.console.sso.Account;
import io.minikafka.console.sso.OpenIdClient;
import io.minikafka.console.sso.PendingLogin;
import io.minikafka.console.sso.PendingLogins;
import io.minikafka.console.ui.Block;
import io.minikafka.console.ui.Page;
import io.minikafka.console.ui.Url;
import io.minikafka.time.LogRateLimiter;
import java.net.URI;
import java.time.Duration;
import java.time.InstantSource;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Sends a visitor to the identity provider, and receives the response. Thread-safe. */
final class SingleSignOn {
  /** Operators register this path at their provider. */
  static final Url CALLBACK = Url.of("login/callback");

  private static final System.Logger LOG = System.getLogger(SingleSignOn.class.getName());
  private static final String COOKIE = "sso";

  /** The cookie holds the address, and ingress-nginx allows 4 KiB for all response headers. */
  private static final int MAX_NEXT_CHARS = 1400;

  private static final String BUSY = "Too many logins are in progress. Try again.";

  /** Short, because a provider that hangs holds one of the few calls for this long. */
  private static final Duration TIMEOUT = Duration.ofSeconds(6);

  /** Each holds a connection to the provider and its response. Anyone can cause one. */
  private final Limit calls = new Limit(8, 1_000, BUSY);

  /** Only the provider can tell a real callback from a forged one, so no address gets all calls. */
  private final HostLimit callsPerHost = new HostLimit(() -> new Limit(4, 2_000, BUSY));

  /** Apart from the calls, so that anonymous visitors cannot interrupt a session. */
  private final Limit renewals = new Limit(4, 3_000, BUSY);

  private final PendingLogins pending = new PendingLogins(InstantSource.system());
  private final LogRateLimiter outageLog = new LogRateLimiter(Duration.ofMinutes(1));
  private final String issuer;
  private final OpenIdClient client;
  private final SiteGuard guard;

  record Departure(URI url) implements Block {
    @Override
    public String template() {
      return "login-departure";
    }
  }

  SingleSignOn(SsoConfig config, SiteGuard guard) {
    this.issuer = config.issuer();
    this.client = new OpenIdClient(config, TIMEOUT);
    this.guard = guard;
  }

  /** Responds to a POST, which {@link SiteGuard} accepts only from the console's own pages. */
  Page start(Exchange exchange, String host, Url next) {
    String origin = exchange.origin();
    if (!guard.isOwnOrigin(origin)) {
      throw OpenIdClient.refused(
          "the console does not know the address %.100s. If it is yours, add its host name to minikafka.console.allowed-hosts"
              .formatted(origin));
    }
    var login =
        new PendingLogin(
            URI.create(origin + CALLBACK.path()),
            next.toString().length() <= MAX_NEXT_CHARS ? next.toString() : "");
    URI url = callProvider(host, () -> client.authorizationUrl(login));
    exchange.setCookie(COOKIE, pending.encrypt(login), PendingLogins.LIFETIME.toSeconds());
    // Browsers apply the policy's form-action to a form's redirects, including the provider's own.
    exchange.setHeader("Refresh", "0; url=" + url.toASCIIString());
    return new Page("Log in").add(new Departure(url));
  }

  /** The login that this browser has started for the response. A mismatch does not cancel it. */
  PendingLogin find(Exchange exchange, Url response) {
    PendingLogin login =
        pending
            .find(exchange.cookie(COOKIE), response.get("state"))
            .orElseThrow(() ->
                OpenIdClient.refused(
                    "this login has expired, or was not started in this browser. Try again"));
    if (login.redirectUri().getScheme().equals("https")) {
      exchange.useSecureCookies();
    }
    return login;
  }

  Account complete(Exchange exchange, String host, PendingLogin login, Url response) {
    return callProvider(
        host,
        () -> {
          exchange.setCookie(COOKIE, "", 0);
          return client.complete(login, response.query());
        });
  }

  Account renew(Account account, Consumer<Account> keep) {
    try (var _ = renewals.acquire()) {
      return logOutage(() -> client.renew(account, keep));
    }
  }

  private <T> T logOutage(Supplier<T> call) {
    try {
      return call.get();
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() == Status.Code.UNAVAILABLE
          && outageLog.tryAcquire(System.nanoTime())) {
        LOG.log(
            System.Logger.Level.WARNING,
            "The identity provider %s cannot be used. %s"
                .formatted(issuer, Problem.of(e).message()));
      }
      throw e;
    }
  }

  private <T> T callProvider(String host, Supplier<T> call) {
    return callsPerHost.call(
        host,
        () -> {
          try (var _ = calls.acquire()) {
            return logOutage(call);
          }
        });
  }
}
