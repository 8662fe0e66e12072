package io.minikafka.app;

import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.frontend.grpc.BrokerAccess;
import io.minikafka.frontend.jobs.JobRoutes;
import io.minikafka.net.http.CallMemory;
import io.vertx.ext.web.Router;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.time.InstantSource;

/** Adds the routes for jobs to the HTTP port. */
@Singleton
public class JobSetup {
  void install(
      @Observes Router router, BrokerAccess broker, BrokerSettings settings, CallMemory memory) {
    new JobRoutes(broker, EngineSettings.http(settings), memory, InstantSource.system())
        .install(router);
  }
}
