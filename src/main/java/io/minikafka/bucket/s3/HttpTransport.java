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
import javax.net.ssl.SSLContext;

/** The connections to S3 and STS, and the time limits of calls. Thread-safe. */
final class HttpTransport implements AutoCloseable {
  private static final String CA_BUNDLE = "AWS_CA_BUNDLE";

  /** A call's deadline allows for this rate, so that a slow link still makes progress. */
  private static final int SLOWEST_BYTES_PER_SECOND = 64 << 10;

  /**
   * The time limits of one attempt.
   *
   * @param idleNanos how long it may transfer nothing
   * @param deadlineNanos when its call ends, with all retries
   */
  record Limits(long idleNanos, long deadlineNanos) {
    long remainingNanos() {
      return deadlineNanos - System.nanoTime();
    }

    /** The first attempt soon leaves a dead connection; the next outwaits a slow server. */
    Limits forRetry() {
      return new Limits(idleNanos * 2, deadlineNanos);
    }
  }

  private final HttpClient client;
  private final Duration idleTimeout;
  private final CountDownLatch closed = new CountDownLatch(1);

  HttpTransport(AwsSettings settings, Duration idleTimeout) {
    this.idleTimeout = idleTimeout;
    // No callback blocks, so the selector thread can run them and no pool is needed.
    HttpClient.Builder builder =
        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).executor(Runnable::run);
    settings.file(CA_BUNDLE).map(HttpTransport::trusting).ifPresent(builder::sslContext);
    this.client = builder.build();
  }

  /** For a call that starts now and transfers up to {@code bytes}. */
  Limits limits(int bytes) {
    Duration total = idleTimeout.multipliedBy(3).plusSeconds(bytes / SLOWEST_BYTES_PER_SECOND);
    return new Limits(idleTimeout.toNanos(), System.nanoTime() + total.toNanos());
  }

  HttpExchange exchange(Limits limits) throws RequestFailure {
    pause(0);
    return new HttpExchange(client, limits);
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
