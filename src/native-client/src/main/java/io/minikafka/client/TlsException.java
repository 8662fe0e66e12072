package io.minikafka.client;

import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * TLS could not be established. A client that has never connected throws this exception at once. A
 * client that has connected before retries for {@code outageMs}, because certificates may be in
 * rotation.
 */
public final class TlsException extends ConnectionException {
  private static final long serialVersionUID = 1;

  TlsException(String message, Throwable cause) {
    super(message, cause);
  }

  /** Explains a failure that TLS caused. Empty for any other, such as a lost connection. */
  public static Optional<TlsException> from(ServerAddress server, Throwable failure) {
    String reason = null;
    // The deepest cause is the most specific.
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      String explained = explain(cause);
      reason = explained == null ? reason : explained;
    }
    return Optional.ofNullable(reason)
        .map(why ->
            new TlsException("TLS handshake with %s failed: %s".formatted(server, why), failure));
  }

  private static @Nullable String explain(Throwable cause) {
    String message = String.valueOf(cause.getMessage());
    return switch (cause) {
      case CertificateExpiredException e ->
          "the broker's certificate has expired (" + message + ")";
      case CertificateNotYetValidException e ->
          "the broker's certificate is not valid yet (" + message + ")";
      case CertPathBuilderException e -> "the broker's certificate is not signed by a trusted CA";
      case CertPathValidatorException e
          when e.getReason() == CertPathValidatorException.BasicReason.ALGORITHM_CONSTRAINED ->
          "the broker's certificate uses an algorithm that this JVM disables (" + message + ")";
      case CertPathValidatorException e ->
          "the broker's certificate is not signed by a trusted CA (" + message + ")";
      case CertificateException e
          when message.matches("No (subject alternative|name matching).*") ->
          "the broker's certificate is for another host name (" + message + ")";
      case CertificateException e when message.contains("Empty issuer DN") ->
          "the broker's certificate has an empty issuer; issue it with a common name";
      case CertificateException e -> "the broker's certificate is invalid (" + message + ")";
      case SSLException e when message.contains("SSL message") || message.contains("not an SSL") ->
          "the port does not use TLS";
      case SSLException e when message.matches(".*fatal alert: .*(certificate|unknown_ca).*") ->
          "the broker rejected the client certificate, and its log says why: " + message;
      case SSLException e when message.contains("fatal alert") -> message;
      default -> null;
    };
  }
}
