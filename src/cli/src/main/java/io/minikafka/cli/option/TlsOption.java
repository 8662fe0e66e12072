package io.minikafka.cli.option;

import io.minikafka.client.Tls;
import io.minikafka.text.PasswordFile;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import picocli.CommandLine.Option;

/**
 * How a command uses TLS. The variables differ from the broker's MINIKAFKA_TLS_CERT_FILE and
 * MINIKAFKA_TLS_KEY_FILE, because commands also run in its pod.
 */
public final class TlsOption {
  @Option(
      names = "--tls",
      order = 97,
      fallbackValue = "true",
      defaultValue = "${env:MINIKAFKA_TLS:-false}",
      description = "Use TLS; implied by the other TLS options. Default: $MINIKAFKA_TLS.")
  boolean enabled;

  @Option(
      names = "--ca-file",
      order = 97,
      paramLabel = "FILE",
      defaultValue = "${env:MINIKAFKA_CA_FILE:-}",
      description =
          "PEM file or PKCS #12 or JKS store with the CAs to trust for TLS. Default: $MINIKAFKA_CA_FILE or the JVM's CAs.")
  String caFile = "";

  @Option(
      names = "--ca-password-file",
      order = 97,
      paramLabel = "FILE",
      defaultValue = "${env:MINIKAFKA_CA_PASSWORD_FILE:-}",
      description = "File with that store's password. Default: $MINIKAFKA_CA_PASSWORD_FILE.")
  String caPasswordFile = "";

  @Option(
      names = "--client-cert-file",
      order = 97,
      paramLabel = "FILE",
      defaultValue = "${env:MINIKAFKA_CLIENT_CERT_FILE:-}",
      description =
          "PEM client certificate or store for mTLS. Default: $MINIKAFKA_CLIENT_CERT_FILE.")
  String certFile = "";

  @Option(
      names = "--client-cert-password-file",
      order = 97,
      paramLabel = "FILE",
      defaultValue = "${env:MINIKAFKA_CLIENT_CERT_PASSWORD_FILE:-}",
      description =
          "File with that store's password. Default: $MINIKAFKA_CLIENT_CERT_PASSWORD_FILE.")
  String certPasswordFile = "";

  @Option(
      names = "--client-key-file",
      order = 97,
      paramLabel = "FILE",
      defaultValue = "${env:MINIKAFKA_CLIENT_KEY_FILE:-}",
      description =
          "PEM key for mTLS. Default: $MINIKAFKA_CLIENT_KEY_FILE or the certificate's file.")
  String keyFile = "";

  @Option(
      names = "--tls-server-name",
      order = 97,
      paramLabel = "NAME",
      defaultValue = "${env:MINIKAFKA_TLS_SERVER_NAME:-}",
      description =
          "Name to expect in the broker's certificate. Default: $MINIKAFKA_TLS_SERVER_NAME or the host.")
  String serverName = "";

  /** By file name. Each is read once, because it may be a pipe. */
  private final Map<String, String> passwords = new ConcurrentHashMap<>();

  /** Empty for plaintext. */
  public Optional<Tls> get() {
    if (certFile.isEmpty() && !keyFile.isEmpty()) {
      throw new IllegalArgumentException("--client-key-file needs --client-cert-file");
    }
    if (!certPasswordFile.isEmpty() && (certFile.isEmpty() || !keyFile.isEmpty())) {
      throw new IllegalArgumentException(
          "--client-cert-password-file needs a store as --client-cert-file, and no --client-key-file");
    }
    if (caFile.isEmpty() && !caPasswordFile.isEmpty()) {
      throw new IllegalArgumentException("--ca-password-file needs --ca-file");
    }
    if (!enabled && caFile.isEmpty() && certFile.isEmpty() && serverName.isEmpty()) {
      return Optional.empty();
    }
    Tls tls =
        caFile.isEmpty() ? Tls.system() : Tls.trusting(trustedFile(), password(caPasswordFile));
    if (!certPasswordFile.isEmpty()) {
      tls = tls.withKeyStore(Path.of(certFile), password(certPasswordFile));
    } else if (!certFile.isEmpty()) {
      tls = tls.withCertificate(Path.of(certFile), Path.of(keyFile.isEmpty() ? certFile : keyFile));
    }
    return Optional.of(serverName.isEmpty() ? tls : tls.withServerName(serverName));
  }

  /**
   * Not every Kubernetes TLS Secret has a CA. In a pod, the broker's own chain then serves as one.
   */
  private Path trustedFile() {
    String brokerChain = System.getenv().getOrDefault("MINIKAFKA_TLS_CERT_FILE", "");
    File ca = new File(caFile);
    boolean absent = !ca.exists() || (ca.isFile() && ca.length() == 0);
    boolean inPod =
        caFile.equals(System.getenv("MINIKAFKA_CA_FILE")) && new File(brokerChain).isFile();
    return Path.of(absent && inPod ? brokerChain : caFile);
  }

  private String password(String file) {
    return passwords.computeIfAbsent(
        file,
        _ -> {
          try {
            return file.isEmpty() ? "" : PasswordFile.read(Path.of(file));
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  public Optional<String> serverName() {
    return Optional.of(serverName).filter(name -> !name.isEmpty());
  }
}
