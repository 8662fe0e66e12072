package io.minikafka.bucket.s3;

import io.minikafka.bucket.BucketException.Detail;
import io.minikafka.bucket.BucketException.Kind;
import io.minikafka.bucket.RequestCounters.Operation;
import io.minikafka.bucket.http.RequestFailure;
import io.minikafka.bucket.http.RequestFailure.Retry;
import io.minikafka.bucket.http.Response;
import io.minikafka.bucket.http.Xml;
import java.time.InstantSource;
import java.util.Set;

/** Turns an error response into its retry rule and a message that names the setting to check. */
record S3Errors(String bucket, S3Endpoint endpoint, InstantSource clock) {
  /** Transient although their status is 4xx. The last three mean loss in transit. */
  private static final Set<String> TRANSIENT =
      Set.of(
          "RequestTimeout", "OperationAborted", "BadDigest", "IncompleteBody", "ClientDisconnect");

  /** Takes only the code and message: other elements can repeat the session token. */
  RequestFailure of(Operation operation, Response response, Xml body, Keys keys) {
    int status = response.status();
    String code = body.text("Error/Code");
    String message = keys.redact(body.text("Error/Message"));
    String reported = Response.describe(status, code, message);
    if (status == 404 && code.equals("NoSuchKey") && operation != Operation.PUT) {
      return new RequestFailure(Kind.MISSING, Retry.NEVER, "no such object");
    }
    if (isThrottling(status, code)) {
      return RequestFailure.throttled("the server throttles requests (" + reported + ")");
    }
    if (status == 503) {
      return RequestFailure.overloaded("the server is overloaded or down (" + reported + ")");
    }
    if (response.isServerError()
        || status / 100 == 2
        || status == 408
        || TRANSIENT.contains(code)) {
      return RequestFailure.unavailable("the server failed (" + reported + ")");
    }
    String region =
        response.headers().firstValue("x-amz-bucket-region").orElse(body.text("Error/Region"));
    String advice =
        !region.isEmpty() && !region.equals(endpoint.region()) && status != 403
            ? "the region is %s, but AWS_REGION is %s".formatted(region, endpoint.region())
            : advice(operation, status, code, message, keys);
    return new RequestFailure(
        Kind.REFUSED,
        status == 400 || status == 401 || status == 403 ? Retry.WITH_NEW_KEYS : Retry.NEVER,
        "%s (%s)%s".formatted(advice, reported, response.clockSkew(clock)),
        code.isEmpty() && status != 401 && status != 403 ? Detail.BAD_ENDPOINT : Detail.NONE);
  }

  /** S3 responds with 404 to If-Match for an object that does not exist. */
  static boolean isFailedCondition(int status, Xml body) {
    return status == 412 || (status == 404 && body.text("Error/Code").equals("NoSuchKey"));
  }

  /** Whether a conditional PUT failed because of a concurrent one, or an unsupported condition. */
  static boolean concernsCondition(int status, Xml body) {
    String error = body.text("Error/Code") + " " + body.text("Error/Message");
    return status == 409
        || status == 501
        || (status == 400 && error.matches("(?is).*(NotImplemented|If-(None-)?Match).*"));
  }

  /** For a response that {@link #concernsCondition}. */
  static RequestFailure ofCondition(int status, Xml body) {
    String reported = " (" + Response.describe(status, body.text("Error/Code"), "") + ")";
    return status == 409
        ? RequestFailure.unavailable("another write of the object is in progress" + reported)
        : new RequestFailure(
            Kind.REFUSED,
            Retry.NEVER,
            "the server does not implement conditional writes" + reported,
            Detail.NO_CONDITIONS);
  }

  /** For a successful status from something else, such as the server's web console. */
  RequestFailure notS3() {
    return RequestFailure.malformed(notS3Advice());
  }

  /** S3 passes on the throttling of KMS, with status 400 and several codes. */
  static boolean isThrottling(int status, String code) {
    return status == 429
        || code.matches(".*Throttl.*|SlowDown|RequestLimitExceeded|TooManyRequestsException");
  }

  private String advice(Operation operation, int status, String code, String message, Keys keys) {
    // Garage reports these three with general codes.
    String cause =
        message.contains("No such key")
            ? "InvalidAccessKeyId"
            : message.contains("Invalid signature")
                ? "SignatureDoesNotMatch"
                : message.contains("Date is too old") ? "RequestTimeTooSkewed" : code;
    return switch (cause) {
      case "NoSuchBucket", "InvalidBucketName" ->
          "the bucket %s does not exist at %s; create it or correct its name"
              .formatted(bucket, endpoint.base().getAuthority());
      case "InvalidAccessKeyId" ->
          "the server does not know the access key ID; check " + keys.origin();
      case "Unauthorized" -> "the server does not accept the keys; check " + keys.origin();
      case "SignatureDoesNotMatch" -> "the secret key is wrong; check " + keys.origin();
      case "ExpiredToken", "InvalidToken", "TokenRefreshRequired" ->
          "the session token is invalid or has expired; renew the " + keys;
      case "RequestTimeTooSkewed" -> "this machine's clock is wrong";
      case "AuthorizationHeaderMalformed",
          "IllegalLocationConstraintException",
          "InvalidRegion",
          "PermanentRedirect",
          "TemporaryRedirect" ->
          "the region may not be %s; check AWS_REGION and AWS_ENDPOINT_URL"
              .formatted(endpoint.region());
      case "AccessDenied" ->
          "access is denied; the %s need %s on the bucket".formatted(keys, permission(operation))
              + (operation == Operation.PUT && message.contains("explicit deny")
                  ? ", whose policy may require AWS_SERVER_SIDE_ENCRYPTION"
                  : "");
      case "" ->
          status == 401 || status == 403
              ? "access is denied; check " + keys.origin()
              : notS3Advice();
      default -> "the server refused the request";
    };
  }

  private String notS3Advice() {
    return endpoint.base() + " did not respond as S3 does; check AWS_ENDPOINT_URL and its port";
  }

  private static String permission(Operation operation) {
    return switch (operation) {
      case PUT -> "s3:PutObject";
      // Without the second, S3 reports a missing object as denied.
      case GET -> "s3:GetObject and s3:ListBucket";
      case LIST -> "s3:ListBucket";
      case DELETE -> "s3:DeleteObject";
    };
  }
}
