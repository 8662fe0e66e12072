package io.minikafka.net.http;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.net.JdkSSLEngineOptions;
import io.vertx.core.spi.tls.SslContextFactory;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;

/**
 * Gives each new HTTPS connection the current certificate. Replaces {@code updateSSLOptions}, which
 * in Vert.x 4.5 drops the connections that arrive while it runs. Any thread.
 */
public final class RotatingSslContext extends SslContext {
  private final Supplier<SSLContext> source;
  private final ApplicationProtocolConfig alpn;
  private final ClientAuth clientAuth;

  private RotatingSslContext(HttpServerOptions options, Supplier<SSLContext> source) {
    this.source = source;
    this.alpn =
        new ApplicationProtocolConfig(
            Protocol.ALPN,
            SelectorFailureBehavior.FATAL_ALERT,
            SelectedListenerFailureBehavior.FATAL_ALERT,
            options.getAlpnVersions().stream().map(HttpVersion::alpnName).toList());
    this.clientAuth =
        switch (options.getClientAuth()) {
          case NONE -> ClientAuth.NONE;
          case REQUEST -> ClientAuth.OPTIONAL;
          case REQUIRED -> ClientAuth.REQUIRE;
        };
  }

  /** Makes a server with these options call {@code source} for each connection. */
  public static void install(HttpServerOptions options, Supplier<SSLContext> source) {
    options.setSslEngineOptions(
        new JdkSSLEngineOptions() {
          @Override
          public SslContextFactory sslContextFactory() {
            return () -> new RotatingSslContext(options, source);
          }

          @Override
          public JdkSSLEngineOptions copy() {
            return this;
          }
        });
  }

  private SslContext current() {
    SSLContext context = source.get();
    return new JdkSslContext(
        context,
        isClient(),
        List.of(context.getDefaultSSLParameters().getCipherSuites()),
        IdentityCipherSuiteFilter.INSTANCE,
        alpn,
        clientAuth,
        /* protocols= */ null, // Vert.x sets them on each engine.
        /* startTls= */ false);
  }

  @Override
  public boolean isClient() {
    return false;
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator) {
    return current().newEngine(allocator);
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator, String peerHost, int peerPort) {
    return current().newEngine(allocator, peerHost, peerPort);
  }

  @Override
  public List<String> cipherSuites() {
    return current().cipherSuites();
  }

  @Override
  @SuppressWarnings("deprecation") // The abstract method has a deprecated return type.
  public io.netty.handler.ssl.ApplicationProtocolNegotiator applicationProtocolNegotiator() {
    return current().applicationProtocolNegotiator();
  }

  @Override
  public SSLSessionContext sessionContext() {
    return current().sessionContext();
  }
}
