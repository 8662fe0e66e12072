package io.minikafka.net;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.broker.api.Endpoint;
import io.minikafka.it.cluster.Node;
import io.minikafka.net.relay.RelayHandshake;
import io.minikafka.net.relay.RelayKey;
import io.minikafka.net.relay.Relays;
import io.minikafka.net.relay.Route;
import io.minikafka.net.socket.Resets;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Standbys in front of leaders that echo every byte. */
@Timeout(120)
@ExtendWith(BufferLeaks.class)
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs further loopback addresses")
class RelayTest {
  private static final InetAddress CLIENT = InetAddress.ofLiteral("127.0.0.9");
  private static final int MAX_CONNECTIONS = 4;

  private final Vertx vertx =
      Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1).setPreferNativeTransport(true));
  private final List<RelayHandshake.Addresses> relayed = new CopyOnWriteArrayList<>();
  private final List<Socket> sockets = new ArrayList<>();

  @AfterEach
  void stop() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
    vertx.close().toCompletionStage().toCompletableFuture().join();
  }

  @Test
  void theLeaderSeesBothAddressesOfTheClient() throws Exception {
    ClusterPorts standby = standby();
    Socket client = connect(standby);
    follow(standby, leader());
    assertEchoes(client, 1, 2, 3);
    assertEquals(client.getLocalSocketAddress(), relayed.getLast().remote());
    assertEquals(client.getRemoteSocketAddress(), relayed.getLast().local());
  }

  @Test
  void anotherKeyCannotNameAnAddress() throws Exception {
    Route wrong = route(leader(), RelayKey.generate());
    assertThrows(IOException.class, () -> standby().relays().follow(wrong));
    assertEquals(List.of(), relayed);
  }

  @Test
  void aDirectClientMayBeginLikeARelay() {
    var channel =
        new EmbeddedChannel(
            new RelayHandshake.Acceptor(RelayKey.generate(), relayed::add, Assertions::fail));
    channel.writeInbound(
        Unpooled.wrappedBuffer(new byte[] {-1, 'R'}), Unpooled.wrappedBuffer(new byte[] {1, 0}));
    ByteBuf passed = Unpooled.wrappedBuffer(channel.inboundMessages().toArray(ByteBuf[]::new));
    assertEquals(0xff520100, passed.readInt());
    passed.release();
  }

  @Test
  void aChangedHeaderLosesItsSignature() {
    RelayKey key = RelayKey.generate();
    String signed = key.sign("10.0.0.1 5 -");
    assertEquals(Optional.of("10.0.0.1 5 -"), key.verify(signed));
    assertEquals(Optional.empty(), key.verify(signed.replace(".1 ", ".2 ")));
    assertEquals(Optional.empty(), RelayKey.generate().verify(signed));
    assertEquals(Optional.empty(), key.verify(""));
  }

  @Test
  void eachNewLeaderEndsTheOldRelaysAndGetsTheWaitingClients() throws Exception {
    ClusterPorts standby = standby();
    follow(standby, leader());
    Socket first = connect(standby);
    assertEchoes(first, 1);
    standby.relays().pause();
    assertEchoes(first, 2);

    Socket second = connect(standby);
    follow(standby, leader());
    assertEquals(-1, first.getInputStream().read());
    assertEchoes(second, 3);

    standby.relays().pause();
    Socket third = connect(standby);
    third.getOutputStream().write(4);
    serve(standby);
    assertEquals(-1, second.getInputStream().read());
    assertEquals(4, third.getInputStream().read());
  }

  @Test
  void waitingClientsAreLimitedInTimeAndNumber() throws Exception {
    assertEquals(-1, connect(standby(50)).getInputStream().read());
    ClusterPorts standby = standby();
    for (int i = 0; i < MAX_CONNECTIONS; i++) {
      connect(standby);
    }
    assertEquals(-1, connect(standby).getInputStream().read());
  }

  @Test
  void aClientThatDoesNotReadIsSlowedDownAndLosesNothing() throws Exception {
    ClusterPorts standby = standby();
    follow(standby, leader());
    byte[] data = new byte[1 << 20];
    new Random(1).nextBytes(data);
    int rounds = 96;
    Socket slow = connect(standby);
    var writing =
        new FutureTask<>(() -> {
          for (int i = 0; i < rounds; i++) {
            slow.getOutputStream().write(data);
          }
          return true;
        });
    Thread.startVirtualThread(writing);
    assertThrows(TimeoutException.class, () -> writing.get(1, SECONDS));
    assertEchoes(connect(standby), 1);
    for (int i = 0; i < rounds; i++) {
      assertArrayEquals(data, slow.getInputStream().readNBytes(data.length));
    }
    assertTrue(writing.get());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void lastBytesOfADisconnectedClientReachASlowLeader(boolean resets) throws Exception {
    var received = new CompletableFuture<Integer>();
    ClusterPorts standby = standby(new Relays.Limits(MAX_CONNECTIONS, 16 << 10, 600_000));
    follow(standby, serve(standby(), () -> new SlowReader(received)));
    int bytes = 8 << 20;

    try (Socket client = connect(standby)) {
      client.getOutputStream().write(new byte[bytes]);
      if (resets) {
        Resets.afterLastByte(client);
      }
    }

    assertEquals(bytes, received.get());
  }

  private ClusterPorts standby() throws IOException {
    return standby(600_000);
  }

  private ClusterPorts standby(long waitMs) throws IOException {
    return standby(new Relays.Limits(MAX_CONNECTIONS, 256 << 10, waitMs));
  }

  private ClusterPorts standby(Relays.Limits limits) throws IOException {
    var listener = new Listener("A", "127.0.0.1", 0, Optional.empty(), Endpoint.DEFAULT.logins());
    var ports = new ClusterPorts(vertx, List.of(listener), limits);
    ports.setOpen(true);
    return ports;
  }

  private ClusterPorts leader() throws IOException {
    return serve(standby());
  }

  private ClusterPorts serve(ClusterPorts ports) throws IOException {
    return serve(ports, Echo::new);
  }

  private ClusterPorts serve(ClusterPorts ports, Supplier<ChannelHandler> handler)
      throws IOException {
    ports.serve((_, channel) -> {
      channel
          .pipeline()
          .addLast(
              new RelayHandshake.Acceptor(
                  ports.key(),
                  relayed::add,
                  () -> {
                    var _ = channel.close();
                  }),
              handler.get());
      channel.config().setAutoRead(true);
    });
    return ports;
  }

  /** Retries as a broker does, because a handshake can time out on a busy machine. */
  private static void follow(ClusterPorts standby, ClusterPorts leader) throws Exception {
    Node.await(
        "the route",
        () -> {
          try {
            standby.relays().follow(route(leader, leader.key()));
            return true;
          } catch (IOException _) {
            return false;
          }
        });
  }

  private static Route route(ClusterPorts leader, RelayKey key) throws IOException {
    var address = Route.address("127.0.0.1:" + leader.port("A"));
    return Route.decode(
        new Route("leader", key, 0, address, "", Map.of(Route.DEFAULT_LISTENER, address)).encode());
  }

  private Socket connect(ClusterPorts ports) throws IOException {
    sockets.add(new Socket(InetAddress.getLoopbackAddress(), ports.port("A"), CLIENT, 0));
    sockets.getLast().setSoTimeout(60_000);
    return sockets.getLast();
  }

  private static void assertEchoes(Socket client, int... bytes) throws IOException {
    for (int one : bytes) {
      client.getOutputStream().write(one);
      assertEquals(one, client.getInputStream().read());
    }
  }

  /** Pauses after each read, and reports the total of a connection that has sent anything. */
  private static final class SlowReader extends ChannelInboundHandlerAdapter {
    private final CompletableFuture<Integer> total;
    private int bytes;

    SlowReader(CompletableFuture<Integer> total) {
      this.total = total;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      bytes += ((ByteBuf) message).readableBytes();
      ((ByteBuf) message).release();
      var config = context.channel().config().setAutoRead(false);
      var _ = context.executor().schedule(() -> config.setAutoRead(true), 2, MILLISECONDS);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      if (bytes > 0) {
        total.complete(bytes);
      }
    }
  }

  private static final class Echo extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      context.channel().config().setAutoRead(false);
      context.writeAndFlush(message).addListener(_ -> context.channel().config().setAutoRead(true));
    }
  }
}
