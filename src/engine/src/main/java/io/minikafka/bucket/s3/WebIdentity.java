package io.minikafka.bucket.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.bucket.BucketException.Kind;
import io.minikafka.bucket.http.Environment;
import io.minikafka.bucket.http.HttpTransport;
import io.minikafka.bucket.http.Request;
import io.minikafka.bucket.http.RequestFailure;
import io.minikafka.bucket.http.RequestFailure.Retry;
import io.minikafka.bucket.http.Response;
import io.minikafka.bucket.http.Xml;
import io.minikafka.text.BearerToken;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Map;

/** Exchanges a Kubernetes service account token for temporary keys, with an unsigned STS call. */
final class WebIdentity {
  private static final String TOKEN_FILE = "AWS_WEB_IDENTITY_TOKEN_FILE";
  private static final String ROLE = "AWS_ROLE_ARN";
  private static final String RESULT =
      "AssumeRoleWithWebIdentityResponse/AssumeRoleWithWebIdentityResult/Credentials/";

  private final HttpTransport http;
  private final InstantSource clock;
  private final URI endpoint;
  private final Path tokenFile;
  private final String role;
  private final String session;

  WebIdentity(AwsSettings settings, String region, HttpTransport http, InstantSource clock) {
    this.http = http;
    this.clock = clock;
    this.endpoint =
        settings
            .endpoint("STS")
            .orElseGet(() -> URI.create("https://" + AwsHosts.of(region, settings).sts()));
    http.proxies().check(endpoint);
    this.tokenFile = settings.file(TOKEN_FILE).orElseThrow();
    this.role =
        settings
            .get(ROLE)
            .orElseThrow(() ->
                new IllegalArgumentException(TOKEN_FILE + " is set, but " + ROLE + " is not"));
    this.session = settings.get("AWS_ROLE_SESSION_NAME").orElse("minikafka");
    readToken();
  }

  static boolean isConfigured(AwsSettings settings) {
    return settings.file(TOKEN_FILE).isPresent();
  }

  Keys assumeRole() throws RequestFailure {
    String token = readToken();
    String form =
        "Action=AssumeRoleWithWebIdentity&Version=2011-06-15&RoleArn=%s&RoleSessionName=%s&WebIdentityToken=%s"
            .formatted(encode(role), encode(session), encode(token));
    Request request =
        new Request(
            "POST",
            URI.create(endpoint + "/"),
            Map.of("Content-Type", "application/x-www-form-urlencoded"));
    Response response = http.send(request, form);
    Xml body = Xml.parse(response.body());
    if (response.status() != 200) {
      throw failure(response.status(), body, token);
    }
    return keys(body);
  }

  /** The kubelet replaces the token, so it is read for each call. */
  private String readToken() {
    try {
      return BearerToken.read(tokenFile);
    } catch (IOException e) {
      throw Environment.unreadable(TOKEN_FILE, e);
    }
  }

  private Keys keys(Xml response) throws RequestFailure {
    Duration lifetime;
    try {
      lifetime =
          Duration.between(
              clock.instant(), OffsetDateTime.parse(response.text(RESULT + "Expiration")));
    } catch (DateTimeParseException e) {
      throw RequestFailure.malformed(
          endpoint + " did not respond as STS does; check AWS_ENDPOINT_URL_STS");
    }
    return Keys.temporary(
        response.text(RESULT + "AccessKeyId"),
        response.text(RESULT + "SecretAccessKey"),
        response.text(RESULT + "SessionToken"),
        "the role " + role,
        lifetime);
  }

  private RequestFailure failure(int status, Xml response, String token) {
    String code = response.text("ErrorResponse/Error/Code");
    String message = response.text("ErrorResponse/Error/Message").replace(token, "***");
    String problem =
        "STS at %s gave no keys for %s (%s)"
            .formatted(endpoint, role, Response.describe(status, code, message));
    if (S3Errors.isThrottling(status, code)) {
      return RequestFailure.throttled(problem);
    }
    if (status >= 500 || code.equals("IDPCommunicationError")) {
      return RequestFailure.unavailable(problem);
    }
    // STS also calls a token invalid if it has failed to fetch the issuer's keys.
    return new RequestFailure(
        Kind.REFUSED,
        code.equals("InvalidIdentityToken") ? Retry.SOON : Retry.NEVER,
        "%s; check %s, the role's trust policy and %s".formatted(problem, ROLE, TOKEN_FILE));
  }

  private static String encode(String value) {
    return URLEncoder.encode(value, UTF_8);
  }
}
