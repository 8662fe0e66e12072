package io.minikafka.app.tls;

import io.minikafka.text.Printable;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import javax.net.ssl.X509TrustManager;

/**
 * Logs at most one rejected client certificate per second. The client sees only a generic TLS alert
 * or a timeout, so the log is the one place that can give the reason. Any thread.
 */
final class LoggingTrustManager implements X509TrustManager {
  private static final System.Logger LOG = System.getLogger(LoggingTrustManager.class.getName());

  private final X509TrustManager delegate;
  private final InstantSource clock;
  private final AtomicLong loggedSecond = new AtomicLong();

  LoggingTrustManager(X509TrustManager delegate, InstantSource clock) {
    this.delegate = delegate;
    this.clock = clock;
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    try {
      delegate.checkClientTrusted(chain, authType);
    } catch (CertificateException e) {
      long second = clock.instant().getEpochSecond();
      if (loggedSecond.getAndSet(second) != second) {
        LOG.log(
            System.Logger.Level.WARNING,
            Printable.of(
                "Rejected the client certificate '%.255s' issued by '%.255s', valid from %s to %s: %.300s"
                    .formatted(
                        name(chain[0]),
                        chain[0].getIssuerX500Principal().getName(),
                        chain[0].getNotBefore().toInstant(),
                        chain[0].getNotAfter().toInstant(),
                        reason(e))));
      }
      throw e;
    }
  }

  /** cert-manager leaves the subject empty by default. */
  private static String name(X509Certificate certificate) throws CertificateException {
    String subject = certificate.getSubjectX500Principal().getName();
    var alternatives = certificate.getSubjectAlternativeNames();
    return subject.isEmpty() && alternatives != null
        ? alternatives.stream().map(name -> "" + name.get(1)).collect(Collectors.joining(", "))
        : subject;
  }

  private static String reason(Throwable failure) {
    return switch (failure) {
      case CertPathBuilderException _ -> "it is not signed by a CA in minikafka.tls.client-ca-file";
      case CertificateExpiredException _ -> "it has expired (" + failure.getMessage() + ")";
      default ->
          failure.getCause() == null ? "" + failure.getMessage() : reason(failure.getCause());
    };
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    delegate.checkServerTrusted(chain, authType);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return delegate.getAcceptedIssuers();
  }
}
