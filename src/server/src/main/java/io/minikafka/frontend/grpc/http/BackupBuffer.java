package io.minikafka.frontend.grpc.http;

import io.minikafka.admin.v1.BackupServiceGrpc;
import io.minikafka.net.http.WriteBuffer;
import io.vertx.core.http.HttpConnection;
import io.vertx.ext.web.RoutingContext;

/**
 * Lets a connection write each chunk of a backup at once, instead of 64 KiB at a time. Only one
 * backup runs at a time, and its unsent chunks count in {@code ResponseMemory}.
 */
final class BackupBuffer {
  /** A usual chunk of 256 KiB, with its framing. */
  private static final int BYTES = 272 << 10;

  private static final String PATH = "/" + BackupServiceGrpc.getCreateMethod().getFullMethodName();

  private BackupBuffer() {}

  /** Call it on the event loop, for a request that has passed authentication. */
  static void enlargeFor(RoutingContext routing) {
    if (PATH.equals(routing.request().path())) {
      HttpConnection connection = routing.request().connection();
      WriteBuffer.resize(connection, BYTES);
      routing.addEndHandler(_ -> WriteBuffer.reset(connection));
    }
  }
}
