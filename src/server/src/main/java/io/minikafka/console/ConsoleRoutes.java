package io.minikafka.console;

import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.console.http.Console;
import io.minikafka.console.http.Exchange;
import io.minikafka.frontend.grpc.local.LocalChannels;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Singleton;
import org.jspecify.annotations.Nullable;

/** Adds the console to the HTTP port, and creates it at its first request. */
@Singleton
public class ConsoleRoutes {
  private final BrokerSettings settings;
  private final Instance<LocalChannels> channels;

  // Guarded by this.
  private @Nullable Console console;

  ConsoleRoutes(BrokerSettings settings, Instance<LocalChannels> channels) {
    this.settings = settings;
    this.channels = channels;
  }

  void install(@Observes Router router) {
    // Quarkus would serve every file of the htmx and uPlot jars.
    router.route("/webjars/*").handler(routing -> routing.response().setStatusCode(404).end());
    if (settings.console().enabled()) {
      router.get("/").handler(routing -> routing.redirect("/ui/"));
      router.route("/ui*").handler(this::serve);
    }
  }

  private void serve(RoutingContext routing) {
    var exchange = new Exchange(routing);
    Thread.ofVirtual().name("minikafka-console").start(() -> console().serve(exchange));
  }

  private synchronized Console console() {
    if (console == null) {
      console = new Console(settings, channels.get(), Views::of);
    }
    return console;
  }
}
