package io.minikafka.registry.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/** Makes requests to the registry's REST API. Blocks. Errors never contain the credentials. */
public final class RegistryClient {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Options options;
  private final LongSupplier nanoTime;

  /** Supplies the Authorization header of each request, if there is one. */
  public interface Credentials {
    Optional<String> header() throws IOException;
  }

  /**
   * @param tls empty for the JVM's defaults
   */
  public record Options(
      URI url, Credentials credentials, Optional<SSLSocketFactory> tls, int timeoutMs) {}

  /** A failed request. It has a cause if the connection failed. */
  public static class RequestException extends IOException {
    private static final long serialVersionUID = 1;

    /** 0 without a response. */
    public final int status;

    RequestException(String problem, int status, @Nullable IOException cause) {
      super("the schema registry " + problem, cause);
      this.status = status;
    }
  }

  /** The registry cannot be used at all, whichever schema is asked for. */
  public static final class UnavailableException extends RequestException {
    private static final long serialVersionUID = 1;

    UnavailableException(String problem, int status, @Nullable IOException cause) {
      super(problem, status, cause);
    }
  }

  public RegistryClient(Options options, LongSupplier nanoTime) {
    this.options = options;
    this.nanoTime = nanoTime;
  }

  public static UnavailableException notARegistry() {
    return new UnavailableException("did not respond as a registry does; check its URL", 200, null);
  }

  /** For a segment of a path, or the value of a parameter. */
  public static String escape(String text) {
    return URLEncoder.encode(text, UTF_8).replace("+", "%20");
  }

  /**
   * @param version 0 for the latest
   */
  public static String versionPath(String subject, int version) {
    return "/subjects/" + escape(subject) + "/versions/" + (version > 0 ? version : "latest");
  }

  /** Empty if the registry does not have it. */
  public Optional<JsonNode> get(String path, int maxBytes) throws IOException {
    long deadlineNanos = nanoTime.getAsLong() + TimeUnit.MILLISECONDS.toNanos(options.timeoutMs());
    HttpURLConnection connection = open(path);
    int status;
    byte[] body;
    try {
      status = connection.getResponseCode();
      // A response that is read to its end lets the JDK reuse the connection.
      InputStream in = status < 400 ? connection.getInputStream() : connection.getErrorStream();
      body = in == null ? new byte[0] : read(in, maxBytes, deadlineNanos);
    } catch (IOException e) {
      connection.disconnect();
      throw new UnavailableException(problem(e), 0, e);
    }
    return switch (status) {
      case 200 -> Optional.of(parse(body, maxBytes));
      case 404 -> Optional.empty();
      case 401 ->
          throw new UnavailableException("rejected the credentials (HTTP 401)", status, null);
      // These concern one request, such as one with an absurd subject.
      case 400, 403, 414, 422, 431, 500 ->
          throw new RequestException("responded with HTTP " + status, status, null);
      default -> throw new UnavailableException("responded with HTTP " + status, status, null);
    };
  }

  private HttpURLConnection open(String path) throws IOException {
    URI uri = URI.create(options.url().toString().replaceFirst("/+$", "") + path);
    var connection = (HttpURLConnection) uri.toURL().openConnection();
    if (connection instanceof HttpsURLConnection secure) {
      options.tls().ifPresent(secure::setSSLSocketFactory);
    }
    connection.setConnectTimeout(options.timeoutMs());
    connection.setReadTimeout(options.timeoutMs());
    // A redirect could take the credentials elsewhere.
    connection.setInstanceFollowRedirects(false);
    connection.setRequestProperty(
        "Accept", "application/vnd.schemaregistry.v1+json, application/json");
    // Confluent's registry otherwise leaves out the GUID and other newer fields.
    connection.setRequestProperty("Confluent-Accept-Unknown-Properties", "true");
    options
        .credentials()
        .header()
        .ifPresent(it -> connection.setRequestProperty("Authorization", it));
    return connection;
  }

  private String problem(IOException failure) {
    return switch (failure) {
      case SocketTimeoutException _ -> "did not respond within " + options.timeoutMs() + " ms";
      case UnknownHostException _ -> "has an unknown host name";
      case SSLException _ -> "failed TLS: " + failure.getMessage();
      default -> "cannot be reached: " + failure.getMessage();
    };
  }

  private byte[] read(InputStream in, int maxBytes, long deadlineNanos) throws IOException {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    byte[] buffer = new byte[8 << 10];
    try (in) {
      for (int n = in.read(buffer); n >= 0 && body.size() <= maxBytes; n = in.read(buffer)) {
        if (nanoTime.getAsLong() - deadlineNanos > 0) {
          throw new SocketTimeoutException();
        }
        body.write(buffer, 0, n);
      }
    }
    return body.toByteArray();
  }

  private static JsonNode parse(byte[] body, int maxBytes) throws IOException {
    if (body.length > maxBytes) {
      throw new IOException("it is too large; raise the heap size (-Xmx)");
    }
    try {
      JsonNode response = JSON.readTree(body);
      if (response.isContainerNode()) {
        return response;
      }
    } catch (JsonProcessingException _) {
      // Reported below, without quoting the response.
    }
    throw notARegistry();
  }
}
