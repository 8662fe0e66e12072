package io.minikafka.cli;

import io.grpc.Attributes;
import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.NettyServerBuilder;
import io.minikafka.cli.command.AdminOption;
import io.minikafka.cli.option.BrokerOption;
import io.minikafka.client.ServerAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicInteger;

/** Serves one gRPC service on loopback, and counts its connections. */
public final class FakeAdmin implements AutoCloseable {
  private final AtomicInteger connections = new AtomicInteger();
  private final Server server;

  public FakeAdmin(BindableService service) throws IOException {
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(service)
            .addTransportFilter(
                new ServerTransportFilter() {
                  @Override
                  public Attributes transportReady(Attributes attributes) {
                    connections.incrementAndGet();
                    return attributes;
                  }
                })
            .build()
            .start();
  }

  public AdminOption option() {
    var broker = new BrokerOption();
    broker.timeoutSeconds = 60;
    return AdminOption.beside(broker, new ServerAddress("127.0.0.1", server.getPort()));
  }

  public int connections() {
    return connections.get();
  }

  @Override
  public void close() {
    server.shutdownNow();
  }
}
