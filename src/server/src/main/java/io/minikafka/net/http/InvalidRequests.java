package io.minikafka.net.http;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseEncoder;

/**
 * Adds a JSON message to the empty response with which Vert.x or Quarkus refuses an HTTP/1 request
 * that it cannot parse. Such a request reaches no route, and Quarkus has no setting for its
 * handler.
 *
 * <p>The codec joins the pipeline after this handler, once the protocol is known. This handler then
 * replaces itself with one that follows the codec. Event loop only.
 */
final class InvalidRequests extends ChannelInboundHandlerAdapter {
  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ChannelHandlerContext encoder = context.pipeline().context(HttpResponseEncoder.class);
    if (encoder != null) {
      context.pipeline().addAfter(encoder.name(), null, new Explainer());
    }
    context.pipeline().remove(this);
    context.fireChannelRead(message);
  }

  private static final class Explainer extends ChannelDuplexHandler {
    private boolean isHead;

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      if (message instanceof HttpRequest request) {
        isHead = request.method().equals(HttpMethod.HEAD);
      }
      context.fireChannelRead(message);
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
      var _ =
          context.write(
              !isHead && message instanceof FullHttpResponse response ? explain(response) : message,
              promise);
    }

    private static FullHttpResponse explain(FullHttpResponse empty) {
      String why =
          switch (empty.status().code()) {
            case 400 -> "The URL or a header is malformed";
            case 414 -> "The URL is too long";
            case 431 -> "The headers are too large";
            default -> null;
          };
      if (why == null || empty.content().isReadable()) {
        return empty;
      }
      byte[] json = "{\"message\":\"%s\"}".formatted(why).getBytes(US_ASCII);
      var response =
          new DefaultFullHttpResponse(
              empty.protocolVersion(), empty.status(), Unpooled.wrappedBuffer(json));
      response
          .headers()
          .set(empty.headers())
          .set(HttpHeaderNames.CONTENT_TYPE, "application/json")
          .setInt(HttpHeaderNames.CONTENT_LENGTH, json.length);
      empty.release();
      return response;
    }
  }
}
