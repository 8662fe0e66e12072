package io.minikafka.bucket.s3;

import io.minikafka.protocol.Pem;
import io.minikafka.text.TextInput;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;

/** The connections to S3 and to the sources of keys, and the time limits of calls. Thread-safe. */
final class HttpTransport implements AutoCloseable {
  private static final String CA_BUNDLE = "AWS_CA_BUNDLE";

  private final HttpClient client;
  private final Proxies proxies;
  private final AtomicInteger largeTransfers = new AtomicInteger();
  private final Duration idleTimeout;
  private final CountDownLatch closed = new CountDownLatch(1);

  HttpTransport(AwsSettings settings, Duration idleTimeout) {
    this.idleTimeout = idleTimeout;
    // No callback blocks, so the selector thread can run them and no pool is needed.
    HttpClient.Builder builder =
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).executor(Runnable::run);
    settings.file(CA_BUNDLE).map(HttpTransport::trusting).ifPresent(builder::sslContext);
    this.proxies = new Proxies(settings);
    this.client = builder.proxy(proxies).build();
  }

  Proxies proxies() {
    return proxies;
  }

  /** For a call that starts now and transfers up to {@code bytes}. */
  Limits limits(int bytes) {
    return new Limits(idleTimeout, bytes);
  }

  /** A metadata service is on this machine, or does not exist. */
  Limits metadataLimits() {
    return new Limits(idleTimeout.dividedBy(2), 0);
  }

  HttpExchange exchange(Limits limits) throws RequestFailure {
    pause(0);
    return new HttpExchange(client, proxies, limits, largeTransfers);
  }

  /** Waits before a retry, and fails at once when the transport is closed. */
  void pause(long nanos) throws RequestFailure {
    try {
      if (closed.await(nanos, TimeUnit.NANOSECONDS)) {
        throw RequestFailure.aborted("the client is closed");
      }
    } catch (InterruptedException e) {
      throw RequestFailure.interrupted();
    }
  }

  @Override
  public void close() {
    closed.countDown();
    client.shutdownNow();
  }

  private static SSLContext trusting(Path bundle) {
    try {
      SSLContext tls = SSLContext.getInstance("TLS");
      tls.init(null, Pem.read(bundle, TextInput::open).trust().getTrustManagers(), null);
      return tls;
    } catch (IOException | GeneralSecurityException e) {
      throw AwsSettings.unreadable(CA_BUNDLE, e);
    }
  }
}
