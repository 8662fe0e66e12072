package io.minikafka.app.security;

import io.minikafka.app.tls.PrivateCa;
import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpClient;
import java.net.http.HttpClient.Redirect;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.channels.UnresolvedAddressException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLHandshakeException;

/**
 * Sends a few requests to an identity provider, within one deadline. Failures have a message for
 * the operator. One thread.
 */
public final class IssuerHttp implements AutoCloseable {
  public static final int MAX_BYTES = 256 << 10;

  private final HttpClient client;
  private final String caSetting;
  private final Duration timeout;
  private final long deadlineNanos;

  /**
   * Fails if the CA's file cannot be used.
   *
   * @param redirects must be {@code NEVER} if a request's body holds a secret
   */
  public IssuerHttp(String caSetting, Optional<Path> caFile, Duration timeout, Redirect redirects)
      throws IOException {
    this.caSetting = caSetting;
    this.timeout = timeout;
    HttpClient.Builder builder =
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).followRedirects(redirects);
    if (caFile.isPresent()) {
      builder.sslContext(PrivateCa.trusting(caFile.get()));
    }
    client = builder.build();
    deadlineNanos = System.nanoTime() + timeout.toNanos();
  }

  public HttpResponse<byte[]> send(HttpRequest request) throws IOException {
    try {
      return client
          .sendAsync(request, BodyHandlers.limiting(BodyHandlers.ofByteArray(), MAX_BYTES))
          .get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      throw new IOException(explain(e), e);
    } catch (TimeoutException | InterruptedException e) {
      throw new IOException("it did not respond within %d ms".formatted(timeout.toMillis()), e);
    }
  }

  /** The client's exceptions for a failed connection have no message. */
  private String explain(ExecutionException failure) {
    return switch (failure.getCause()) {
      case ConnectException e ->
          e.getCause() instanceof UnresolvedAddressException
                  || (e.getCause() instanceof ConnectException inner
                      && inner.getCause() instanceof UnresolvedAddressException)
              ? "unknown host"
              : "cannot connect";
      case SSLHandshakeException e -> e.getMessage() + " (for a private CA, set " + caSetting + ")";
      // Its message has the location, which may hold a signature.
      case IOException e when e.getCause() instanceof IllegalArgumentException ->
          "a redirect has a malformed location";
      case null, default -> String.valueOf(failure.getMessage());
    };
  }

  @Override
  public void close() {
    client.shutdownNow();
  }
}
