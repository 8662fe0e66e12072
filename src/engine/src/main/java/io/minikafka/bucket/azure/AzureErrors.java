package io.minikafka.bucket.azure;

import io.minikafka.bucket.BucketException.Kind;
import io.minikafka.bucket.RequestCounters.Operation;
import io.minikafka.bucket.http.RequestFailure;
import io.minikafka.bucket.http.RequestFailure.Retry;
import io.minikafka.bucket.http.Response;
import io.minikafka.bucket.http.Xml;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;

/** Turns an error response into its retry rule and a message that names the setting to check. */
record AzureErrors(String container, Account account, InstantSource clock) {
  /** The status does not decide: 409 and 412 also report leases, snapshots and policies. */
  static boolean isFailedCondition(Response response) {
    return switch (response.status() + " " + code(response)) {
      case "409 BlobAlreadyExists", "412 ConditionNotMet", "404 BlobNotFound" -> true;
      default -> false;
    };
  }

  /** Takes only the code and the message: other elements repeat the signature and the query. */
  RequestFailure of(Operation operation, Response response, AzureCredential credential) {
    int status = response.status();
    String code = code(response);
    // Further lines have the request's ID and time.
    String message = Xml.parse(response.body()).text("Error/Message").split("\\R", 2)[0];
    String reported = " (" + Response.describe(status, code, credential.redact(message)) + ")";
    if (status == 404 && code.equals("BlobNotFound") && operation != Operation.PUT) {
      return new RequestFailure(Kind.MISSING, Retry.NEVER, "no such object");
    }
    if (status == 429 || code.equals("ServerBusy")) {
      return RequestFailure.throttled("the server throttles requests" + reported);
    }
    if (status >= 500 || status == 408 || code.equals("Md5Mismatch")) {
      return RequestFailure.unavailable("the server failed" + reported);
    }
    Optional<String> advice = advice(operation, code, credential);
    if (advice.isEmpty() && status == 409) {
      return RequestFailure.unavailable("the request conflicts with another" + reported);
    }
    boolean denied = status == 401 || status == 403;
    if (code.isEmpty() && !denied) {
      return RequestFailure.badEndpoint(notAzureAdvice() + reported);
    }
    // A new token has the same permissions, and Entra ID limits how often it may be asked.
    boolean renew =
        credential instanceof AccessToken
            ? status == 401 || code.equals("AuthenticationFailed")
            : denied;
    return new RequestFailure(
        Kind.REFUSED,
        renew ? Retry.WITH_NEW_KEYS : Retry.NEVER,
        advice.orElse(
                denied ? "access is denied; check " + credential : "the server refused the request")
            + reported
            + response.clockSkew(clock));
  }

  /** For a successful status from something else, such as a proxy's sign-in page. */
  RequestFailure notAzure() {
    return RequestFailure.malformed(notAzureAdvice());
  }

  private String notAzureAdvice() {
    return "%s did not respond as Azure Blob Storage does; check %s"
        .formatted(account.endpoint(), account.origin());
  }

  static String code(Response response) {
    String header = response.header("x-ms-error-code");
    return header.isEmpty() ? Xml.parse(response.body()).text("Error/Code") : header;
  }

  private Optional<String> advice(Operation operation, String code, AzureCredential credential) {
    return Optional.ofNullable(
        switch (code) {
          case "ContainerNotFound", "ContainerBeingDeleted" ->
              "the container %s does not exist at %s; create it or correct its name"
                  .formatted(container, account.endpoint());
          case "ResourceNotFound", "InvalidUri", "AccountIsDisabled" ->
              "the account at %s does not exist or is disabled; check %s"
                  .formatted(account.endpoint(), account.origin());
          case "AuthenticationFailed", "InvalidAuthenticationInfo" -> invalid(credential);
          // Azure reports its firewall with this code, and Azurite a wrong signature.
          case "AuthorizationFailure" ->
              invalid(credential) + ", or the account's network rules exclude this machine";
          case "AuthorizationPermissionMismatch",
              "AuthorizationResourceTypeMismatch",
              "AuthorizationServiceMismatch",
              "UnauthorizedBlobOverwrite" ->
              "access is denied; %s needs %s on the container %s"
                  .formatted(credential, permission(operation, credential), container);
          case "AuthorizationSourceIPMismatch", "AuthorizationProtocolMismatch" ->
              credential + " does not allow this machine's address or protocol";
          case "KeyBasedAuthenticationNotPermitted" ->
              "the account does not allow %s; remove it and use an identity".formatted(credential);
          case "AccountRequiresHttps" -> "the account needs https; check " + account.origin();
          case "BlobArchived", "BlobBeingRehydrated" ->
              "the object is in the archive tier; rehydrate it, and exclude the prefix from lifecycle rules";
          case "BlobImmutableDueToPolicy", "BlobImmutableDueToLegalHold" ->
              "the container is immutable, but the broker has to replace and delete objects";
          case "SnapshotsPresent" -> "the object has snapshots; delete them";
          case "LeaseIdMissing" -> "another program has leased the object; break the lease";
          default -> null;
        });
  }

  private String invalid(AzureCredential credential) {
    return switch (credential) {
      case SharedKey _ -> credential + " is wrong";
      case AccessToken _ ->
          "the token of %s has expired, or is of another tenant than the account"
              .formatted(credential);
      case Sas sas -> {
        Instant now = clock.instant();
        yield sas.expiry()
            .filter(now::isAfter)
            .map(time -> "%s expired at %s".formatted(sas, time))
            .orElse(sas + " is wrong, not yet valid or for another container");
      }
    };
  }

  private static String permission(Operation operation, AzureCredential credential) {
    if (credential instanceof AccessToken) {
      return "the role Storage Blob Data Contributor";
    }
    return switch (operation) {
      case PUT -> "the permission Write";
      case GET -> "the permission Read";
      case LIST -> "the permission List";
      case DELETE -> "the permission Delete";
    };
  }
}
