package io.minikafka.net.http;

import io.netty.channel.ChannelConfig;
import io.netty.channel.WriteBufferWaterMark;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.net.impl.ConnectionBase;

/**
 * Sets how many unsent bytes a connection may hold. HTTP/2 splits a larger message into several
 * frames and writes, whatever frame size the client allows.
 */
public final class WriteBuffer {
  private WriteBuffer() {}

  public static void resize(HttpConnection connection, int bytes) {
    config(connection).setWriteBufferWaterMark(new WriteBufferWaterMark(bytes, bytes));
  }

  public static void reset(HttpConnection connection) {
    config(connection).setWriteBufferWaterMark(WriteBufferWaterMark.DEFAULT);
  }

  private static ChannelConfig config(HttpConnection connection) {
    return ((ConnectionBase) connection).channel().config();
  }
}
