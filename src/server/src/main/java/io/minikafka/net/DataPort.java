package io.minikafka.net;

import io.minikafka.Timers;
import io.minikafka.broker.api.Endpoint;
import io.minikafka.caller.Caller;
import io.minikafka.net.http.HttpLimits;
import io.minikafka.text.HostPort;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.vertx.core.AbstractVerticle;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.impl.ContextInternal;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.impl.NetSocketInternal;
import java.net.InetSocketAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Serves one event loop's share of the Kafka and native connections, and periodically checks their
 * timeouts. Methods run on that event loop unless noted otherwise.
 */
final class DataPort extends AbstractVerticle {
  /** The longest time between timeout checks. Checks are more frequent if a timeout is short. */
  private static final long MAX_CHECK_INTERVAL_MS = 1000;

  private static final int CHECKS_PER_TIMEOUT = 8;

  private final DataServer server;
  private final Map<Listener, Integer> vertxPorts;
  private final CompletableFuture<Void> drained = new CompletableFuture<>();
  private final Set<Connection> connections = new LinkedHashSet<>();

  private final Map<String, NetServer> sockets = new ConcurrentHashMap<>();
  private Timers.@Nullable Timer nextCheck;
  private boolean stopping;

  /**
   * @param vertxPorts the port of each listener. A negative number makes Vert.x pick a free port,
   *     shared by all event loops that pass that number
   */
  DataPort(DataServer server, Map<Listener, Integer> vertxPorts) {
    this.server = server;
    this.vertxPorts = vertxPorts;
  }

  @Override
  public void start(Promise<Void> started) {
    Future.all(
            vertxPorts.entrySet().stream()
                .map(one -> listen(one.getKey(), one.getValue()))
                .toList())
        .<Void>mapEmpty()
        .onSuccess(listening -> scheduleCheck())
        .onComplete(started);
  }

  private Future<NetServer> listen(Listener listener, int vertxPort) {
    NetServerOptions options =
        new NetServerOptions().setTcpNoDelay(true).setReuseAddress(true).setTcpKeepAlive(true);
    NetServer made = vertx.createNetServer(options);
    sockets.put(listener.name(), made);
    return made.connectHandler(
            accepted -> accept(listener, ((NetSocketInternal) accepted).channelHandlerContext()))
        .listen(vertxPort, listener.host())
        .recover(cause -> Future.failedFuture(new Listener.BindFailure(listener.name(), cause)));
  }

  @Override
  public void stop() {
    if (nextCheck != null) {
      nextCheck.cancel();
    }
  }

  /** The port in use, once started. Any thread. */
  int actualPort(String listener) {
    if (server.clusterPorts != null) {
      return server.clusterPorts.port(listener);
    }
    NetServer socket = sockets.get(listener);
    return socket == null ? 0 : socket.actualPort();
  }

  /**
   * Moves a connection that {@link ClusterPorts} has accepted, but not read from, to this event
   * loop. Any thread.
   */
  void adopt(Listener listener, Channel channel) {
    var loop = ((ContextInternal) context).nettyEventLoop();
    channel
        .deregister()
        .addListener(_ ->
            loop.register(channel)
                .addListener(_ -> {
                  if (channel.isActive()) {
                    accept(
                        listener,
                        channel
                            .pipeline()
                            .addLast(new ChannelInboundHandlerAdapter())
                            .lastContext());
                    channel.config().setAutoRead(true);
                  }
                }));
  }

  private void accept(Listener listener, ChannelHandlerContext socket) {
    HttpLimits.exempt(socket.channel());
    // The client may already have disconnected.
    var peer = (InetSocketAddress) socket.channel().remoteAddress();
    String host = peer == null ? "" : peer.getAddress().getHostAddress();
    boolean isStopping = server.isStopping();
    var slot = isStopping ? null : server.admit(listener, host).orElse(null);
    if (slot == null) {
      (isStopping ? CloseReason.STOPPING : CloseReason.TOO_MANY_CONNECTIONS)
          .reportTo(server.data.observer());
      var _ = socket.close();
      return;
    }
    Caller caller = new Caller(server.nextConnectionId(), Caller.ANONYMOUS, "", host);
    Connection connection =
        new Connection(
            server.dependencies,
            socket,
            slot,
            new Endpoint(listener.name(), actualPort(listener.name()), listener.logins()),
            caller,
            peer == null ? "" : HostPort.format(host, peer.getPort()),
            this::ended);
    connections.add(connection);
    server.table.add(caller.connection(), connection);
    server.data.observer().onConnection(true);
    connection.begin(
        listener.tls(), Optional.ofNullable(server.clusterPorts).map(ClusterPorts::key));
  }

  private void scheduleCheck() {
    NetSettings settings = server.settings;
    long intervalMs =
        LongStream.of(settings.idleTimeoutMs(), settings.frameTimeoutMs(), settings.sendTimeoutMs())
            .filter(timeoutMs -> timeoutMs > 0)
            .map(timeoutMs -> Math.max(1, timeoutMs / CHECKS_PER_TIMEOUT))
            .reduce(MAX_CHECK_INTERVAL_MS, Math::min);
    Timers timers = server.data.timers();
    long delayNanos = TimeUnit.MILLISECONDS.toNanos(intervalMs);
    long dueNanos = timers.nanoTime() + delayNanos;
    nextCheck = timers.after(delayNanos, () -> afterNextRead(() -> check(intervalMs, dueNanos)));
  }

  /**
   * Runs {@code work} after the event loop has polled its sockets again. An ordinary task could run
   * before that poll, and miss what clients sent while the broker's process was stalled. Any
   * thread.
   */
  void afterNextRead(Runnable work) {
    var loop = (ContextInternal) context;
    loop.runOnContext(_ -> {
      var _ = loop.nettyEventLoop().schedule(() -> loop.dispatch(work), 0, TimeUnit.SECONDS);
    });
  }

  /**
   * Checks the connections' timeouts. A client's idle or stalled time is counted in checks rather
   * than by the clock, so a pause of the broker's process does not count against clients.
   *
   * <p>A punctual check adds {@code intervalMs}. A late check adds half of that, because the
   * network may have paused too. Half an interval alone closes no connection, but the halves add
   * up, so a broker that is always late still finds stalled clients.
   */
  private void check(long intervalMs, long dueNanos) {
    long now = server.data.timers().nanoTime();
    boolean late = TimeUnit.NANOSECONDS.toMillis(now - dueNanos) > intervalMs / 4;
    long countedMs = late ? Math.ceilDiv(intervalMs, 2) : intervalMs;
    List.copyOf(connections).forEach(connection -> connection.check(countedMs));
    server.dependencies.memory().trim();
    if (!drained.isDone()) {
      scheduleCheck();
    }
  }

  private void ended(Connection connection) {
    if (connections.remove(connection)) {
      server.table.remove(connection.id());
      server.data.observer().onConnection(false);
      completeIfDrained();
    }
  }

  /**
   * Stops accepting connections and requests, and lets in-flight requests finish. Any thread.
   *
   * @return a future that completes when every connection has closed
   */
  CompletableFuture<Void> drain() {
    context.runOnContext(ignored -> {
      stopping = true;
      List<Connection> open = List.copyOf(connections);
      // Close only the listening socket. Closing the NetServer would also close its
      // connections.
      open.forEach(Connection::stopListening);
      open.forEach(Connection::stop);
      completeIfDrained();
    });
    return drained;
  }

  /** Closes the remaining connections. Any thread. */
  void closeAll() {
    context.runOnContext(ignored ->
        List.copyOf(connections).forEach(connection -> connection.close(CloseReason.STOPPING)));
  }

  private void completeIfDrained() {
    if (stopping && connections.isEmpty()) {
      drained.complete(null);
    }
  }
}
