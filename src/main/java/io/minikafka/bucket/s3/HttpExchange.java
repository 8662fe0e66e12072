package io.minikafka.bucket.s3;

import io.minikafka.bucket.Bucket.Sink;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpResponse.ResponseInfo;
import java.nio.ByteBuffer;
import java.nio.channels.UnresolvedAddressException;
import java.security.cert.CertificateException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * One HTTP request and its response, driven by the calling thread. The client's callbacks only
 * queue steps, which the caller runs while it waits. The time limits therefore cover both bodies,
 * and no other thread touches the caller's file, even after a timeout.
 */
final class HttpExchange implements AutoCloseable {
  /** Deliveries from the client, of about 16 KiB each, that may wait for the caller. */
  private static final int READ_AHEAD = 8;

  /** A page of 1,000 keys of the maximum length fits. */
  private static final int MAX_DOCUMENT_BYTES = 4 << 20;

  private interface Step {
    void run() throws IOException, RequestFailure;
  }

  private final HttpClient client;
  private final HttpTransport.Limits limits;
  private final BlockingQueue<Step> steps = new LinkedBlockingQueue<>();
  private final Queue<ByteBuffer> received = new ArrayDeque<>();
  private String server = "";
  private @Nullable CompletableFuture<?> pending;
  private @Nullable ResponseInfo response;
  private boolean complete;

  HttpExchange(HttpClient client, HttpTransport.Limits limits) {
    this.client = client;
    this.limits = limits;
  }

  /** A request body whose blocks are read as the socket accepts them. */
  BodyPublisher publisher(Upload upload) {
    return upload.length() == 0
        ? BodyPublishers.noBody()
        : BodyPublishers.fromPublisher(
            subscriber -> subscriber.onSubscribe(new Sender(upload, subscriber)), upload.length());
  }

  /** Returns when the response's headers have arrived. */
  ResponseInfo send(HttpRequest.Builder builder) throws IOException, RequestFailure {
    HttpRequest request = builder.build();
    URI uri = request.uri();
    server = uri.getScheme() + "://" + uri.getAuthority();
    pending =
        client.sendAsync(
            request,
            info -> {
              steps.add(() -> response = info);
              return BodySubscribers.fromSubscriber(new Receiver());
            });
    var _ = pending.whenComplete((_, failure) -> finish(failure));
    while (response == null) {
      runStep();
    }
    return response;
  }

  /** Passes on up to {@code maxBytes} of the response's body and returns their number. */
  int read(int maxBytes, Sink sink) throws IOException, RequestFailure {
    int count = 0;
    while (!complete || !received.isEmpty()) {
      ByteBuffer bytes = received.poll();
      if (bytes == null) {
        runStep();
        continue;
      }
      int size = Math.min(bytes.remaining(), maxBytes - count);
      if (size > 0) {
        sink.write(bytes.slice(bytes.position(), size), count);
        count += size;
      }
      if (size < bytes.remaining()) {
        break;
      }
    }
    return count;
  }

  byte[] readAll() throws IOException, RequestFailure {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    read(MAX_DOCUMENT_BYTES, Sink.into(body));
    return body.toByteArray();
  }

  /** Closes the connection unless the response was read to its end. */
  @Override
  public void close() {
    if (pending != null && !complete) {
      pending.cancel(true);
    }
  }

  private void runStep() throws IOException, RequestFailure {
    long remaining = limits.remainingNanos();
    Step step;
    try {
      step = steps.poll(Math.min(remaining, limits.idleNanos()), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      throw RequestFailure.interrupted();
    }
    if (step == null || remaining <= 0) {
      throw RequestFailure.unavailable("timed out waiting for " + server);
    }
    step.run();
  }

  private void finish(@Nullable Throwable failure) {
    if (failure != null) {
      steps.add(
          () -> {
            throw explain(failure);
          });
    }
  }

  /** The client's exceptions for a failed connection have no message. */
  private RequestFailure explain(Throwable failure) {
    String problem = "the connection to " + server + " failed";
    String detail = "";
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      detail = Objects.requireNonNullElse(cause.getMessage(), detail);
      switch (cause) {
        case UnresolvedAddressException _ -> {
          return RequestFailure.unavailable(
              "unknown host in %s; check AWS_ENDPOINT_URL and AWS_REGION".formatted(server));
        }
        case CertificateException _ -> {
          return RequestFailure.refused(
              "the certificate of %s is not trusted (%s); for a private CA, set AWS_CA_BUNDLE"
                  .formatted(server, detail));
        }
        case SSLException e when String.valueOf(e.getMessage()).contains("plaintext") -> {
          return RequestFailure.refused(
              "%s does not use TLS; check the scheme of AWS_ENDPOINT_URL".formatted(server));
        }
        case ConnectException _ -> problem = "cannot connect to " + server;
        default -> {}
      }
    }
    return RequestFailure.unavailable(
        detail.isEmpty() || detail.startsWith("java.") ? problem : problem + " (" + detail + ")");
  }

  private final class Sender implements Flow.Subscription {
    private final Upload upload;
    private final Flow.Subscriber<? super ByteBuffer> socket;
    private volatile boolean cancelled;
    private int sent;

    Sender(Upload upload, Flow.Subscriber<? super ByteBuffer> socket) {
      this.upload = upload;
      this.socket = socket;
    }

    @Override
    public void request(long blocks) {
      steps.add(() -> send(blocks));
    }

    @Override
    public void cancel() {
      cancelled = true;
    }

    private void send(long blocks) throws IOException {
      for (long i = 0; i < blocks && sent < upload.length() && !cancelled; i++) {
        ByteBuffer block = upload.block(sent);
        sent += block.remaining();
        socket.onNext(block);
        if (sent == upload.length()) {
          socket.onComplete();
        }
      }
    }
  }

  private final class Receiver implements Flow.Subscriber<List<ByteBuffer>> {
    private volatile Flow.@Nullable Subscription socket;

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      socket = subscription;
      subscription.request(READ_AHEAD);
    }

    @Override
    public void onNext(List<ByteBuffer> buffers) {
      steps.add(
          () -> {
            received.addAll(buffers);
            Objects.requireNonNull(socket).request(1);
          });
    }

    @Override
    public void onError(Throwable failure) {
      finish(failure);
    }

    @Override
    public void onComplete() {
      steps.add(() -> complete = true);
    }
  }
}
