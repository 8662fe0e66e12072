package io.minikafka.app.tls;

import io.micrometer.core.instrument.MeterRegistry;
import io.minikafka.app.kafkaenv.KafkaSecurity;
import io.minikafka.app.process.StartRefused;
import io.minikafka.app.settings.BrokerSettings;
import io.minikafka.app.settings.TlsSettings;
import io.minikafka.monitoring.EngineGauges;
import io.minikafka.net.http.RotatingSslContext;
import io.minikafka.protocol.StorePasswords;
import io.minikafka.text.PasswordFile;
import io.quarkus.tls.TlsConfigurationRegistry;
import io.quarkus.vertx.http.HttpServerOptionsCustomizer;
import io.vertx.core.Vertx;
import io.vertx.core.http.ClientAuth;
import io.vertx.core.http.HttpServerOptions;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;

/**
 * Switches the HTTP port to TLS, gives the listeners their certificate, and follows the certificate
 * files. Polls, because Kubernetes swaps symlinks to update a Secret.
 */
@Singleton
public class TlsSetup implements HttpServerOptionsCustomizer {
  private static final long POLL_MS = 1000;

  private final TlsSettings settings;
  private final TlsConfigurationRegistry registry;
  private final Vertx vertx;
  private volatile Optional<TlsFiles> files = Optional.empty();

  TlsSetup(BrokerSettings settings, TlsConfigurationRegistry registry, Vertx vertx) {
    this.settings = settings.tls();
    this.registry = registry;
    this.vertx = vertx;
  }

  /** Why the TLS settings contradict each other; empty if they do not. */
  public static Optional<String> error(BrokerSettings settings) {
    TlsSettings tls = settings.tls();
    if (tls.certFile().isPresent() != tls.keyFile().or(tls::passwordFile).isPresent()) {
      return Optional.of(
          "minikafka.tls.cert-file and minikafka.tls.key-file (for a PKCS #12 or JKS store, minikafka.tls.password-file) must be set together");
    }
    if (tls.clientCaFile().isPresent()
        && (tls.certFile().isEmpty() || !settings.security().enabled())) {
      return Optional.of(
          "minikafka.tls.client-ca-file needs minikafka.tls.cert-file and minikafka.security.enabled=true; otherwise clients without a certificate would have full access");
    }
    return Optional.empty();
  }

  /** Call before Quarkus boots: replaces its HTTP listener with an HTTPS listener on that port. */
  public static void prepare(BrokerSettings settings) {
    if (settings.tls().certFile().isPresent()) {
      System.setProperty("quarkus.http.ssl-port", "${quarkus.http.port}");
      System.setProperty("quarkus.http.insecure-requests", "disabled");
      System.setProperty("quarkus.http.tls-configuration-name", TlsFiles.NAME);
      // The default of 20,480 cached sessions does not fit a small heap.
      System.getProperties().putIfAbsent("javax.net.ssl.sessionCacheSize", "128");
      System.getProperties().putIfAbsent("jdk.tls.rejectClientInitiatedRenegotiation", "true");
      // The broker has one certificate and ignores the server name. The JDK would fail the
      // handshake for a name with a trailing dot or an underscore.
      System.getProperties().putIfAbsent("jdk.tls.server.disableExtensions", "server_name");
    }
  }

  /** Loads the files before any port opens. Returns the data port's engines; empty without TLS. */
  public Optional<Supplier<SSLEngine>> start(MeterRegistry meters, KafkaSecurity kafka) {
    if (settings.certFile().isEmpty()) {
      return Optional.empty();
    }
    try {
      TlsFiles loaded = load(settings, kafka);
      registry.register(TlsFiles.NAME, loaded);
      EngineGauges.registerCertificateExpiry(meters, loaded::expiry);
      if (loaded.clientCaExpiry().isPresent()) {
        EngineGauges.registerClientCaExpiry(meters, () -> loaded.clientCaExpiry().orElseThrow());
      }
      files = Optional.of(loaded);
      pollLater(loaded);
      return Optional.of(loaded::newEngine);
    } catch (IOException e) {
      throw new StartRefused("cannot enable TLS (minikafka.tls.*): " + e.getMessage(), e);
    }
  }

  /** The certificate that new connections get; empty without TLS. */
  public Optional<X509Certificate> certificate() {
    return files.map(TlsFiles::certificate);
  }

  static TlsFiles load(TlsSettings settings, KafkaSecurity kafka) throws IOException {
    return new TlsFiles(sources(settings, kafka), InstantSource.system());
  }

  private static TlsFiles.Sources sources(TlsSettings settings, KafkaSecurity kafka) {
    return new TlsFiles.Sources(
        Path.of(settings.certFile().orElseThrow()),
        Path.of(settings.keyFile().or(settings::certFile).orElseThrow()),
        settings.clientCaFile().map(Path::of),
        settings.passwordFile().map(TlsSetup::passwords).orElse(kafka.keyStore()),
        settings.clientCaPasswordFile().map(TlsSetup::passwords).orElse(kafka.trustStore()));
  }

  /** Throws if the files, as they are now, could not replace the current certificate. Blocks. */
  public static void checkFiles(TlsSettings settings, KafkaSecurity kafka) throws IOException {
    if (settings.certFile().isPresent()) {
      sources(settings, kafka).check();
    }
  }

  private static StorePasswords.Source passwords(String file) {
    return () -> StorePasswords.of(PasswordFile.read(Path.of(file)));
  }

  private void pollLater(TlsFiles polled) {
    vertx.setTimer(
        POLL_MS, _ -> vertx.executeBlocking(polled::reload).onComplete(_ -> pollLater(polled)));
  }

  @Override
  public void customizeHttpsServer(HttpServerOptions options) {
    if (settings.clientCaFile().isPresent()) {
      // Quarkus fixes its own client-auth setting at build time.
      // Not REQUIRED: probes, Prometheus and clients with a password have no certificate.
      options.setClientAuth(ClientAuth.REQUEST);
    }
    // The request timeout covers the handshake, and leaves out the wait for its turn.
    options.setSslHandshakeTimeout(0);
    files.ifPresent(loaded -> RotatingSslContext.install(options, loaded::createSSLContext));
  }
}
