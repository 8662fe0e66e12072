package io.minikafka.bucket.gcs;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.api.client.http.LowLevelHttpRequest;
import com.google.api.client.http.LowLevelHttpResponse;
import io.minikafka.bucket.http.HttpTransport;
import io.minikafka.bucket.http.Request;
import io.minikafka.bucket.http.RequestFailure;
import io.minikafka.bucket.http.Response;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Sends the requests of Google's auth library with the bucket's proxies, CAs and time limits. */
final class TokenTransport extends com.google.api.client.http.HttpTransport {
  /** Unchecked, so that it passes the library's own retries and error messages. */
  static final class Failed extends RuntimeException {
    private static final long serialVersionUID = 1;

    final RequestFailure failure;

    Failed(RequestFailure failure) {
      super(failure);
      this.failure = failure;
    }
  }

  private final HttpTransport http;
  private final @Nullable URI metadataServer;

  /**
   * @param metadataServer gets every request, whichever host the library names
   */
  TokenTransport(HttpTransport http, @Nullable URI metadataServer) {
    this.http = http;
    this.metadataServer = metadataServer;
  }

  /** Hides whatever is long enough to be a part of a token or key. */
  static String redact(String text) {
    return text.replaceAll("[\\w+=-]{24,}", "***");
  }

  @Override
  protected LowLevelHttpRequest buildRequest(String method, String url) {
    URI uri =
        URI.create(
            metadataServer == null ? url : metadataServer + url.replaceFirst("^http://[^/]*", ""));
    // Only a metadata service has no TLS. For a federated identity, it is Azure's or AWS's.
    if (uri.getScheme().equals("http")) {
      http.proxies().bypass(uri);
    }
    Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    return new LowLevelHttpRequest() {
      @Override
      public void addHeader(String name, String value) {
        if (!name.equalsIgnoreCase("Accept-Encoding")) {
          headers.merge(name, value, (first, next) -> first + ", " + next);
        }
      }

      @Override
      public LowLevelHttpResponse execute() throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        if (getStreamingContent() != null) {
          getStreamingContent().writeTo(body);
        }
        if (getContentType() != null) {
          headers.put("Content-Type", getContentType());
        }
        try {
          return new Success(send(new Request(method, uri, headers), body.toString(UTF_8)));
        } catch (RequestFailure e) {
          throw new Failed(e);
        }
      }
    };
  }

  private Response send(Request request, String body) throws RequestFailure {
    Response response =
        metadataServer == null
            ? http.send(request, body)
            : http.sendToMetadataService(request, body);
    int status = response.status();
    if (status / 100 == 2) {
      return response;
    }
    String code = Json.of(response).path("error").asText();
    String message = Json.errorMessage(response);
    String problem = Response.describe(status, redact(code), redact(message));
    if (status == 429) {
      throw RequestFailure.throttled(problem);
    }
    if (status >= 500 || status == 408) {
      throw RequestFailure.unavailable(problem);
    }
    if (code.equals("invalid_grant")) {
      throw RequestFailure.refused(
          "the key or login is wrong or revoked, or this machine's clock is wrong (%s)"
              .formatted(problem));
    }
    throw code.isEmpty() && message.isEmpty()
        ? RequestFailure.badEndpoint(problem)
        : RequestFailure.refused(problem);
  }

  /** The library reads only the body of a successful response. */
  private static final class Success extends LowLevelHttpResponse {
    private final Response response;

    Success(Response response) {
      this.response = response;
    }

    @Override
    public InputStream getContent() {
      return new ByteArrayInputStream(response.body());
    }

    @Override
    public long getContentLength() {
      return response.body().length;
    }

    @Override
    public int getStatusCode() {
      return response.status();
    }

    @Override
    public @Nullable String getContentEncoding() {
      return null;
    }

    @Override
    public String getContentType() {
      return "application/json; charset=UTF-8";
    }

    @Override
    public @Nullable String getStatusLine() {
      return null;
    }

    @Override
    public @Nullable String getReasonPhrase() {
      return null;
    }

    @Override
    public int getHeaderCount() {
      return 0;
    }

    @Override
    public String getHeaderName(int index) {
      throw new IndexOutOfBoundsException(index);
    }

    @Override
    public String getHeaderValue(int index) {
      throw new IndexOutOfBoundsException(index);
    }
  }
}
