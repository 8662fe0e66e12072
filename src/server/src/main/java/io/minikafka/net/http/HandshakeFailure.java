package io.minikafka.net.http;

import io.minikafka.text.Printable;
import io.netty.handler.ssl.NotSslRecordException;

/** Explains a failed TLS handshake for the log of either port. */
public final class HandshakeFailure {
  private HandshakeFailure() {}

  public static String explain(Throwable failure) {
    if (failure instanceof NotSslRecordException) {
      // The exception's message is left out, because it can quote what the client sent.
      return "Invalid TLS record. Is TLS enabled in the client?";
    }
    if (failure.getCause() != null) {
      return explain(failure.getCause());
    }
    String detail = Printable.of("%.300s".formatted(failure));
    // The JDK and BoringSSL word a received alert differently.
    if (detail.matches("(?i).*(Received fatal alert: |_ALERT_).*(certificate|unknown_ca).*")) {
      return "The client rejected the broker's certificate: check its expiry, its host names and the client's CAs (%s)."
          .formatted(detail);
    }
    if (detail.contains("Empty issuer DN")) {
      return "The client certificate has an empty issuer; issue it with a common name.";
    }
    return detail + ".";
  }
}
