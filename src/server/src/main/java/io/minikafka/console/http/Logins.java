package io.minikafka.console.http;

import io.grpc.StatusRuntimeException;
import io.minikafka.console.ui.Block;
import io.minikafka.console.ui.Page;
import io.minikafka.console.ui.Response;
import io.minikafka.console.ui.Url;
import io.minikafka.frontend.grpc.Identity;
import io.minikafka.frontend.grpc.LocalChannels;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;

/** Finds out who sent a request, and logs visitors in and out. Thread-safe. */
final class Logins {
  static final Url LOGIN = Url.of("login");
  static final Url LOGOUT = Url.of("logout");

  private static final String COOKIE = "session";

  /** Enough for the longest name and password. Anyone may send this much. */
  private static final int MAX_FORM_BYTES = 8 << 10;

  private final LocalChannels channels;
  private final Duration lifetime;
  private final Sessions<Identity> sessions;

  record Form(Url url, String user, String error) implements Block {
    @Override
    public String template() {
      return "login";
    }
  }

  Logins(LocalChannels channels, Duration lifetime) {
    this.channels = channels;
    this.lifetime = lifetime;
    this.sessions = new Sessions<>(lifetime, InstantSource.system(), Identity::isRevoked);
  }

  /** A session takes precedence over a client certificate. Empty if the visitor must log in. */
  Optional<Identity> identify(Exchange exchange) {
    return session(exchange).or(() -> channels.identify(exchange.request));
  }

  Optional<Identity> session(Exchange exchange) {
    return sessions.find(exchange.cookie(COOKIE));
  }

  Response logIn(Exchange exchange, Url url) throws IOException {
    var done = new Response.Redirect(destination(url.get("next")), "");
    if (identify(exchange).filter(Identity::isAnonymous).isPresent()) {
      return done;
    }
    if (!exchange.isPost()) {
      return new Page("Log in").add(new Form(url, "", ""));
    }
    Map<String, String> form = Request.decode(exchange.readBody(MAX_FORM_BYTES));
    String user = form.getOrDefault("user", "");
    try {
      Identity identity = channels.logIn(exchange.request, user, form.getOrDefault("password", ""));
      sessions.close(exchange.cookie(COOKIE));
      exchange.setCookie(COOKIE, sessions.open(identity.name(), identity), lifetime.toSeconds());
      return done;
    } catch (StatusRuntimeException e) {
      Problem problem = Problem.of(e);
      exchange.setStatus(problem.status());
      return new Page("Log in").add(new Form(url, user, problem.message()));
    }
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
    sessions.close(exchange.cookie(COOKIE));
    exchange.setCookie(COOKIE, "", 0);
    return new Response.Redirect(LOGIN, "");
  }
}
