package io.minikafka.net.relay;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.Promise;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.List;
import java.util.function.Consumer;

/**
 * The start of a relayed connection, before TLS.
 *
 * <ol>
 *   <li>The standby sends {@link #MAGIC}.
 *   <li>The leader sends a random challenge, so that a recorded handshake is useless.
 *   <li>The standby sends both addresses of the client's connection, signed with the challenge.
 *   <li>The leader sends one byte. Until then the standby reads nothing from the client, and can
 *       still try another leader.
 * </ol>
 */
public final class RelayHandshake {
  /** A negative frame length in either byte order, and not the start of a TLS record. */
  private static final byte[] MAGIC = {-1, 'R', 1, -1};

  private static final int CHALLENGE_BYTES = 16;
  private static final int IP_BYTES = 16;
  private static final int ADDRESSES_BYTES = 2 * (IP_BYTES + Short.BYTES);

  private RelayHandshake() {}

  /** The ends of a client's connection to the standby. */
  public record Addresses(InetSocketAddress local, InetSocketAddress remote) {
    private byte[] encode() {
      ByteBuffer out = ByteBuffer.allocate(ADDRESSES_BYTES);
      for (InetSocketAddress address : List.of(local, remote)) {
        byte[] ip = address.getAddress().getAddress();
        if (ip.length < IP_BYTES) {
          // The prefix of an IPv4-mapped address.
          out.putLong(0).putInt(0xffff);
        }
        out.put(ip).putShort((short) address.getPort());
      }
      return out.array();
    }

    private static InetSocketAddress read(ByteBuffer in) throws UnknownHostException {
      byte[] ip = new byte[IP_BYTES];
      in.get(ip);
      return new InetSocketAddress(
          InetAddress.getByAddress(ip), Short.toUnsignedInt(in.getShort()));
    }
  }

  private static void send(ChannelHandlerContext context, byte[]... parts) {
    var _ = context.writeAndFlush(Unpooled.wrappedBuffer(parts));
  }

  /** Returns whether the message is complete. */
  private static boolean fill(ByteBuffer message, ByteBuf in) {
    while (message.hasRemaining() && in.isReadable()) {
      message.put(in.readByte());
    }
    return !message.hasRemaining();
  }

  /**
   * The leader's side. It removes itself after the handshake, or at a direct client's first bytes.
   */
  public static final class Acceptor extends ChannelInboundHandlerAdapter {
    private final RelayKey key;
    private final Consumer<Addresses> relayed;
    private final Runnable refused;
    private final ByteBuffer signed =
        ByteBuffer.allocate(ADDRESSES_BYTES + RelayKey.SIGNATURE_BYTES);
    private byte[] challenge = {};
    private int matched;

    /**
     * @param refused must close the connection
     */
    public Acceptor(RelayKey key, Consumer<Addresses> relayed, Runnable refused) {
      this.key = key;
      this.relayed = relayed;
      this.refused = refused;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws IOException {
      ByteBuf in = (ByteBuf) message;
      int earlier = matched;
      for (; matched < MAGIC.length && matched - earlier < in.readableBytes(); matched++) {
        if (in.getByte(in.readerIndex() + matched - earlier) != MAGIC[matched]) {
          context.pipeline().remove(this);
          if (earlier > 0) {
            context.fireChannelRead(
                context.alloc().ioBuffer(earlier).writeBytes(MAGIC, 0, earlier));
          }
          context.fireChannelRead(in);
          return;
        }
      }
      boolean complete = fill(signed, in.skipBytes(matched - earlier));
      in.release();
      if (earlier < MAGIC.length && matched == MAGIC.length) {
        challenge = RelayKey.randomBytes(CHALLENGE_BYTES);
        send(context, challenge);
      }
      if (complete) {
        verify(context);
      }
    }

    private void verify(ChannelHandlerContext context) throws IOException {
      byte[] addresses = new byte[ADDRESSES_BYTES];
      byte[] signature = new byte[RelayKey.SIGNATURE_BYTES];
      signed.flip().get(addresses).get(signature);
      if (!MessageDigest.isEqual(key.signature(MAGIC, challenge, addresses), signature)) {
        refused.run();
        return;
      }
      ByteBuffer in = ByteBuffer.wrap(addresses);
      relayed.accept(new Addresses(Addresses.read(in), Addresses.read(in)));
      send(context, new byte[1]);
      context.pipeline().remove(this);
    }
  }

  /** The standby's side. */
  static final class Initiator extends ChannelInboundHandlerAdapter {
    private final RelayKey key;
    private final byte[] addresses;
    private final Promise<Channel> accepted;
    private final ByteBuffer challenge = ByteBuffer.allocate(CHALLENGE_BYTES);

    Initiator(RelayKey key, Addresses client, Promise<Channel> accepted) {
      this.key = key;
      this.addresses = client.encode();
      this.accepted = accepted;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
      send(context, MAGIC);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      ByteBuf in = (ByteBuf) message;
      if (!challenge.hasRemaining()) {
        context.pipeline().remove(this);
        accepted.trySuccess(context.channel());
      } else if (fill(challenge, in)) {
        send(context, addresses, key.signature(MAGIC, challenge.array(), addresses));
      }
      in.release();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      accepted.tryFailure(new IOException("the connection was closed"));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      accepted.tryFailure(cause);
    }
  }
}
