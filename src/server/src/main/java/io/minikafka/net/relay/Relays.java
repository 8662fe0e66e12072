package io.minikafka.net.relay;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.impl.VertxInternal;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes each new connection to the leader: another broker, or this one once it serves. While there
 * is none, the connection waits unread. Any thread.
 */
public final class Relays {
  private static final System.Logger LOG = System.getLogger(Relays.class.getName());
  private static final long HANDSHAKE_TIMEOUT_MS = 2_000;
  private static final long RETRY_MS = 100;

  private final VertxInternal vertx;
  private final Limits limits;
  private final RelayMemory memory;
  private final Set<Client> clients = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean warnedOfLimit = new AtomicBoolean();
  private volatile @Nullable Target target;
  private volatile @Nullable BiConsumer<String, Channel> server;
  private volatile boolean timedOut;

  /**
   * @param waitMs how long a connection may wait for a leader
   */
  public record Limits(int maxConnections, long memoryBytes, long waitMs) {}

  private record Target(RelayKey key, Map<String, InetSocketAddress> listeners) {}

  public Relays(Vertx vertx, Limits limits) {
    this.vertx = (VertxInternal) vertx;
    this.limits = limits;
    this.memory = new RelayMemory(limits.memoryBytes, 2 * limits.maxConnections);
  }

  /**
   * Relays to this leader from now on, and closes the relays to others, whose machine may be gone.
   * Blocks to test a new or failing route, because a wrong one could lead back to this broker.
   */
  public void follow(Route route) throws IOException {
    Target known = target;
    if (known != null && known.key.equals(route.key()) && !timedOut) {
      return;
    }
    target = null;
    clients.forEach(client -> client.closeUnlessRelayedWith(route.key()));
    Map<String, InetSocketAddress> resolved = new HashMap<>();
    for (var listener : route.listeners().entrySet()) {
      resolved.put(listener.getKey(), probe(listener.getValue(), route.key()));
    }
    timedOut = false;
    target = new Target(route.key(), resolved);
  }

  private InetSocketAddress probe(InetSocketAddress named, RelayKey key) throws IOException {
    var address =
        new InetSocketAddress(InetAddress.getByName(named.getHostString()), named.getPort());
    Future<Channel> result =
        connect(
                vertx.getEventLoopGroup().next(),
                address,
                key,
                new RelayHandshake.Addresses(address, address))
            .awaitUninterruptibly();
    if (!result.isSuccess()) {
      throw new IOException(
          "%s:%d: %s"
              .formatted(named.getHostString(), named.getPort(), result.cause().getMessage()),
          result.cause());
    }
    var _ = result.getNow().close();
    return address;
  }

  /**
   * Makes new connections wait. Relayed ones continue, so that a stopping leader can drain them.
   */
  public void pause() {
    target = null;
  }

  /** Gives waiting and new connections to this broker's own server, and closes the relayed ones. */
  public void serveLocally(RelayKey ownKey, BiConsumer<String, Channel> ownServer) {
    server = ownServer;
    target = null;
    clients.forEach(client -> client.closeUnlessRelayedWith(ownKey));
  }

  /** Call it on the channel's event loop, before anything is read. */
  public void accept(String listener, Channel channel) {
    var local = server;
    if (local != null) {
      local.accept(listener, channel);
    } else if (clients.size() < limits.maxConnections) {
      new Client(listener, channel).start();
    } else {
      if (!warnedOfLimit.getAndSet(true)) {
        LOG.log(
            System.Logger.Level.WARNING,
            "This standby has {0} connections and closes further ones; see minikafka.net.max-connections",
            limits.maxConnections);
      }
      var _ = channel.close();
    }
  }

  private Future<Channel> connect(
      EventLoop loop, InetSocketAddress leader, RelayKey key, RelayHandshake.Addresses client) {
    Promise<Channel> accepted = loop.newPromise();
    ChannelFuture connecting =
        new Bootstrap()
            .group(loop)
            .channelFactory(vertx.transport().channelFactory(false))
            .option(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
            .option(ChannelOption.RCVBUF_ALLOCATOR, memory)
            .option(ChannelOption.TCP_NODELAY, true)
            .option(ChannelOption.SO_KEEPALIVE, true)
            .handler(new RelayHandshake.Initiator(key, client, accepted))
            .connect(leader);
    connecting.addListener(done -> {
      if (!done.isSuccess()) {
        accepted.tryFailure(done.cause());
      }
    });
    var timeout =
        loop.schedule(
            () -> accepted.tryFailure(new IOException("timed out")),
            HANDSHAKE_TIMEOUT_MS,
            MILLISECONDS);
    return accepted.addListener(done -> {
      timeout.cancel(false);
      if (!done.isSuccess() && connecting.channel().isRegistered()) {
        var _ = connecting.channel().close();
      }
    });
  }

  /** One connection, on its event loop. As a handler it sees a reset while the connection waits. */
  private final class Client extends ChannelInboundHandlerAdapter {
    private final String listener;
    private final Channel channel;
    private final EventLoop loop;
    private final Future<?> deadline;
    private @Nullable RelayKey relayedWith;
    private @Nullable Channel toLeader;

    Client(String listener, Channel channel) {
      this.listener = listener;
      this.channel = channel;
      this.loop = channel.eventLoop();
      this.deadline =
          loop.schedule(
              () -> {
                timedOut = true;
                var _ = channel.close();
              },
              limits.waitMs,
              MILLISECONDS);
    }

    void start() {
      clients.add(this);
      channel.pipeline().addLast(this);
      attempt();
    }

    private void attempt() {
      var local = server;
      Target leader = target;
      InetSocketAddress address = leader == null ? null : leader.listeners.get(listener);
      if (!channel.isActive() || (leader != null && address == null)) {
        leave();
        var _ = channel.close();
      } else if (local != null) {
        leave();
        channel.pipeline().remove(this);
        local.accept(listener, channel);
      } else if (leader != null && address != null) {
        var ends =
            new RelayHandshake.Addresses(
                (InetSocketAddress) channel.localAddress(),
                (InetSocketAddress) channel.remoteAddress());
        Future<Channel> connected = connect(loop, address, leader.key, ends);
        connected.addListener(_ -> relay(leader, connected.getNow()));
      } else {
        retryLater();
      }
    }

    private void relay(Target leader, @Nullable Channel upstream) {
      if (upstream == null) {
        retryLater();
      } else if (!channel.isActive() || !leader.equals(target)) {
        var _ = upstream.close();
        retryLater();
      } else {
        deadline.cancel(false);
        relayedWith = leader.key;
        toLeader = upstream;
        upstream.closeFuture().addListener(_ -> channel.closeFuture().addListener(_ -> leave()));
        channel.pipeline().remove(this);
        RelayHandler.start(channel, upstream, memory);
      }
    }

    private void retryLater() {
      var _ = loop.schedule(this::attempt, RETRY_MS, MILLISECONDS);
    }

    private void leave() {
      deadline.cancel(false);
      clients.remove(this);
    }

    /** Any thread. */
    void closeUnlessRelayedWith(RelayKey key) {
      loop.execute(() -> {
        if (toLeader != null && !key.equals(relayedWith)) {
          var _ = channel.close();
          var _ = toLeader.close();
        }
      });
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      var _ = context.close();
    }
  }
}
