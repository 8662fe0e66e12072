package io.minikafka.frontend.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.result.Result;
import io.minikafka.security.login.Authenticator;
import io.minikafka.security.login.Login;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpServerRequest;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Reads the kind, size and credentials of any request on the HTTP port. */
public final class RequestHeaders {
  public static final String CREDENTIALS = "Basic credentials, a bearer token";

  private static final String BASIC = "Basic ";
  private static final String BEARER = "Bearer ";
  private static final int HEADER_OVERHEAD_BYTES = 32;

  private RequestHeaders() {}

  public static boolean isGrpc(HttpServerRequest request) {
    String type = request.getHeader("content-type");
    return type != null && type.startsWith("application/grpc");
  }

  /** Counts as HTTP/2 does: names, values and 32 bytes per header. */
  public static int bytes(MultiMap headers) {
    int bytes = 0;
    for (Map.Entry<String, String> header : headers) {
      bytes += header.getKey().length() + header.getValue().length() + HEADER_OVERHEAD_BYTES;
    }
    return bytes;
  }

  /** The size of the authorization header if it has a bearer token, and otherwise 0. */
  public static int tokenBytes(HttpServerRequest request) {
    String value = request.getHeader("authorization");
    return value != null && value.regionMatches(true, 0, BEARER, 0, BEARER.length())
        ? value.length()
        : 0;
  }

  /** Checks the Basic credentials, bearer token or client certificate. */
  public static CompletableFuture<Result<Login>> authenticate(
      HttpServerRequest request,
      ClientOrigin client,
      String protocol,
      Authenticator authenticator,
      CompletableFuture<Void> over) {
    var source = new Authenticator.Source(protocol, client.host(), over);
    String header = request.getHeader("authorization");
    if (header == null) {
      return CompletableFuture.completedFuture(
          client
              .subject()
              .flatMap(authenticator::certificateSubject)
              .map(Result::done)
              .orElseGet(() ->
                  Result.refused(
                      authenticator.refuse(
                          source,
                          Authenticator.whyRequired(
                              request.isSSL(), client.subject(), CREDENTIALS)))));
    }
    if (header.regionMatches(true, 0, BEARER, 0, BEARER.length())) {
      return authenticator.token(source, header.substring(BEARER.length()).strip());
    }
    String[] parts = decode(header).split(":", 2);
    return parts.length == 2
        ? authenticator.password(source, parts[0], parts[1])
        : Result.refusedFuture(
            authenticator.refuse(
                source,
                "The authorization header must be 'Basic ' and the Base64 of user:password, or 'Bearer ' and a token"));
  }

  /** Empty if the header is malformed. */
  private static String decode(String header) {
    try {
      return header.regionMatches(true, 0, BASIC, 0, BASIC.length())
          ? new String(Base64.getDecoder().decode(header.substring(BASIC.length()).strip()), UTF_8)
          : "";
    } catch (IllegalArgumentException e) {
      return "";
    }
  }
}
