package io.minikafka.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.NullMarked;

/** Connections that work at the same time, each on its own thread. */
@NullMarked
final class JobClients<C extends JobClient> implements AutoCloseable {
  private static final Executor THREADS = Thread.ofPlatform().daemon()::start;

  /** Returns false to stop its connection. */
  interface Step<C> {
    boolean run(C client) throws IOException;
  }

  private final List<C> clients = new ArrayList<>();

  JobClients(int count, Callable<C> connect) throws Exception {
    while (clients.size() < count) {
      clients.add(connect.call());
    }
  }

  /** Repeats the step on every connection. */
  CompletableFuture<?> repeat(Step<C> step) {
    return CompletableFuture.allOf(
        clients.stream()
            .map(client -> CompletableFuture.runAsync(() -> repeat(step, client), THREADS))
            .toArray(CompletableFuture<?>[]::new));
  }

  private void repeat(Step<C> step, C client) {
    try {
      while (step.run(client)) {
        // The step does the work.
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() throws IOException {
    for (JobClient client : clients) {
      client.close();
    }
  }
}
