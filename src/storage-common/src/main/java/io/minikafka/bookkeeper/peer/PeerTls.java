package io.minikafka.bookkeeper.peer;

import io.minikafka.membership.node.Certificates;
import io.minikafka.membership.node.Certificates.Use;
import io.minikafka.protocol.Pem;
import io.minikafka.protocol.StorePasswords;
import io.minikafka.text.PasswordFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509KeyManager;

/**
 * Mutual TLS for ZooKeeper and BookKeeper, from PEM files or stores that are reloaded when they
 * change. Any certificate of the CA has full access. Any thread.
 *
 * <p>ZooKeeper reads its key only from a file, and not in every PEM encoding. So the key and the
 * CAs are copied to a PKCS #12 file, under a random password that only this process knows.
 */
public final class PeerTls {
  private static final System.Logger LOG = System.getLogger(PeerTls.class.getName());
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final int CHECKS_PER_RELOAD = 10;

  private final Sources sources;
  private final KeyStoreFile keyStore;
  private final String password = UUID.randomUUID().toString();
  private volatile Loaded loaded;

  /** A certificate chain, its key, the CAs of brokers and storage nodes, and stores' passwords. */
  public record Sources(
      Path certFile,
      Path keyFile,
      Path caFile,
      Optional<Path> passwordFile,
      Optional<Path> caPasswordFile) {
    private Content read() throws IOException {
      StorePasswords own = passwords(passwordFile);
      return new Content(
          Pem.read(certFile, Files::newInputStream, own),
          Pem.read(keyFile, Files::newInputStream, own),
          Pem.read(caFile, Files::newInputStream, passwords(caPasswordFile)));
    }

    /** Throws if a start could not use the files as they are now. */
    public void check() throws IOException {
      Content content = read();
      Certificates.checkUsable(content.chain, content.key, content.cas);
    }

    private static StorePasswords passwords(Optional<Path> file) throws IOException {
      return StorePasswords.of(file.isPresent() ? PasswordFile.read(file.get()) : "");
    }
  }

  private record Content(Pem chain, Pem key, Pem cas) {}

  private record Loaded(Content content, SSLContext context, Map<Use, Instant> certificates) {}

  private PeerTls(Sources sources, Path keyStore) throws IOException {
    this.sources = sources;
    this.keyStore = new KeyStoreFile(keyStore);
    loaded = load(sources.read());
  }

  /**
   * Loads the files and turns TLS on for every ZooKeeper client of this process: BookKeeper creates
   * clients that read only system properties.
   *
   * @param keyStore where to write ZooKeeper's copy of the key
   */
  public static PeerTls install(Sources sources, Path keyStore) throws IOException {
    // ZooKeeper decrypts the file for every connection, within a timeout of about a second.
    // Stretching a random password would only slow that down.
    for (String use : List.of("keyPbe", "certPbe", "mac")) {
      System.setProperty("keystore.pkcs12.%sIterationCount".formatted(use), "1");
    }
    Path file = keyStore.toAbsolutePath();
    // With the umask's mode, because a storage node's UID can change between starts.
    Files.createDirectories(file.getParent());
    PeerTls tls = new PeerTls(sources, file);
    System.setProperty("zookeeper.client.secure", "true");
    // The unused SASL client looks up an address's reverse name, which TLS would then verify.
    System.setProperty("zookeeper.sasl.client", "false");
    System.setProperty("zookeeper.clientCnxnSocket", "org.apache.zookeeper.ClientCnxnSocketNetty");
    for (String prefix : List.of("zookeeper.ssl.", "zookeeper.ssl.quorum.")) {
      for (String store : List.of("keyStore", "trustStore")) {
        System.setProperty(prefix + store + ".location", file.toString());
        System.setProperty(prefix + store + ".type", "PKCS12");
        System.setProperty(prefix + store + ".password", tls.password);
      }
    }
    Thread.ofPlatform().daemon().name("minikafka-cluster-tls").start(tls::reloadForever);
    return tls;
  }

  private Loaded load(Content content) throws IOException {
    Certificates.checkUsable(content.chain, content.key, content.cas);
    KeyManagerFactory identity = content.chain.identity(content.key);
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(identity.getKeyManagers(), content.cas.trust().getTrustManagers(), null);
      List<X509Certificate> chain = content.chain.certificates();
      List<X509Certificate> cas = content.cas.trusted();
      writeKeyStore((X509KeyManager) identity.getKeyManagers()[0], chain, cas);
      return new Loaded(
          content,
          context,
          Map.of(
              Use.CLUSTER,
              Certificates.chainExpiry(chain),
              Use.CLUSTER_CA,
              Certificates.issuerExpiry(chain, cas)));
    } catch (GeneralSecurityException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private void writeKeyStore(
      X509KeyManager keys, List<X509Certificate> chain, List<X509Certificate> cas)
      throws GeneralSecurityException, IOException {
    String alias = keys.getClientAliases(chain.getFirst().getPublicKey().getAlgorithm(), null)[0];
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setKeyEntry(
        alias,
        keys.getPrivateKey(alias),
        password.toCharArray(),
        chain.toArray(X509Certificate[]::new));
    for (X509Certificate ca : cas) {
      store.setCertificateEntry("ca" + store.size(), ca);
    }
    var bytes = new ByteArrayOutputStream();
    store.store(bytes, password.toCharArray());
    keyStore.write(bytes.toByteArray());
  }

  private void reloadForever() {
    String lastFailure = "";
    while (true) {
      try {
        for (int i = 0; i < CHECKS_PER_RELOAD; i++) {
          Thread.sleep(CHECK_INTERVAL);
          keyStore.restore();
        }
        Content next = sources.read();
        if (!next.equals(loaded.content)) {
          loaded = load(next);
          LOG.log(Level.INFO, "Reloaded the cluster's TLS files");
        }
        lastFailure = "";
      } catch (IOException e) {
        if (!lastFailure.equals(e.getMessage())) {
          lastFailure = String.valueOf(e.getMessage());
          LOG.log(Level.WARNING, "Keeping the current cluster certificate: " + lastFailure);
        }
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  /** When the certificate in use and its CA expire. */
  public Map<Use, Instant> certificates() {
    return loaded.certificates;
  }

  SSLContext context() {
    return loaded.context;
  }

  /** Makes a client check the server's name. */
  static SSLParameters verifyingHost(SSLParameters parameters) {
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    return parameters;
  }

  Optional<String> handshakeError(Socket socket, Peer peer) {
    try (SSLSocket secure =
        (SSLSocket)
            context().getSocketFactory().createSocket(socket, peer.host(), peer.port(), true)) {
      secure.setSSLParameters(verifyingHost(secure.getSSLParameters()));
      secure.startHandshake();
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of("TLS handshake failed: " + e.getMessage());
    }
  }
}
