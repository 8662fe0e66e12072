package io.minikafka.console.http;

import io.grpc.StatusRuntimeException;
import io.minikafka.console.sso.Account;
import io.minikafka.console.sso.PendingLogin;
import io.minikafka.console.ui.Block;
import io.minikafka.console.ui.Page;
import io.minikafka.console.ui.Response;
import io.minikafka.console.ui.Url;
import io.minikafka.frontend.grpc.local.Identity;
import io.minikafka.frontend.grpc.local.LocalChannels;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;

/** Finds out who sent a request, and logs visitors in and out. Thread-safe. */
final class Logins {
  static final Url LOGIN = Url.of("login");
  static final Url LOGOUT = Url.of("logout");
  static final Url SSO_START = Url.of("login/sso");

  private static final String COOKIE = "session";

  /** Enough for the longest name and password. Anyone may send this much. */
  private static final int MAX_FORM_BYTES = 8 << 10;

  private final LocalChannels channels;
  private final long cookieSeconds;
  private final Optional<SingleSignOn> sso;
  private final Sessions<Identity> sessions;

  /** Apart, so that the provider's accounts cannot use up the sessions that admin needs. */
  private final Sessions<SsoSession> ssoSessions;

  /**
   * @param ssoUrl empty without single sign-on
   */
  record Form(Url url, String ssoUrl, String user, String error) implements Block {
    @Override
    public String template() {
      return "login";
    }
  }

  Logins(LocalChannels channels, Duration lifetime, Optional<SingleSignOn> sso) {
    this.channels = channels;
    // The cookie outlasts the session, so that the login page can say why it ended.
    this.cookieSeconds = lifetime.plusDays(1).toSeconds();
    this.sso = sso;
    this.sessions = new Sessions<>(lifetime, InstantSource.system(), Identity::whyRevoked);
    this.ssoSessions = new Sessions<>(lifetime, InstantSource.system(), SsoSession::whyEnded);
  }

  /** A session takes precedence over a client certificate. Empty if the visitor must log in. */
  Optional<Identity> identify(Exchange exchange) {
    return session(exchange).or(() -> channels.identify(exchange.request, exchange.over));
  }

  /** May renew the session, and fails if the provider is then unavailable. */
  Optional<Identity> session(Exchange exchange) {
    String token = exchange.cookie(COOKIE);
    return ssoSessions
        .find(token)
        .flatMap(session -> session.current(sso.orElseThrow()::renew))
        .map(this::identity)
        .or(() -> sessions.find(token));
  }

  /** Does not contact the provider. */
  boolean hasSession(Exchange exchange) {
    String token = exchange.cookie(COOKIE);
    return sessions.find(token).isPresent() || ssoSessions.find(token).isPresent();
  }

  private Identity identity(Account account) {
    return channels.singleSignOn(account.name(), account.groups(), account.profile());
  }

  /** Empty unless the browser has the cookie of a session that has ended. */
  private String whyEnded(Exchange exchange) {
    String token = exchange.cookie(COOKIE);
    if (token.isEmpty() || hasSession(exchange)) {
      return "";
    }
    return "Your session has ended. "
        + sessions
            .whyEnded(token)
            .or(() -> ssoSessions.whyEnded(token))
            .orElse("It has expired, or the broker has restarted.");
  }

  Response logIn(Exchange exchange, Url url) throws IOException {
    var done = new Response.Redirect(destination(url.get("next")), "");
    if (!hasSession(exchange)
        && channels
            .identify(exchange.request, exchange.over)
            .filter(Identity::isAnonymous)
            .isPresent()) {
      return done;
    }
    if (!exchange.isPost()) {
      return form(url.get("next"), "", whyEnded(exchange));
    }
    Map<String, String> form = Request.decode(exchange.readBody(MAX_FORM_BYTES));
    String user = form.getOrDefault("user", "");
    try {
      Identity identity =
          channels.logIn(exchange.request, exchange.over, user, form.getOrDefault("password", ""));
      closeSession(exchange);
      exchange.setCookie(COOKIE, sessions.open(identity.name(), identity), cookieSeconds);
      channels.recordLogin(identity, exchange.request);
      return done;
    } catch (StatusRuntimeException e) {
      return formWithError(exchange, url.get("next"), user, e);
    }
  }

  Response startSingleSignOn(Exchange exchange, Url url) {
    String next = url.get("next");
    if (sso.isEmpty() || !exchange.isPost()) {
      return new Response.Redirect(LOGIN.with("next", next), "");
    }
    try {
      return sso.get().start(exchange, channels.host(exchange.request), destination(next));
    } catch (StatusRuntimeException e) {
      return failSingleSignOn(exchange, next, e);
    }
  }

  Response completeSingleSignOn(Exchange exchange, Url url) {
    if (sso.isEmpty()) {
      return new Response.Redirect(LOGIN, "");
    }
    String next = "";
    try {
      PendingLogin login = sso.get().find(exchange, url);
      next = login.next();
      Account account = sso.get().complete(exchange, channels.host(exchange.request), login, url);
      Identity identity = identity(account);
      closeSession(exchange);
      // All sessions together stay near 4 MiB.
      int weight = 1 + account.bytes() / 4096;
      String token =
          ssoSessions.open(identity.name(), new SsoSession(account, System::nanoTime), weight);
      exchange.setCookie(COOKIE, token, cookieSeconds);
      channels.recordLogin(identity, exchange.request);
      return new Response.Redirect(destination(next), "");
    } catch (StatusRuntimeException e) {
      return failSingleSignOn(exchange, next, e);
    }
  }

  private Page failSingleSignOn(Exchange exchange, String next, StatusRuntimeException failure) {
    channels.reportFailedLogin(exchange.request, Problem.of(failure).message());
    return formWithError(exchange, next, "", failure);
  }

  private Page formWithError(
      Exchange exchange, String next, String user, StatusRuntimeException failure) {
    Problem problem = Problem.of(failure);
    exchange.setStatus(problem.status());
    return form(next, user, problem.message());
  }

  private Page form(String next, String user, String error) {
    String ssoUrl = sso.isPresent() ? SSO_START.with("next", next).toString() : "";
    return new Page("Log in").add(new Form(LOGIN.with("next", next), ssoUrl, user, error));
  }

  private void closeSession(Exchange exchange) {
    sessions.close(exchange.cookie(COOKIE));
    ssoSessions.close(exchange.cookie(COOKIE));
  }

  /** Only a page of the console, so that a link cannot send the visitor to another site. */
  private static Url destination(String next) {
    if (!next.matches("/ui/[\\w.~/-]*(\\?.*)?")) {
      return Url.of("");
    }
    String[] parts = next.split("\\?", 2);
    return new Url(parts[0], Request.decode(parts.length > 1 ? parts[1] : ""));
  }

  Response logOut(Exchange exchange) {
    String token = exchange.cookie(COOKIE);
    Optional<Identity> visitor =
        sessions
            .find(token)
            .or(() -> ssoSessions.find(token).map(session -> identity(session.last())));
    closeSession(exchange);
    visitor.ifPresent(identity -> channels.recordLogout(identity, exchange.request));
    exchange.setCookie(COOKIE, "", 0);
    return new Response.Redirect(LOGIN, "");
  }
}
