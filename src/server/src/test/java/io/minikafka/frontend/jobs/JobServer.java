package io.minikafka.frontend.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.broker.HttpUse;
import io.minikafka.frontend.http.BrokerAccess;
import io.minikafka.net.DataServer;
import io.minikafka.net.http.CallMemory;
import io.minikafka.net.http.HttpSettings;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The routes for jobs of an {@link EmbeddedBroker}, on a plain HTTP server, with a client. */
final class JobServer implements BrokerAccess, AutoCloseable {
  static final HttpSettings DEFAULTS = new HttpSettings(256, 60_000, 0, 60_000);

  volatile boolean holdsLease = true;
  volatile Optional<State.Unavailable> unavailable = Optional.empty();

  /** What the metrics count, such as "send 200". */
  final List<String> responses = Collections.synchronizedList(new ArrayList<>());

  /** Runs on the event loop, when the head of a response is written. */
  volatile Runnable onHead = () -> {};

  private volatile boolean isStandby;
  private final EmbeddedBroker broker;
  private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final int port;

  JobServer(EmbeddedBroker broker) {
    this(broker, DEFAULTS);
  }

  JobServer(EmbeddedBroker broker, HttpSettings settings) {
    this.broker = broker;
    Router router = Router.router(vertx);
    new JobAdmission(
            this,
            settings,
            route ->
                status -> {
                  responses.add(route + " " + status);
                  onHead.run();
                })
        .install(router);
    router.route().order(-95).handler(this::forward);
    new JobRoutes(this, settings, new CallMemory(4 << 20), InstantSource.system()).install(router);
    port =
        vertx
            .createHttpServer(
                new HttpServerOptions()
                    .setMaxInitialLineLength(14 << 10)
                    .setMaxHeaderSize(20 << 10))
            .requestHandler(router)
            .listen(0, "127.0.0.1")
            .toCompletionStage()
            .toCompletableFuture()
            .join()
            .actualPort();
  }

  /**
   * From now on, a fake leader responds to each request with 204 once it has the body. Its response
   * to {@code next} never ends.
   */
  void standBy() {
    unavailable = Optional.of(new State.Unavailable(Why.NOT_LEADER, "This broker stands by"));
    isStandby = true;
  }

  private void forward(RoutingContext routing) {
    if (!isStandby) {
      routing.next();
      return;
    }
    if (routing.normalizedPath().endsWith("/next")) {
      routing.response().setChunked(true).write("part");
      return;
    }
    if (routing.request().headers().contains("expect")) {
      routing.response().writeContinue();
    }
    routing.request().endHandler(_ -> routing.response().setStatusCode(204).end());
  }

  /** Headers are pairs of a name and a value. */
  HttpResponse<String> post(String path, String body, String... headers) {
    return send(request(path, headers).POST(BodyPublishers.ofString(body))).join();
  }

  HttpRequest.Builder request(String path, String... headers) {
    var request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
            .timeout(Duration.ofSeconds(90));
    return headers.length == 0 ? request : request.headers(headers);
  }

  CompletableFuture<HttpResponse<String>> send(HttpRequest.Builder request) {
    return client.sendAsync(request.build(), BodyHandlers.ofString());
  }

  /** Opens a connection, and sends this text. */
  Socket open(String text) throws IOException {
    var socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout(60_000);
    socket.getOutputStream().write(text.getBytes(UTF_8));
    return socket;
  }

  /** The header of a Basic login, as a pair. */
  static String[] basic(String user, String password) {
    byte[] credentials = (user + ":" + password).getBytes(UTF_8);
    return new String[] {
      "Authorization", "Basic " + Base64.getEncoder().encodeToString(credentials)
    };
  }

  @Override
  public State state() {
    return unavailable.isPresent() ? unavailable.get() : new State.Serving(broker.controls());
  }

  @Override
  public Optional<DataServer> dataServer() {
    return Optional.of(broker.server());
  }

  @Override
  public Optional<HttpUse> http() {
    return Optional.empty();
  }

  @Override
  public boolean holdsLease() {
    return holdsLease;
  }

  @Override
  public void close() {
    client.shutdownNow();
    vertx.close().toCompletionStage().toCompletableFuture().join();
  }
}
