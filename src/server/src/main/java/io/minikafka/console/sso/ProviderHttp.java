package io.minikafka.console.sso;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Any;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.minikafka.app.security.IssuerHttp;
import io.minikafka.app.security.SsoConfig;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient.Redirect;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.time.Duration;

/**
 * Sends the library's requests, because its own client limits neither the size of a response nor
 * its total time. One thread.
 */
final class ProviderHttp implements AutoCloseable {
  private static final String CA_SETTING = "minikafka.console.sso-ca-file";

  private final IssuerHttp http;

  ProviderHttp(SsoConfig config, Duration timeout) {
    try {
      http = new IssuerHttp(CA_SETTING, config.caFile(), timeout, Redirect.NEVER);
    } catch (IOException e) {
      throw unavailable(CA_SETTING + ": " + e.getMessage());
    }
  }

  HTTPResponse send(HTTPRequest request) {
    URI url = request.getURI();
    String body = request.getBody();
    HttpRequest.Builder builder =
        HttpRequest.newBuilder(requireSecure(url))
            .method(
                request.getMethod().name(),
                body == null ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
    request.getHeaderMap().forEach((name, all) -> all.forEach(one -> builder.header(name, one)));
    try {
      return convert(http.send(builder.build()));
    } catch (IOException e) {
      throw unavailable("the request to %s failed: %s".formatted(url, e.getMessage()));
    }
  }

  private static HTTPResponse convert(HttpResponse<byte[]> received) {
    var response = new HTTPResponse(received.statusCode());
    received
        .headers()
        .map()
        .forEach((name, values) -> response.setHeader(name, values.toArray(String[]::new)));
    response.setBody(new String(received.body(), UTF_8));
    return response;
  }

  static URI requireSecure(URI endpoint) {
    if (!SsoConfig.isSecure(endpoint)) {
      throw unavailable("the provider's endpoint %s is not an https:// URL".formatted(endpoint));
    }
    return endpoint;
  }

  static StatusRuntimeException unavailable(String why) {
    return StatusProto.toStatusRuntimeException(
        Status.newBuilder()
            .setCode(Code.UNAVAILABLE_VALUE)
            .setMessage("Single sign-on is unavailable: " + why)
            .addDetails(
                Any.pack(
                    ErrorInfo.newBuilder().setReason(OpenIdClient.PROVIDER_UNAVAILABLE).build()))
            .build());
  }

  @Override
  public void close() {
    http.close();
  }
}
