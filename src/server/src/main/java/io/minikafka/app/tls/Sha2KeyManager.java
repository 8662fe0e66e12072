package io.minikafka.app.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509KeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Withholds the broker's key from a client that accepts no SHA-2 signature of it. BoringSSL would
 * then sign with SHA-1, which the JDK forbids, and Netty has no setting for that. Any thread.
 */
final class Sha2KeyManager extends X509ExtendedKeyManager {
  private static final Pattern RSA = Pattern.compile("^SHA(256|384|512)withRSA");
  private static final Pattern ECDSA = Pattern.compile("^SHA(256|384|512)withECDSA");

  private final X509KeyManager keys;

  Sha2KeyManager(X509KeyManager keys) {
    this.keys = keys;
  }

  @Override
  public @Nullable String chooseEngineServerAlias(
      String keyType, Principal[] issuers, SSLEngine engine) {
    Pattern sha2 = keyType.startsWith("EC") ? ECDSA : RSA;
    return engine.getHandshakeSession() instanceof ExtendedSSLSession session
            && Stream.of(session.getPeerSupportedSignatureAlgorithms()).anyMatch(sha2.asPredicate())
        ? keys.chooseServerAlias(keyType, issuers, null)
        : null;
  }

  @Override
  public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
    return keys.chooseServerAlias(keyType, issuers, socket);
  }

  @Override
  public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
    return keys.chooseClientAlias(keyTypes, issuers, socket);
  }

  @Override
  public String[] getServerAliases(String keyType, Principal[] issuers) {
    return keys.getServerAliases(keyType, issuers);
  }

  @Override
  public String[] getClientAliases(String keyType, Principal[] issuers) {
    return keys.getClientAliases(keyType, issuers);
  }

  @Override
  public X509Certificate[] getCertificateChain(String alias) {
    return keys.getCertificateChain(alias);
  }

  @Override
  public PrivateKey getPrivateKey(String alias) {
    return keys.getPrivateKey(alias);
  }
}
