package io.minikafka.bucket.http;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.minikafka.bucket.Bucket.Sink;
import io.minikafka.bucket.BucketException.Kind;
import io.minikafka.bucket.http.AddressChoice.Outcome;
import io.minikafka.bucket.http.HttpTransport.SettingNames;
import io.minikafka.bucket.http.RequestFailure.Retry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.NoRouteToHostException;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpHeaders;
import java.nio.ByteBuffer;
import java.security.cert.CertificateException;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLException;
import okhttp3.Call;
import okhttp3.MediaType;
import okhttp3.RequestBody;
import okhttp3.ResponseBody;
import okio.BufferedSink;
import okio.BufferedSource;
import org.jspecify.annotations.Nullable;

/**
 * One HTTP request and its response, on the calling thread. Other threads can only abort it, so
 * none of them touches the caller's file. An {@link IOException} comes from that file.
 */
final class HttpExchange implements AutoCloseable, Watchdog.Listener {
  /** A page of 1,000 keys of the maximum length fits. */
  private static final int MAX_DOCUMENT_BYTES = 4 << 20;

  /** A response before its body. */
  record Head(int statusCode, HttpHeaders headers) {}

  private final HttpTransport http;
  private final URI uri;
  private final Call call;
  private final CallAddresses addresses;
  private final Watchdog watchdog;
  private final boolean expectsContinue;
  private final AtomicReference<@Nullable RequestFailure> aborted = new AtomicReference<>();
  private @Nullable IOException sourceFailure;
  private @Nullable ResponseBody responseBody;
  private @Nullable Response document;
  private boolean addressWorks;

  HttpExchange(
      HttpTransport http,
      Request request,
      @Nullable Upload upload,
      Limits limits,
      Watchdog.Probe probe,
      @Nullable InetAddress recheck)
      throws RequestFailure {
    this.http = http;
    uri = request.uri();
    call = http.connections().newCall(request, upload == null ? null : new Body(upload), recheck);
    addresses = CallAddresses.of(call);
    expectsContinue = request.headers().containsKey("Expect");
    watchdog =
        new Watchdog(limits, http.largeTransfers(), http.connections().stallNanos(), probe, this);
  }

  /** Returns when the response's headers have arrived. */
  Head send() throws IOException, RequestFailure {
    watchdog.start(expectsContinue);
    okhttp3.Response response;
    try {
      response = execute();
    } catch (InterruptedException e) {
      throw RequestFailure.interrupted();
    } catch (IOException e) {
      if (sourceFailure != null) {
        throw sourceFailure;
      }
      throw explain(e);
    }
    watchdog.pause();
    responseBody = response.body();
    // OkHttp gives a malformed line an empty name.
    var headers = response.headers().newBuilder().removeAll("").build().toMultimap();
    return new Head(response.code(), HttpHeaders.of(headers, (_, _) -> true));
  }

  /** While it connects, OkHttp throws {@link InterruptedException} without declaring it. */
  private okhttp3.Response execute() throws IOException, InterruptedException {
    return call.execute();
  }

  /** Passes on up to {@code maxBytes} of the response's body and returns their number. */
  int read(int maxBytes, Sink sink) throws IOException, RequestFailure {
    BufferedSource body = requireNonNull(responseBody).source();
    int count = 0;
    // The end is awaited even after the last wanted byte, so that the connection can be reused.
    while (awaitBytes(body) && count < maxBytes) {
      byte[] bytes = body.readByteArray(Math.min(body.getBuffer().size(), maxBytes - count));
      try {
        sink.write(ByteBuffer.wrap(bytes), count);
      } catch (IOException e) {
        // The address is not at fault, and an aborted call does not mark it.
        call.cancel();
        throw e;
      }
      count += bytes.length;
    }
    return count;
  }

  private boolean awaitBytes(BufferedSource body) throws RequestFailure {
    watchdog.resume(0);
    try {
      return !body.exhausted();
    } catch (IOException e) {
      throw explain(e);
    } finally {
      watchdog.pause();
    }
  }

  /** A further call returns the same response. */
  Response readAll(Head head) throws IOException, RequestFailure {
    if (document == null) {
      ByteArrayOutputStream body = new ByteArrayOutputStream();
      read(MAX_DOCUMENT_BYTES, Sink.into(body));
      document = new Response(head.statusCode(), head.headers(), body.toByteArray());
    }
    return document;
  }

  /** A response counts against its address unless it is confirmed before {@link #close}. */
  void confirmAddressIf(boolean works) {
    addressWorks = works;
  }

  @Override
  public void onStall() {
    addresses.report(Outcome.STALLED);
    if (!addresses.isRecheck()) {
      http.connections().closeIdle();
    }
  }

  @Override
  public void onContinueTimeout() {
    abort(
        new RequestFailure(
            Kind.UNAVAILABLE, Retry.WITHOUT_EXPECT, "the server did not send 100 Continue"));
  }

  @Override
  public void onTimeout() {
    // The watchdog repeats this call until the exchange has closed.
    if (!call.isCanceled()) {
      addresses.report(Outcome.TIMED_OUT);
    }
    abort(RequestFailure.unavailable("timed out waiting for " + http.proxies().describe(uri)));
  }

  @Override
  public void abort(RequestFailure reason) {
    aborted.compareAndSet(null, reason);
    call.cancel();
  }

  /** Closes the connection unless the response was read to its end. */
  @Override
  public void close() {
    watchdog.close();
    if (addressWorks) {
      addresses.report(Outcome.WORKED);
    } else if (responseBody != null
        && !call.isCanceled()
        && !Thread.currentThread().isInterrupted()) {
      addresses.report(Outcome.FAILED);
    }
    call.cancel();
    if (responseBody != null) {
      responseBody.close();
    }
    http.onEnd(this);
  }

  private RequestFailure explain(IOException failure) {
    if (Thread.currentThread().isInterrupted()) {
      return RequestFailure.interrupted();
    }
    String server = http.proxies().describe(uri);
    // The suppressed failures are those of the host's further addresses.
    for (Throwable other : failure.getSuppressed()) {
      RequestFailure found = findBadSetting(other, server);
      if (found != null) {
        return found;
      }
    }
    RequestFailure known = findBadSetting(failure, server);
    if (known != null) {
      return known;
    }
    String problem =
        failure instanceof ConnectException || failure instanceof NoRouteToHostException
            ? "cannot connect to " + server
            : "the connection to " + server + " failed";
    String detail =
        (failure.getCause() instanceof ConnectException cause ? cause : failure).getMessage();
    return requireNonNullElse(
        aborted.get(),
        RequestFailure.unavailable(detail == null ? problem : problem + " (" + detail + ")"));
  }

  private @Nullable RequestFailure findBadSetting(@Nullable Throwable failure, String server) {
    SettingNames names = http.names();
    return switch (failure) {
      case null -> null;
      case UnknownHostException _ ->
          RequestFailure.unavailable(
              "unknown host in %s; check %s".formatted(server, names.host()));
      case CertificateException e ->
          RequestFailure.badEndpoint(
              "the certificate of %s is not trusted (%s); for a private CA, set %s"
                  .formatted(server, e.getMessage(), names.caBundle()));
      case SSLException e when String.valueOf(e.getMessage()).contains("nrecognized SSL message") ->
          RequestFailure.refused(
              "%s does not use TLS; check the scheme of %s".formatted(server, names.url()));
      case Connections.ProxyRefusedException _ ->
          RequestFailure.refused(
              "cannot connect to %s (HTTP 407); check the user and password in the proxy's URL"
                  .formatted(server));
      default -> findBadSetting(failure.getCause(), server);
    };
  }

  /** Reads the upload's blocks as the socket accepts them. */
  private final class Body extends RequestBody {
    private final Upload upload;

    Body(Upload upload) {
      this.upload = upload;
    }

    /** The request has the header, if its signature covers one. */
    @Override
    public @Nullable MediaType contentType() {
      return null;
    }

    @Override
    public long contentLength() {
      return upload.length();
    }

    /** Forbids OkHttp to send it again, whatever the response. */
    @Override
    public boolean isOneShot() {
      return true;
    }

    @Override
    public void writeTo(BufferedSink socket) throws IOException {
      ByteBuffer block = upload.newBlock();
      for (int sent = 0; sent < upload.length(); ) {
        watchdog.pause();
        try {
          sent += upload.fill(block, sent).remaining();
        } catch (IOException e) {
          sourceFailure = e;
          // The address is not at fault, and an aborted call does not mark it.
          call.cancel();
          throw e;
        }
        watchdog.resume(sent);
        socket.write(block);
      }
    }
  }
}
