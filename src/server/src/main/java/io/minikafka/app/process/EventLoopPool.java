package io.minikafka.app.process;

import io.minikafka.app.settings.BrokerSettings;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;

/** Sizes Vert.x' pool of event loops. Quarkus' default follows the cores more than the memory. */
public final class EventLoopPool {
  private static final String SIZE = "quarkus.vertx.event-loops-pool-size";

  private EventLoopPool() {}

  /** Call it before Quarkus starts. */
  public static void prepare(BrokerSettings settings, Config config) {
    System.setProperty(SIZE, Integer.toString(size(settings, config)));
  }

  /** The number of threads. */
  public static int size(BrokerSettings settings) {
    return size(settings, ConfigProvider.getConfig());
  }

  private static int size(BrokerSettings settings, Config config) {
    return config
        .getOptionalValue(SIZE, Integer.class)
        .orElseGet(() -> MemoryBudget.poolSizes().eventLoopThreads(settings.net().eventLoops()));
  }
}
