package io.minikafka.net.http;

import io.netty.bootstrap.ChannelInitializerExtension;
import io.netty.channel.Channel;
import io.vertx.core.net.impl.ConnectionBase;
import java.util.Optional;

/**
 * Installs the limits of the HTTP port on each connection as soon as it is accepted. The HTTP
 * server counts a connection only after its first bytes, so it cannot limit clients that connect
 * and send nothing. This class therefore adds an {@link HttpConnection} ahead of all decoders.
 *
 * <p>Netty loads this class from {@code META-INF/services}, and calls it for every connection that
 * any listener of the process accepts. The data port has its own limits, so it removes its
 * connections again with {@link #exempt}.
 *
 * <p>The class does nothing until {@link #set} is called, which must happen before any listener
 * starts. Thread-safe.
 */
public final class HttpLimits extends ChannelInitializerExtension {
  /**
   * This is static because Netty creates the instance. It does not change once the process listens.
   */
  private static volatile Optional<HttpConnections> connections = Optional.empty();

  private static volatile Optional<CallMemory> callMemory = Optional.empty();

  /** Counts all later connections in {@code all}, except those passed to {@link #exempt}. */
  public static void set(HttpConnections all) {
    connections = Optional.of(all);
    System.setProperty(EXTENSIONS_SYSTEM_PROPERTY, "serviceload");
  }

  /** Counts the calls of all later connections in {@code memory}. */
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

  /**
   * Runs the action when the connection closes. Unlike Vert.x's close handler, this does not
   * replace an earlier action.
   */
  public static void onClose(io.vertx.core.http.HttpConnection connection, Runnable action) {
    ((ConnectionBase) connection).channel().closeFuture().addListener(_ -> action.run());
  }

  /**
   * Stops or resumes reading the socket. A paused request would instead buffer up to 128 KiB more
   * on the heap, where no limit counts them.
   */
  public static void setReading(io.vertx.core.http.HttpConnection connection, boolean reading) {
    if (reading) {
      ((ConnectionBase) connection).doResume();
    } else {
      ((ConnectionBase) connection).doPause();
    }
  }

  /**
   * Removes these limits from a connection that has its own. Call it on the connection's event
   * loop, before the connection becomes active and is counted.
   */
  public static void exempt(Channel accepted) {
    HttpConnection connection = accepted.pipeline().get(HttpConnection.class);
    if (connection != null) {
      connection.exempt(accepted.pipeline());
    }
  }
}
