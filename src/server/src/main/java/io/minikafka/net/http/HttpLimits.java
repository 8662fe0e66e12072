package io.minikafka.net.http;

import io.netty.bootstrap.ChannelInitializerExtension;
import io.netty.channel.Channel;
import io.vertx.core.net.impl.ConnectionBase;
import java.util.Optional;

/**
 * Puts the bounds of the HTTP port before everything that decodes it: whoever serves HTTP counts a
 * connection only after its first bytes. Netty makes one of these, by the name in {@code
 * META-INF/services}, and asks it at every connection that any listener of the process accepts; the
 * data port, which has bounds of its own, takes its connections out again ({@link #exempt}).
 *
 * <p>Does nothing before {@link #set}, which must come before anything listens.
 *
 * <p><b>Threads.</b> Any.
 */
public final class HttpLimits extends ChannelInitializerExtension {
  /** For the one that Netty makes; constant once the process listens. */
  private static volatile Optional<HttpConnections> connections = Optional.empty();

  private static volatile Optional<CallMemory> callMemory = Optional.empty();

  /** From now on all connections but those of the data port are counted in {@code all}. */
  public static void set(HttpConnections all) {
    connections = Optional.of(all);
    System.setProperty(EXTENSIONS_SYSTEM_PROPERTY, "serviceload");
  }

  /** From now on the calls of new connections are counted in {@code memory}. */
  public static void limitCalls(CallMemory memory) {
    callMemory = Optional.of(memory);
  }

  @Override
  public void postInitializeServerChildChannel(Channel accepted) {
    connections.ifPresent(all -> install(accepted, all));
  }

  static void install(Channel accepted, HttpConnections all) {
    HttpConnection connection = new HttpConnection(all);
    callMemory.ifPresent(memory -> connection.countCalls(accepted, memory));
    accepted.pipeline().addFirst(connection);
    all.accepted(connection, accepted.parent());
  }

  /** Unlike Vert.x's close handler, this does not replace an earlier action. */
  public static void onClose(io.vertx.core.http.HttpConnection connection, Runnable action) {
    ((ConnectionBase) connection).channel().closeFuture().addListener(_ -> action.run());
  }

  /** Takes a connection out that has bounds of its own, before it counts. On its event loop. */
  public static void exempt(Channel accepted) {
    HttpConnection connection = accepted.pipeline().get(HttpConnection.class);
    if (connection != null) {
      connection.exempt(accepted.pipeline());
    }
  }
}
