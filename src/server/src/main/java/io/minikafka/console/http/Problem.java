package io.minikafka.console.http;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.ErrorInfo;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.minikafka.console.sso.OpenIdClient;
import io.minikafka.console.ui.Block;
import io.minikafka.console.ui.Sentence;

/**
 * A failed request, and what to do next.
 *
 * @param status the HTTP status
 * @param leader the address of the cluster's leader, if this broker is a standby and knows it
 */
public record Problem(int status, String title, String message, String hint, String leader)
    implements Block {
  public static Problem of(StatusRuntimeException failure) {
    Status status = failure.getStatus();
    String description = status.getDescription();
    String message = description == null ? "" : Sentence.of(description);
    ErrorInfo info = info(failure);
    return switch (status.getCode()) {
      case UNAUTHENTICATED -> of(401, "Not logged in", message, "Reload the page to log in.");
      case PERMISSION_DENIED ->
          of(403, "Not allowed", message, "Ask an administrator if you need this.");
      case NOT_FOUND -> of(404, "Not found", message, "Check the name, or pick one from its list.");
      case INVALID_ARGUMENT, OUT_OF_RANGE ->
          of(400, "Invalid request", message, "Correct it and try again.");
      case ALREADY_EXISTS, FAILED_PRECONDITION, ABORTED -> of(409, "Not possible", message, "");
      case RESOURCE_EXHAUSTED -> of(429, "Limit reached", message, "Try again later.");
      case DEADLINE_EXCEEDED ->
          of(
              504,
              "Timed out",
              "The broker did not respond in time.",
              "A change may still happen. Reload to check.");
      case DATA_LOSS -> of(500, "Corrupt records", message, "Repair them on the Verify page.");
      case UNAVAILABLE ->
          switch (info.getReason()) {
            case "NOT_LEADER" ->
                new Problem(
                    503,
                    "This broker is a standby",
                    message,
                    "",
                    info.getMetadataOrDefault("leader", ""));
            case OpenIdClient.PROVIDER_UNAVAILABLE ->
                of(
                    503,
                    "The identity provider cannot be used",
                    message,
                    "Try again later, or log out and use a password.");
            default -> of(503, "The broker is unavailable", message, "Try again in a few seconds.");
          };
      default -> of(500, "Something went wrong", message, "The broker's log has the details.");
    };
  }

  private static Problem of(int status, String title, String message, String hint) {
    return new Problem(status, title, message, hint, "");
  }

  private static ErrorInfo info(StatusRuntimeException failure) {
    com.google.rpc.Status status = StatusProto.fromThrowable(failure);
    try {
      for (Any detail : status.getDetailsList()) {
        if (detail.is(ErrorInfo.class)) {
          return detail.unpack(ErrorInfo.class);
        }
      }
      return ErrorInfo.getDefaultInstance();
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("the broker sent malformed error details", e);
    }
  }

  /** The same problem as an update of the current page. */
  Block banner() {
    return new Banner(this);
  }

  record Banner(Problem problem) implements Block {
    @Override
    public String template() {
      return "problem-banner";
    }
  }

  @Override
  public String template() {
    return "problem";
  }
}
