package io.minikafka.cli.command;

import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.util.concurrent.DefaultThreadFactory;

/**
 * Lets the broker send large HTTP/2 frames. In frames of the default 16 KiB, a download takes both
 * sides much more CPU time. gRPC has no option for the size, so this handler announces it.
 */
final class LargeFrames extends ChannelInboundHandlerAdapter {
  static final int MAX_FRAME_BYTES = 512 << 10;

  /** gRPC accepts a channel factory only together with an event loop. */
  private static final EventLoopGroup LOOP =
      new NioEventLoopGroup(1, new DefaultThreadFactory("download", /* daemon= */ true));

  private LargeFrames() {}

  static void enable(NettyChannelBuilder builder) {
    builder.eventLoopGroup(LOOP).channelFactory(LargeFrames::newChannel);
  }

  private static Channel newChannel() {
    Channel channel = new NioSocketChannel();
    channel.pipeline().addFirst(new LargeFrames());
    return channel;
  }

  /** gRPC adds the HTTP/2 codec only after the TLS handshake. The codec flushes after each read. */
  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) {
    ChannelHandlerContext codec = ctx.pipeline().context(Http2ConnectionHandler.class);
    if (codec != null && codec.handler() instanceof Http2ConnectionHandler http2) {
      var settings = new Http2Settings().maxFrameSize(MAX_FRAME_BYTES);
      var _ = http2.encoder().writeSettings(codec, settings, codec.newPromise());
      ctx.pipeline().remove(this);
    }
    ctx.fireChannelReadComplete();
  }
}
