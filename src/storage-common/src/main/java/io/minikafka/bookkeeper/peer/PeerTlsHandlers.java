package io.minikafka.bookkeeper.peer;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslHandler;
import java.util.Objects;
import javax.net.ssl.SSLEngine;
import org.apache.bookkeeper.conf.AbstractConfiguration;
import org.apache.bookkeeper.tls.SecurityHandlerFactory;
import org.jspecify.annotations.Nullable;

/**
 * Gives BookKeeper's connections the TLS of a {@link PeerTls}. BookKeeper's own factory needs
 * Bouncy Castle. BookKeeper instantiates this class by name.
 */
public final class PeerTlsHandlers implements SecurityHandlerFactory {
  private static final String TLS_PROPERTY = "minikafkaTls";

  private @Nullable PeerTls tls;

  /** Turns TLS on for a client or a bookie. */
  public static void enable(AbstractConfiguration<?> conf, PeerTls tls) {
    conf.setTLSProviderFactoryClass(PeerTlsHandlers.class.getName());
    conf.setProperty(TLS_PROPERTY, tls);
  }

  @Override
  public String getHandlerName() {
    return "tls";
  }

  @Override
  @SuppressWarnings("rawtypes") // As in the interface.
  public void init(NodeType type, AbstractConfiguration conf, ByteBufAllocator allocator) {
    tls = (PeerTls) conf.getProperty(TLS_PROPERTY);
  }

  /** For a bookie, which confirms the client's StartTLS request in plaintext. */
  @Override
  public SslHandler newTLSHandler() {
    SSLEngine engine = Objects.requireNonNull(tls).context().createSSLEngine();
    engine.setUseClientMode(false);
    engine.setNeedClientAuth(true);
    return new SslHandler(engine, /* startTls= */ true);
  }

  /** For a client. */
  @Override
  public SslHandler newTLSHandler(String host, int port) {
    SSLEngine engine = Objects.requireNonNull(tls).context().createSSLEngine(host, port);
    engine.setUseClientMode(true);
    engine.setSSLParameters(PeerTls.verifyingHost(engine.getSSLParameters()));
    return new SslHandler(engine);
  }
}
