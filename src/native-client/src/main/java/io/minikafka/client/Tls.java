package io.minikafka.client;

import io.minikafka.protocol.Pem;
import io.minikafka.protocol.StorePasswords;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/**
 * How a client uses TLS. The broker's certificate and host name are always verified. Files are PEM
 * files or PKCS #12 or JKS stores, and are read for each connection, so they can be rotated.
 * Immutable.
 */
public final class Tls {
  private final @Nullable SSLContext context;
  private final @Nullable Trust trust;
  private final @Nullable Identity identity;
  private final @Nullable String serverName;

  private record Trust(Path caFile, StorePasswords passwords) {}

  private record Identity(Path certFile, Path keyFile, StorePasswords passwords) {
    boolean hasEmptySubject() {
      try {
        X509Certificate leaf =
            Pem.read(certFile, Files::newInputStream, passwords).certificates().getFirst();
        return leaf.getSubjectX500Principal().getName().isEmpty();
      } catch (IOException rotatedSinceTheHandshake) {
        return false;
      }
    }

    KeyManager[] load() throws IOException {
      Pem chain = Pem.read(certFile, Files::newInputStream, passwords);
      Optional<String> invalid = chain.validityError(Instant.now());
      if (invalid.isPresent()) {
        throw new IOException(invalid.get());
      }
      return chain
          .identity(
              keyFile.equals(certFile)
                  ? chain
                  : Pem.read(keyFile, Files::newInputStream, passwords))
          .getKeyManagers();
    }
  }

  private Tls(
      @Nullable SSLContext context,
      @Nullable Trust trust,
      @Nullable Identity identity,
      @Nullable String serverName) {
    this.context = context;
    this.trust = trust;
    this.identity = identity;
    this.serverName = serverName;
  }

  /** Trusts the CAs of the JVM's trust store. */
  public static Tls system() {
    return new Tls(null, null, null, null);
  }

  /** Trusts only the CAs in this file. */
  public static Tls trusting(Path caFile) {
    return trusting(caFile, "");
  }

  /** Trusts only the CAs in this PKCS #12 or JKS store. */
  public static Tls trusting(Path trustStore, String password) {
    var trust =
        new Trust(
            Objects.requireNonNull(trustStore),
            StorePasswords.of(Objects.requireNonNull(password)));
    return new Tls(null, trust, null, null);
  }

  /** Uses the trusted CAs and the client keys of an existing context. */
  public static Tls of(SSLContext context) {
    return new Tls(Objects.requireNonNull(context), null, null, null);
  }

  /**
   * Returns a copy that authenticates with a client certificate (mTLS). The key must not be
   * encrypted.
   *
   * @throws IllegalStateException if this configuration came from {@link #of}
   */
  public Tls withCertificate(Path certFile, Path keyFile) {
    return with(new Identity(certFile, keyFile, StorePasswords.NONE));
  }

  /**
   * Returns a copy that authenticates with the only key of a PKCS #12 or JKS store (mTLS).
   *
   * @throws IllegalStateException if this configuration came from {@link #of}
   */
  public Tls withKeyStore(Path keyStore, String password) {
    return withKeyStore(keyStore, password, password);
  }

  /** Works like {@link #withKeyStore(Path, String)}, for a key with its own password. */
  public Tls withKeyStore(Path keyStore, String password, String keyPassword) {
    var passwords =
        new StorePasswords(Objects.requireNonNull(password), Objects.requireNonNull(keyPassword));
    return with(new Identity(keyStore, keyStore, passwords));
  }

  private Tls with(Identity own) {
    if (context != null) {
      throw new IllegalStateException("An SSLContext has its own keys");
    }
    return new Tls(null, trust, own, serverName);
  }

  /**
   * Returns a copy that expects this name in the broker's certificate instead of the address's
   * host. Use it when connecting through a tunnel, for example.
   */
  public Tls withServerName(String name) {
    return new Tls(context, trust, identity, name);
  }

  /**
   * Loads the files into a context. The context also works for connections to the broker's HTTP
   * port.
   *
   * @throws TlsException if a file is unusable
   */
  public SSLContext context() {
    if (context != null) {
      return context;
    }
    try {
      SSLContext loaded = SSLContext.getInstance("TLS");
      loaded.init(
          identity == null ? null : identity.load(),
          trust == null
              ? null
              : Pem.read(trust.caFile, Files::newInputStream, trust.passwords)
                  .trust()
                  .getTrustManagers(),
          null);
      return loaded;
    } catch (IOException | GeneralSecurityException e) {
      throw new TlsException("cannot use TLS: " + e.getMessage(), e);
    }
  }

  /**
   * Explains why the broker ignored the client certificate, as a suffix for the "requires
   * authentication" error. Empty without a client certificate.
   */
  String whyCertificateIsIgnored() {
    if (identity == null) {
      return "";
    }
    return ", and the certificate in %s %s"
        .formatted(
            identity.certFile,
            identity.hasEmptySubject()
                ? "has an empty subject, so it names no user; issue it with a common name (cert-manager: commonName)"
                : "is not from a CA in the broker's minikafka.tls.client-ca-file, or has a reserved name");
  }

  /**
   * Runs the handshake on a connected socket, blocking for up to {@code timeoutMs} per read.
   * Closing {@code connected} never blocks; closing the returned TLS socket can.
   *
   * @throws IOException if the handshake fails or times out; {@link TlsException#from} can explain
   *     it
   * @throws TlsException if a certificate or key file is unusable
   */
  public Socket handshake(Socket connected, ServerAddress server, int timeoutMs)
      throws IOException {
    var socket =
        (SSLSocket)
            context()
                .getSocketFactory()
                .createSocket(
                    connected,
                    serverName == null ? server.host() : serverName,
                    server.port(),
                    true);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    socket.setSSLParameters(parameters);
    socket.setSoTimeout(timeoutMs);
    socket.startHandshake();
    socket.setSoTimeout(0);
    try {
      // The JDK skips the expiry check for a directly trusted certificate, such as a self-signed
      // one.
      ((X509Certificate) socket.getSession().getPeerCertificates()[0]).checkValidity();
    } catch (CertificateException e) {
      throw new SSLException(e);
    }
    return socket;
  }
}
