package io.minikafka.bucket.azure;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.microsoft.aad.msal4j.HttpRequest;
import com.microsoft.aad.msal4j.HttpResponse;
import com.microsoft.aad.msal4j.IHttpClient;
import com.microsoft.aad.msal4j.MsalException;
import io.minikafka.bucket.http.HttpTransport;
import io.minikafka.bucket.http.Request;
import io.minikafka.bucket.http.RequestFailure;
import io.minikafka.bucket.http.Response;
import java.io.IOException;
import java.net.URI;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Sends MSAL's requests with the bucket's proxies, CAs and time limits, and explains errors. */
final class MsalTransport implements IHttpClient {
  private final HttpTransport http;
  private final boolean metadataService;
  private final String secret;

  /**
   * @param secret what to hide in the server's messages; may be empty
   */
  MsalTransport(HttpTransport http, boolean metadataService, String secret) {
    this.http = http;
    this.metadataService = metadataService;
    this.secret = secret;
  }

  @Override
  public HttpResponse send(HttpRequest request) throws RequestFailure {
    URI uri = URI.create(request.url().toString());
    Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    if (request.headers() != null) {
      headers.putAll(request.headers());
    }
    if (request.body() != null) {
      headers.put("Content-Type", "application/x-www-form-urlencoded");
    }
    Request sent = new Request(request.httpMethod().name(), uri, headers);
    String body = Objects.requireNonNullElse(request.body(), "");
    if (metadataService) {
      http.proxies().bypass(uri);
    }
    Response response =
        metadataService ? http.sendToMetadataService(sent, body) : http.send(sent, body);
    // Azure Arc names a file with a key in a 401, and MSAL then asks again.
    boolean challenge =
        metadataService
            && response.status() == 401
            && !response.header("WWW-Authenticate").isEmpty();
    if (response.status() != 200 && !challenge) {
      throw failure(response);
    }
    HttpResponse result = new HttpResponse().statusCode(response.status()).body(response.text());
    result.addHeaders(response.headers().map());
    return result;
  }

  /** The failure in one of MSAL's exceptions. Their own messages may quote a token. */
  static RequestFailure causeOf(Exception thrown) {
    String code = "";
    for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
      if (cause instanceof RequestFailure failure) {
        return failure;
      }
      if (cause instanceof MsalException library && library.errorCode() != null) {
        code = ": " + library.errorCode();
      }
    }
    return RequestFailure.malformed("the response has no valid token" + code);
  }

  private RequestFailure failure(Response response) {
    int status = response.status();
    String problem = Response.describe(status, "", message(response));
    if (status == 429) {
      return RequestFailure.throttled(problem);
    }
    // Instance metadata responds with 404 or 410 while it is being updated.
    return status >= 500 || status == 408 || (metadataService && (status == 404 || status == 410))
        ? RequestFailure.unavailable(problem)
        : RequestFailure.refused(problem);
  }

  private String message(Response response) {
    try {
      JsonNode error = new ObjectMapper().readTree(response.body());
      String text = error.path("error_description").asText(error.path("message").asText());
      return (secret.isEmpty() ? text : text.replace(secret, "***")).split("\\R", 2)[0];
    } catch (IOException notJson) {
      return "";
    }
  }
}
