package io.minikafka.console.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.minikafka.app.security.SsoConfig;
import io.minikafka.app.settings.AllowedHosts;
import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.app.settings.ConsoleSettings;
import io.minikafka.console.ui.Response;
import io.minikafka.console.ui.Templates;
import io.minikafka.console.ui.Url;
import io.minikafka.frontend.grpc.local.Identity;
import io.minikafka.frontend.grpc.local.LocalChannels;
import io.minikafka.net.http.OpenCalls;
import io.minikafka.security.acl.Access;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * Serves a request: checks where it comes from, identifies the visitor, and runs its view within
 * the limits. Thread-safe.
 */
public final class Console {
  private static final System.Logger LOG = System.getLogger(Console.class.getName());

  private static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self';"
          + " form-action 'self'; base-uri 'none'; frame-ancestors 'none'";

  /** The same as for a gRPC request. */
  private static final int MAX_FORM_BYTES = 256 << 10;

  private static final String BUSY = "The console is busy.";

  /** A view may hold a description of all partitions. */
  private final Limit renders = new Limit(2, 4_000, BUSY);

  /** These hold a decoded form, and a rendered page while the browser is slow. */
  private final Limit requests = new Limit(8, 4_000, BUSY);

  private final Limit streams =
      new Limit(8, 1_000, "Too many searches, tails and downloads are running. Stop one.");

  private final LocalChannels channels;
  private final Function<String, Routes> sections;
  private final boolean hasBucket;
  private final AllowedHosts hosts;
  private final Logins logins;
  private final Assets assets = new Assets();
  private final Submissions submissions = new Submissions();
  private final Responder.Shared shared;

  /**
   * @param sections returns the routes for the first segment of a path
   */
  public Console(BrokerSettings broker, LocalChannels channels, Function<String, Routes> sections) {
    ConsoleSettings settings = broker.console();
    this.channels = channels;
    this.sections = sections;
    hasBucket = broker.bucket().url().isPresent();
    hosts = AllowedHosts.of(broker);
    logins =
        new Logins(
            channels,
            Duration.ofMillis(settings.sessionTimeoutMs()),
            SsoConfig.of(broker).map(config -> new SingleSignOn(config, new SiteGuard(hosts))));
    shared = new Responder.Shared(new Templates(), logins, assets.version(), settings.readOnly());
    Thread.ofVirtual().name("minikafka-console").start(shared.templates()::warmUp);
  }

  public void serve(Exchange exchange) {
    exchange
        .setHeader("Content-Type", "text/html; charset=utf-8")
        .setHeader("Content-Security-Policy", POLICY)
        .setHeader("X-Content-Type-Options", "nosniff")
        .setHeader("Cross-Origin-Resource-Policy", "same-origin")
        .setHeader("Referrer-Policy", "same-origin")
        .setHeader("Cache-Control", "no-store");
    try {
      Optional<String> refusal = refusal(exchange);
      if (refusal.isPresent()) {
        exchange.setStatus(403).setHeader("Content-Type", "text/plain; charset=utf-8");
        exchange.end(refusal.get().getBytes(UTF_8));
      } else if (!assets.serve(exchange)) {
        respond(exchange);
      }
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "A console request ended early", e);
      exchange.abort();
    } catch (RuntimeException e) {
      LOG.log(Level.ERROR, "The console failed to send an error page", e);
      exchange.abort();
    }
  }

  private Optional<String> refusal(Exchange exchange) {
    return SiteGuard.acceptsSource(exchange.isPost(), exchange.authority(), exchange::header)
        ? hosts.refusal(exchange.request)
        : Optional.of(
            "The console refuses requests from other sites. A proxy must keep the Host header.\n");
  }

  private void respond(Exchange exchange) throws IOException {
    var responder = new Responder(exchange, shared);
    try {
      route(exchange, responder);
    } catch (StatusRuntimeException e) {
      responder.fail(Problem.of(e));
    } catch (RuntimeException e) {
      LOG.log(Level.ERROR, "The console failed to serve " + exchange.path, e);
      responder.fail(Problem.of(Status.INTERNAL.asRuntimeException()));
    }
  }

  private void route(Exchange exchange, Responder responder) throws IOException {
    String query = Objects.requireNonNullElse(exchange.request.query(), "");
    var url = new Url(exchange.path, Request.decode(query));
    Response response;
    if (url.path().equals("/ui")) {
      response = new Response.Redirect(Url.of(""), "");
    } else if (url.path().equals(Logins.LOGIN.path())) {
      response = logins.logIn(exchange, url);
    } else if (url.path().equals(Logins.SSO_START.path())) {
      response = logins.startSingleSignOn(exchange, url);
    } else if (url.path().equals(SingleSignOn.CALLBACK.path())) {
      response = logins.completeSingleSignOn(exchange, url);
    } else if (url.path().equals(Logins.LOGOUT.path()) && exchange.isPost()) {
      response = logins.logOut(exchange);
    } else {
      Optional<Identity> visitor = logins.identify(exchange);
      if (visitor.isPresent()) {
        runView(exchange, responder, url, visitor.get());
        return;
      }
      if (responder.isFromScript()) {
        // The page then asks for the login itself, and the visitor returns to it afterwards.
        exchange.setStatus(401).setHeader("HX-Refresh", "true").end(new byte[0]);
        return;
      }
      String page =
          exchange.isPost()
              ? exchange.header("Referer").replaceFirst("^https?://[^/]*", "")
              : url.toString();
      response = new Response.Redirect(Logins.LOGIN.with("next", page), "");
    }
    exchange.end(responder.render(response, url).orElseThrow());
  }

  private void runView(Exchange exchange, Responder responder, Url url, Identity visitor)
      throws IOException {
    if (!visitor.isAnonymous()) {
      exchange.loop.runOnContext(
          _ -> OpenCalls.of(exchange.request).ifPresent(OpenCalls::authenticated));
    }
    Access access = channels.access(visitor, exchange.request);
    var offers = new Offers(access, channels.rules(access), shared.readOnly());
    responder.setVisitor(visitor, offers);
    Function<String, Routes> routes =
        section ->
            section.equals("account")
                ? new Routes()
                    .get(
                        "account",
                        request -> AccountView.show(request, visitor, channels.groups(visitor)))
                : sections.apply(section);
    Routes.Match match = Routes.find(routes, exchange.isPost(), url.path());
    if (match.route().changes() && shared.readOnly()) {
      throw CallPolicy.readOnlyError();
    }
    Channel admin =
        ClientInterceptors.intercept(
            channels.open(visitor, exchange.request, exchange.loop, exchange.over),
            new CallPolicy(shared.readOnly(), exchange.isPost())::interceptCall);
    String encodedForm = exchange.isPost() ? readForm(exchange) : "";
    Response response;
    try (var _ = requests.acquire()) {
      Map<String, String> form = exchange.isPost() ? Request.decode(encodedForm) : Map.of();
      Optional<byte[]> body;
      try (var _ = renders.acquire()) {
        response =
            submissions.run(
                new Request(url, match.name(), form, admin, offers, hasBucket),
                match.route().view());
        body = responder.render(response, url);
      }
      if (body.isPresent()) {
        exchange.end(body.get());
        return;
      }
    }
    try (var _ = streams.acquire()) {
      responder.stream(response);
    }
  }

  /** A slow form must not hold a permit, so the port's memory limit counts what has arrived. */
  private static String readForm(Exchange exchange) throws IOException {
    HttpServerRequest request = exchange.request;
    exchange.loop.runOnContext(_ ->
        OpenCalls.of(request)
            .ifPresent(calls -> {
              calls.countHttp1Body(() -> Math.min(request.bytesRead(), MAX_FORM_BYTES));
              var _ = exchange.over.thenRun(() -> calls.countHttp1Body(() -> 0));
            }));
    return exchange.readBody(MAX_FORM_BYTES);
  }
}
