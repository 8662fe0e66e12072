package io.minikafka.app.tls;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslCachingX509KeyManagerFactory;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.netty.handler.ssl.util.KeyManagerFactoryWrapper;
import java.security.PublicKey;
import java.security.Security;
import java.security.interfaces.ECKey;
import java.security.interfaces.RSAKey;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509KeyManager;

/** Netty's BoringSSL, which encrypts for less CPU time than the JDK. Any thread. */
final class BoringSsl {
  /** The default of 20,480 does not fit a small pod. */
  private static final int CACHED_SESSIONS = 128;

  /**
   * The entries of {@code jdk.tls.disabledAlgorithms} that hold with BoringSSL: the JDK's defaults,
   * and cipher suites of TLS 1.2. Netty cannot restrict its signatures or its suites of TLS 1.3.
   */
  private static final Pattern ENFORCED =
      Pattern.compile(
          "|SSLv[23]|TLSv1(\\.1)?|DTLS.*|RC4.*|3?DES.*|MD5.*|DSA.*|DH.*|DiffieHellman|ECDH|anon|NULL"
              + "|EC keySize < 224|TLS_RSA_\\*|TLS_.*_WITH_.*|\\w+_sha1 usage HandshakeSignature");

  private static final List<String> POLICY_PROPERTIES =
      List.of(
          "jdk.tls.namedGroups", "jdk.tls.server.SignatureSchemes", "jdk.tls.server.cipherSuites");

  private BoringSsl() {}

  /** Why BoringSSL cannot serve the same clients as the JDK; empty if it can. */
  static Optional<String> limitation(PublicKey brokerKey, boolean clientCertificates) {
    if (clientCertificates) {
      // Netty cannot enable them, and a CA's key says nothing about the keys that it signs.
      return Optional.of("BoringSSL does not accept client certificates with P-521 or EdDSA keys");
    }
    if (!(brokerKey instanceof RSAKey || brokerKey instanceof ECKey)) {
      return Optional.of("BoringSSL needs an RSA or EC key");
    }
    Optional<String> policy = unenforcedPolicy();
    if (policy.isPresent()) {
      return Optional.of("BoringSSL does not apply " + policy.get());
    }
    return Optional.ofNullable(OpenSsl.unavailabilityCause())
        .map(cause -> "BoringSSL is not available: " + cause.getMessage());
  }

  private static Optional<String> unenforcedPolicy() {
    String disabled = Objects.toString(Security.getProperty("jdk.tls.disabledAlgorithms"), "");
    return Stream.concat(
            Stream.of(disabled.split(","))
                .map(String::strip)
                .filter(ENFORCED.asMatchPredicate().negate())
                .map(entry -> "'" + entry + "' in jdk.tls.disabledAlgorithms"),
            POLICY_PROPERTIES.stream().filter(name -> System.getProperty(name) != null))
        .findFirst();
  }

  /**
   * The garbage collector frees the native context after its last engine.
   *
   * @param ciphers the JDK's, so that its security policy applies
   */
  static Supplier<SSLEngine> engines(KeyManagerFactory identity, List<String> ciphers)
      throws SSLException {
    var keys =
        new KeyManagerFactoryWrapper(
            new Sha2KeyManager((X509KeyManager) identity.getKeyManagers()[0]));
    SslContext context =
        SslContextBuilder.forServer(new OpenSslCachingX509KeyManagerFactory(keys))
            .sslProvider(SslProvider.OPENSSL)
            .ciphers(ciphers, SupportedCipherSuiteFilter.INSTANCE)
            // The default would load and trust the system's CAs.
            .trustManager(List.of())
            .sessionCacheSize(CACHED_SESSIONS)
            .build();
    return () -> context.newEngine(UnpooledByteBufAllocator.DEFAULT);
  }
}
