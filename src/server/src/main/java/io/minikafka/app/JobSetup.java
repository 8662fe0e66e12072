package io.minikafka.app;

import io.micrometer.core.instrument.MeterRegistry;
import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.frontend.http.BrokerAccess;
import io.minikafka.frontend.jobs.JobAdmission;
import io.minikafka.frontend.jobs.JobRoutes;
import io.minikafka.monitoring.JobMeters;
import io.minikafka.net.http.CallMemory;
import io.minikafka.net.http.HttpSettings;
import io.vertx.ext.web.Router;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.time.InstantSource;

/** Adds the routes for jobs to the HTTP port. */
@Singleton
public class JobSetup {
  void install(
      @Observes Router router,
      BrokerAccess broker,
      BrokerSettings settings,
      CallMemory memory,
      MeterRegistry registry) {
    HttpSettings http = EngineSettings.http(settings);
    new JobAdmission(broker, http, new JobMeters(registry)).install(router);
    new JobRoutes(broker, http, memory, InstantSource.system()).install(router);
  }
}
