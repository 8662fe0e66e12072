package io.minikafka.net;

import io.minikafka.Timers;
import io.minikafka.broker.api.Connections;
import io.minikafka.broker.api.Endpoint;
import io.minikafka.broker.data.DataPlane;
import io.minikafka.broker.jobid.JobIds;
import io.minikafka.broker.session.DataSessions;
import io.minikafka.limit.LimitUse;
import io.minikafka.net.memory.NetMemory;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Vertx;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Serves Kafka and native clients on the data port. Its listeners share the event loops, limits and
 * memory.
 *
 * <p><b>Lifecycle.</b> Call {@link #start} once, when the rest of the broker is ready. Call {@link
 * #stop} before stopping the rest. A second call to {@code stop} completes when the first does.
 *
 * <p><b>Threads.</b> Any thread may call it. The futures complete on an event loop or a timer's
 * thread.
 *
 * <p><b>Errors.</b> {@link #start} fails if a port cannot be bound. After that, a client's
 * misbehavior affects only its own connection.
 */
public final class DataServer {
  /**
   * Generates a negative number for each listener with port 0. Vert.x binds all event loops that
   * use the same negative number to one free port.
   */
  private static final AtomicInteger FREE_PORTS = new AtomicInteger();

  private final Vertx vertx;
  final NetSettings settings;
  final DataPlane data;
  private final DataSessions sessions;
  final Connection.Dependencies dependencies;
  final ConnectionTable table;

  /** Set before the port opens. */
  private List<Listener> listeners;

  /**
   * A cluster broker's listening sockets. Null for a single broker, whose event loops open their
   * own.
   */
  @Nullable ClusterPorts clusterPorts;

  /** Set before the port opens. */
  private ConnectionLimit limit;

  /** Set before the port opens. */
  private @Nullable JobIds jobIds;

  private final AtomicInteger nextLoop = new AtomicInteger();

  private final List<DataPort> ports = new CopyOnWriteArrayList<>();
  private final AtomicLong connectionIds = new AtomicLong();
  private volatile Optional<String> deployment = Optional.empty();
  private final AtomicBoolean stopping = new AtomicBoolean();
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();

  /**
   * @param memory the connections' shared memory, from which {@code sessions} also borrow buffers
   * @param protocols tried in order; the last must recognize every connection
   * @param clock wall clock, for the times at which connections were opened
   * @param httpPort supplies the HTTP port for the error message when an HTTP or gRPC client
   *     connects to the data port
   */
  public DataServer(
      Vertx vertx,
      NetSettings settings,
      NetMemory memory,
      Spooler spooler,
      DataSessions sessions,
      List<WireProtocol> protocols,
      InstantSource clock,
      IntSupplier httpPort) {
    this.vertx = vertx;
    this.settings = settings;
    this.sessions = sessions;
    this.data = sessions.data();
    this.listeners =
        List.of(
            new Listener(
                Endpoint.DEFAULT.listener(),
                settings.host(),
                settings.port(),
                Optional.empty(),
                Endpoint.DEFAULT.logins()));
    var wrong = new WrongProtocol(httpPort, settings.maxFrameBytes(), data.timers());
    this.dependencies =
        new Connection.Dependencies(
            settings, memory, spooler, sessions, List.copyOf(protocols), wrong, clock);
    this.table = new ConnectionTable(this::connections, settings.maxConnections());
    this.limit = new ConnectionLimit(settings.maxConnections(), 0, data.timers()::nanoTime);
  }

  /** Allows this many {@linkplain ConnectionLimit spare slots}. Call it before {@link #start}. */
  public DataServer withSpareConnections(int spares) {
    limit = new ConnectionLimit(settings.maxConnections(), spares, data.timers()::nanoTime);
    return this;
  }

  /** Provides the IDs for the jobs that arrive over HTTP. Call it before {@link #start}. */
  public DataServer withJobIds(JobIds ids) {
    jobIds = ids;
    return this;
  }

  /** Replaces the default plaintext listener. Call it before {@link #start}. */
  public DataServer withListeners(List<Listener> all) {
    listeners = List.copyOf(all);
    return this;
  }

  /**
   * Serves the connections that {@code shared} accepts, instead of opening ports. Call it before
   * {@link #start}.
   */
  public void useClusterPorts(ClusterPorts shared) {
    clusterPorts = shared;
  }

  /**
   * Starts listening.
   *
   * @return a future of the first listener's port, which may fail with a {@link
   *     Listener.BindFailure}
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
      shared.serve((listener, channel) ->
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
        .map(id -> {
          deployment = Optional.of(id);
          return port(listeners.getFirst().name());
        })
        .toCompletionStage()
        .toCompletableFuture();
  }

  /**
   * Stops accepting connections and requests, completes parked fetches and in-flight requests, and
   * closes.
   *
   * @param drainTimeoutMs the time after which the remaining connections are closed anyway
   */
  public CompletableFuture<Void> stop(long drainTimeoutMs) {
    if (!stopping.compareAndSet(false, true)) {
      return stopped.copy();
    }

    CompletableFuture<Void> drained =
        CompletableFuture.allOf(
            ports.stream().map(DataPort::drain).toArray(CompletableFuture<?>[]::new));
    sessions.stop();
    Timers.Timer timeout =
        data.timers()
            .after(
                TimeUnit.MILLISECONDS.toNanos(drainTimeoutMs),
                () -> ports.forEach(DataPort::closeAll));
    drained
        .thenCompose(done -> {
          timeout.cancel();
          return deployment
              .map(id -> vertx.undeploy(id).toCompletionStage().toCompletableFuture())
              .orElseGet(() -> CompletableFuture.completedFuture(null));
        })
        .whenComplete((done, failure) -> {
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

  public int connections() {
    return limit.count();
  }

  public Stream<LimitUse> highUse() {
    return limit.highUse();
  }

  /** Returns the operator's view of the connections. */
  public Connections openConnections() {
    return table;
  }

  boolean isStopping() {
    return stopping.get();
  }

  /** Returns empty if the connection must be closed. */
  Optional<ConnectionLimit.Slot> admit(Listener listener, String address) {
    boolean needsLogin = data.security().enabled() && !listener.logins().anonymous();
    return limit.admit(address, needsLogin, clusterPorts != null);
  }

  long nextConnectionId() {
    return connectionIds.incrementAndGet();
  }

  public DataPlane data() {
    return data;
  }

  public DataSessions sessions() {
    return sessions;
  }

  public JobIds jobIds() {
    return Objects.requireNonNull(jobIds);
  }

  public NetMemory memory() {
    return dependencies.memory();
  }

  /** Returns space in the spool for a request that has arrived at another port. */
  public SpooledFrame newSpooledFrame(Executor eventLoop, int maxBytes) {
    return new SpooledFrame(dependencies.spooler(), eventLoop, maxBytes, maxBytes);
  }
}
