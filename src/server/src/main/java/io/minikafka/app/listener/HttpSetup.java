package io.minikafka.app.listener;

import io.minikafka.app.process.MemoryBudget;
import io.minikafka.net.http.CallMemory;
import io.minikafka.net.http.HttpLimits;
import io.quarkus.vertx.http.HttpServerOptionsCustomizer;
import io.vertx.core.http.HttpServerOptions;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;

/** Gives the calls of the HTTP port their share of the heap, before the port opens. */
@Singleton
public class HttpSetup implements HttpServerOptionsCustomizer {
  /** The console puts a filter of 4 KiB in its address, where a byte can take three characters. */
  private static final int REQUEST_LINE_BYTES = 14 << 10;

  private final CallMemory memory =
      new CallMemory(MemoryBudget.ofThisProcess().bytes(MemoryBudget.Share.HTTP_CALLS));

  @Produces
  @Singleton
  CallMemory callMemory() {
    return memory;
  }

  @Override
  public void customizeHttpServer(HttpServerOptions options) {
    HttpLimits.limitCalls(memory);
    options.setMaxInitialLineLength(
        Math.max(options.getMaxInitialLineLength(), REQUEST_LINE_BYTES));
    options.getInitialSettings().setMaxConcurrentStreams(memory.maxCallsPerConnection());
  }

  @Override
  public void customizeHttpsServer(HttpServerOptions options) {
    customizeHttpServer(options);
  }
}
