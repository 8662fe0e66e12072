package io.minikafka.net;

import io.minikafka.Timers;
import io.minikafka.broker.api.Connections;
import io.minikafka.broker.api.Endpoint;
import io.minikafka.broker.data.DataPlane;
import io.minikafka.net.memory.NetMemory;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Vertx;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The data port: one or more listeners that share the event loops, the limits and the memory.
 *
 * <p><b>Life-cycle.</b> {@link #start} once, when everything behind it is ready; {@link #stop}
 * once, everything behind it still works; stopping again waits for the same end.
 *
 * <p><b>Threads.</b> Any. The futures complete on an event loop or a timer's thread.
 *
 * <p><b>Errors.</b> A port that cannot be bound fails {@link #start}. After that nothing a client
 * does harms more than its own connection.
 */
public final class DataServer {
  /** Numbers for free ports that the event loops of one server share. */
  private static final AtomicInteger FREE_PORTS = new AtomicInteger();

  private final Vertx vertx;
  final NetSettings settings;
  final NetMemory memory;
  final DataPlane data;
  final List<WireProtocol> protocols;
  final InstantSource clock;
  final ConnectionTable table;
  final WrongProtocol wrongProtocol;

  /** Set before the port opens. */
  private List<Listener> listeners;

  /** Null for a single broker, whose event loops listen themselves. */
  @Nullable ClusterPorts clusterPorts;

  private final AtomicInteger nextLoop = new AtomicInteger();

  private final List<DataPort> ports = new CopyOnWriteArrayList<>();
  private final AtomicInteger connections = new AtomicInteger();
  private final AtomicLong connectionIds = new AtomicLong();
  private volatile Optional<String> deployment = Optional.empty();
  private final AtomicBoolean stopping = new AtomicBoolean();
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();

  /**
   * @param memory also the pool that {@code data} borrows from
   * @param protocols tried in order; the last must recognize every connection
   * @param clock wall clock, for the times at which connections were opened
   * @param httpPort named to HTTP and gRPC clients that connect to the data port
   */
  public DataServer(
      Vertx vertx,
      NetSettings settings,
      NetMemory memory,
      DataPlane data,
      List<WireProtocol> protocols,
      InstantSource clock,
      IntSupplier httpPort) {
    this.vertx = vertx;
    this.settings = settings;
    this.memory = memory;
    this.data = data;
    this.protocols = List.copyOf(protocols);
    this.clock = clock;
    this.listeners =
        List.of(
            new Listener(
                Endpoint.DEFAULT.listener(),
                settings.host(),
                settings.port(),
                Optional.empty(),
                Endpoint.DEFAULT.logins()));
    this.wrongProtocol = new WrongProtocol(httpPort, settings.maxFrameBytes(), data.timers());
    this.table = new ConnectionTable(this::connections, settings.maxConnections());
  }

  /** Before {@link #start}: replaces the plaintext listener of the settings. */
  public DataServer withListeners(List<Listener> all) {
    listeners = List.copyOf(all);
    return this;
  }

  /** Before {@link #start}: takes the connections of these ports, and opens none itself. */
  public void useClusterPorts(ClusterPorts shared) {
    clusterPorts = shared;
  }

  /**
   * Listens.
   *
   * @return the first listener's port; fails with a {@link Listener.BindFailure}
   */
  public CompletableFuture<Integer> start() {
    ClusterPorts shared = clusterPorts;
    if (shared != null) {
      return startOn(shared);
    }
    Map<Listener, Integer> vertxPorts = new LinkedHashMap<>();
    for (Listener one : listeners) {
      vertxPorts.put(one, one.port() == 0 ? -FREE_PORTS.incrementAndGet() : one.port());
    }
    return deploy(vertxPorts);
  }

  /** Blocks. */
  private CompletableFuture<Integer> startOn(ClusterPorts shared) {
    deploy(Map.of()).join();
    try {
      shared.serve(
          (listener, channel) ->
              ports
                  .get(Math.floorMod(nextLoop.getAndIncrement(), ports.size()))
                  .adopt(listener, channel));
      return CompletableFuture.completedFuture(port(listeners.getFirst().name()));
    } catch (Listener.BindFailure e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private CompletableFuture<Integer> deploy(Map<Listener, Integer> vertxPorts) {
    return vertx
        .deployVerticle(
            () -> {
              DataPort made = new DataPort(this, vertxPorts);
              ports.add(made);
              return made;
            },
            new DeploymentOptions().setInstances(settings.eventLoops()))
        .map(
            id -> {
              deployment = Optional.of(id);
              return port(listeners.getFirst().name());
            })
        .toCompletionStage()
        .toCompletableFuture();
  }

  /**
   * Takes nothing new, answers parked fetches, finishes the requests under way, and closes.
   *
   * @param drainTimeoutMs after it what is left is closed as it is
   */
  public CompletableFuture<Void> stop(long drainTimeoutMs) {
    if (!stopping.compareAndSet(false, true)) {
      return stopped.copy();
    }

    CompletableFuture<Void> drained =
        CompletableFuture.allOf(
            ports.stream().map(DataPort::drain).toArray(CompletableFuture<?>[]::new));
    data.stop();
    Timers.Timer limit =
        data.timers()
            .after(
                TimeUnit.MILLISECONDS.toNanos(drainTimeoutMs),
                () -> ports.forEach(DataPort::closeAll));
    drained
        .thenCompose(
            done -> {
              limit.cancel();
              return deployment
                  .map(id -> vertx.undeploy(id).toCompletionStage().toCompletableFuture())
                  .orElseGet(() -> CompletableFuture.completedFuture(null));
            })
        .whenComplete(
            (done, failure) -> {
              if (failure == null) {
                stopped.complete(null);
              } else {
                stopped.completeExceptionally(failure);
              }
            });
    return stopped.copy();
  }

  /** The port of a listener, once started. */
  public int port(String listener) {
    return ports.getFirst().actualPort(listener);
  }

  /** How many connections are open now. */
  public int connections() {
    return connections.get();
  }

  /** The connections for those who look at them. */
  public Connections openConnections() {
    return table;
  }

  /** Lets one more connection in, or says why not. */
  Optional<CloseReason> admit() {
    if (stopping.get()) {
      return Optional.of(CloseReason.STOPPING);
    }
    if (connections.incrementAndGet() > settings.maxConnections()) {
      connections.decrementAndGet();
      return Optional.of(CloseReason.TOO_MANY_CONNECTIONS);
    }
    return Optional.empty();
  }

  void left() {
    connections.decrementAndGet();
  }

  long nextConnectionId() {
    return connectionIds.incrementAndGet();
  }

  public DataPlane data() {
    return data;
  }
}
