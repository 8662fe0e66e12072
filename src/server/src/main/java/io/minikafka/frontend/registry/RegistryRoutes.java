package io.minikafka.frontend.registry;

import io.minikafka.frontend.http.BrokerAccess;
import io.minikafka.frontend.http.FairPermits;
import io.minikafka.registry.BuiltInRegistry;
import io.minikafka.registry.rest.RestApi;
import io.minikafka.registry.rest.RestPaths;
import io.vertx.ext.web.Router;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import org.jspecify.annotations.Nullable;

/** Adds the registry's paths to the HTTP port, and holds what their requests share. */
@Singleton
public class RegistryRoutes {
  /** Each holds one part of its response, and its position in the registry. */
  private static final int MAX_LONG_LISTINGS = 16;

  final BrokerAccess broker;
  final FairPermits longListings = new FairPermits(MAX_LONG_LISTINGS);

  // Guarded by this.
  private @Nullable RestApi api;

  RegistryRoutes(BrokerAccess broker) {
    this.broker = broker;
  }

  void install(@Observes Router router) {
    for (String root : RestPaths.ROOTS) {
      router.route(root + "*").handler(routing -> new RegistryCall(this, routing).start());
    }
  }

  /** A process runs one engine, and so has one registry. */
  synchronized RestApi api(BuiltInRegistry registry) {
    if (api == null) {
      api = new RestApi(registry);
    }
    return api;
  }
}
