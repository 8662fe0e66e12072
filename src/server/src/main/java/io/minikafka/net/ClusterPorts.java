package io.minikafka.net;

import io.minikafka.net.http.HttpLimits;
import io.minikafka.net.relay.RelayKey;
import io.minikafka.net.relay.Relays;
import io.minikafka.net.relay.Route;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.vertx.core.Vertx;
import io.vertx.core.impl.VertxInternal;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/**
 * The listening sockets of a broker in a cluster. They stay open when a standby takes over, so that
 * no connection is refused meanwhile. Opening and closing block, so do not call them on an event
 * loop.
 */
public final class ClusterPorts {
  private final VertxInternal vertx;
  private final Map<String, Listener> byRouteName = new LinkedHashMap<>();
  private final Relays relays;
  private final RelayKey key = RelayKey.generate();
  private final Map<String, Integer> ports = new ConcurrentHashMap<>();

  // Guarded by this.
  private final List<Channel> sockets = new ArrayList<>();
  private boolean standby = true;

  /**
   * @param listeners all listeners, starting with the default listener
   */
  public ClusterPorts(Vertx vertx, List<Listener> listeners, Relays.Limits limits) {
    this.vertx = (VertxInternal) vertx;
    this.relays = new Relays(vertx, limits);
    listeners.forEach(
        one -> byRouteName.put(byRouteName.isEmpty() ? Route.DEFAULT_LISTENER : one.name(), one));
  }

  public Relays relays() {
    return relays;
  }

  public RelayKey key() {
    return key;
  }

  /** The port that a listener was last bound to; 0 before that. Never blocks. */
  public int port(String listener) {
    return ports.getOrDefault(listener, 0);
  }

  public synchronized boolean isOpen() {
    return !sockets.isEmpty();
  }

  /** Opens or closes all ports of a standby. Has no effect once the broker serves or stops. */
  public synchronized void setOpen(boolean open) throws Listener.BindFailure {
    if (standby && !open) {
      unbind();
    } else if (standby && sockets.isEmpty()) {
      for (var entry : byRouteName.entrySet()) {
        bind(entry.getKey(), entry.getValue());
      }
    }
  }

  /**
   * Ends standby mode. Each new connection then goes to {@code server}, on the connection's event
   * loop and before any input is read.
   */
  synchronized void serve(BiConsumer<Listener, Channel> server) throws Listener.BindFailure {
    setOpen(true);
    standby = false;
    relays.serveLocally(
        key,
        (name, channel) -> server.accept(Objects.requireNonNull(byRouteName.get(name)), channel));
  }

  /** Stops listening for good. Open connections continue. */
  public synchronized void close() {
    standby = false;
    unbind();
  }

  private void bind(String routeName, Listener listener) throws Listener.BindFailure {
    var initializer =
        new ChannelInitializer<Channel>() {
          @Override
          protected void initChannel(Channel accepted) {
            HttpLimits.exempt(accepted);
            // Wait until the channel's registration has finished, because it may move to another
            // event loop.
            accepted.eventLoop().execute(() -> relays.accept(routeName, accepted));
          }
        };
    ChannelFuture bound =
        new ServerBootstrap()
            .group(vertx.getAcceptorEventLoopGroup(), vertx.getEventLoopGroup())
            .channelFactory(vertx.transport().serverChannelFactory(false))
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
            .childOption(ChannelOption.AUTO_READ, false)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.SO_KEEPALIVE, true)
            .childHandler(initializer)
            .bind(listener.host(), listener.port())
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      unbind();
      throw new Listener.BindFailure(listener.name(), bound.cause());
    }
    sockets.add(bound.channel());
    ports.put(listener.name(), ((InetSocketAddress) bound.channel().localAddress()).getPort());
  }

  private void unbind() {
    sockets.forEach(socket -> socket.close().awaitUninterruptibly());
    sockets.clear();
  }
}
