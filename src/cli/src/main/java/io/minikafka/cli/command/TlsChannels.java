package io.minikafka.cli.command;

import io.grpc.netty.NettyChannelBuilder;
import io.minikafka.client.ServerAddress;
import io.minikafka.client.Tls;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.cert.CertificateException;
import java.util.Optional;
import javax.net.ssl.SSLSocket;

/** gRPC over TLS. A class of its own, so that plaintext commands do not load it. */
final class TlsChannels {
  private TlsChannels() {}

  static NettyChannelBuilder builder(String target, Tls tls, Optional<String> serverName) {
    var http2 =
        new ApplicationProtocolConfig(
            ApplicationProtocolConfig.Protocol.ALPN,
            ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
            ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
            "h2");
    var context =
        new JdkSslContext(
            tls.context(),
            /* isClient= */ true,
            null,
            IdentityCipherSuiteFilter.INSTANCE,
            http2,
            ClientAuth.NONE,
            null,
            /* startTls= */ false);
    var builder = NettyChannelBuilder.forTarget(target).sslContext(context);
    serverName.ifPresent(builder::overrideAuthority);
    return builder;
  }

  /** The HTTPS port just drops a plaintext connection, so only a handshake can identify it. */
  static boolean speaksTls(ServerAddress address, int timeoutMs) {
    try (var socket = (SSLSocket) Tls.system().context().getSocketFactory().createSocket()) {
      socket.connect(new InetSocketAddress(address.host(), address.port()), timeoutMs);
      socket.setSoTimeout(timeoutMs);
      socket.startHandshake();
      return true;
    } catch (IOException e) {
      return e.getCause() instanceof CertificateException;
    }
  }
}
