package io.minikafka.app.tls;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslCachingX509KeyManagerFactory;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.security.PublicKey;
import java.security.interfaces.ECKey;
import java.security.interfaces.RSAKey;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/** Netty's BoringSSL, which encrypts for less CPU time than the JDK. Any thread. */
final class BoringSsl {
  /** The default of 20,480 does not fit a small pod. */
  private static final int CACHED_SESSIONS = 128;

  private BoringSsl() {}

  /** Why BoringSSL cannot serve every client that the JDK would; empty if it can. */
  static Optional<String> limitation(PublicKey brokerKey, boolean clientCertificates) {
    if (clientCertificates) {
      // Netty cannot enable them, and a CA's key says nothing about the keys that it signs.
      return Optional.of("BoringSSL does not accept client certificates with P-521 or EdDSA keys");
    }
    if (!(brokerKey instanceof RSAKey || brokerKey instanceof ECKey)) {
      return Optional.of("BoringSSL needs an RSA or EC key");
    }
    return Optional.ofNullable(OpenSsl.unavailabilityCause())
        .map(cause -> "BoringSSL is not available: " + cause.getMessage());
  }

  /**
   * The garbage collector frees the native context after its last engine.
   *
   * @param ciphers the JDK's, so that its security policy applies
   */
  static Supplier<SSLEngine> engines(KeyManagerFactory identity, List<String> ciphers)
      throws SSLException {
    SslContext context =
        SslContextBuilder.forServer(new OpenSslCachingX509KeyManagerFactory(identity))
            .sslProvider(SslProvider.OPENSSL)
            .ciphers(ciphers, SupportedCipherSuiteFilter.INSTANCE)
            // The default would load and trust the system's CAs.
            .trustManager(List.of())
            .sessionCacheSize(CACHED_SESSIONS)
            .build();
    return () -> context.newEngine(UnpooledByteBufAllocator.DEFAULT);
  }
}
