package io.minikafka.cli.command;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.rpc.ErrorInfo;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.io.IOException;
import java.util.Collection;
import java.util.Optional;

/**
 * A call of the control plane that failed: the message is for people, the reason and the code are
 * for programs.
 */
public final class CallFailedException extends IOException {
  /** The broker was not reached, or was lost. */
  static final String NO_CONNECTION = "NO_CONNECTION";

  /** The time was up. */
  static final String TIMED_OUT = "TIMED_OUT";

  /** As the broker calls it. */
  public static final String UNKNOWN_GROUP = "UNKNOWN_GROUP";

  /** As the broker calls it. */
  public static final String GROUP_IN_USE = "GROUP_IN_USE";

  /** As the broker calls it. */
  public static final String STATE_MOVED = "STATE_MOVED";

  private static final long serialVersionUID = 1;

  private final String reason;
  private final Status.Code code;

  CallFailedException(String message, String reason, StatusRuntimeException cause) {
    super(message, cause);
    this.reason = reason;
    this.code = cause.getStatus().getCode();
  }

  private CallFailedException(String message, String reason, Status.Code code) {
    super(message);
    this.reason = reason;
    this.code = code;
  }

  /** Of groups that were asked for together with others. */
  public static CallFailedException unknownGroups(Collection<String> names) {
    return new CallFailedException(
        "there is no group '%s'".formatted(String.join("', '", names)),
        UNKNOWN_GROUP,
        Status.Code.NOT_FOUND);
  }

  /** Of what the broker would refuse, too, if it was asked. */
  public static CallFailedException groupInUse(String message) {
    return new CallFailedException(message, GROUP_IN_USE, Status.Code.FAILED_PRECONDITION);
  }

  /** The broker's own name of the error, or one of those above; else that of the code. */
  public String reason() {
    return reason;
  }

  public Status.Code code() {
    return code;
  }

  /** The same, with what is to be done about it if that is the reason. */
  public CallFailedException hint(String ofReason, String hint) {
    return reason.equals(ofReason) && getCause() instanceof StatusRuntimeException cause
        ? new CallFailedException(getMessage() + "; " + hint, reason, cause)
        : this;
  }

  /** The same, after words that say where it happened. */
  public CallFailedException withPrefix(String where) {
    return new CallFailedException(where + getMessage(), reason, code);
  }

  /** What the broker calls the error; empty if the words are not the broker's. */
  public static String brokersReason(StatusRuntimeException refusal) {
    return errorInfo(refusal).getReason();
  }

  /** The leader's admin address, if the refusal is a standby's. */
  static Optional<String> leader(StatusRuntimeException refusal) {
    return Optional.ofNullable(errorInfo(refusal).getMetadataMap().get("leader"))
        // A restore also leads, but has no address.
        .filter(address -> address.matches(".+:[0-9]+"));
  }

  private static ErrorInfo errorInfo(StatusRuntimeException refusal) {
    return detail(refusal, ErrorInfo.getDefaultInstance());
  }

  private static <T extends Message> T detail(StatusRuntimeException refusal, T absent) {
    com.google.rpc.Status whole = StatusProto.fromThrowable(refusal);
    if (whole == null) {
      return absent;
    }
    try {
      for (Any detail : whole.getDetailsList()) {
        if (detail.isSameTypeAs(absent)) {
          return detail.unpackSameTypeAs(absent);
        }
      }
    } catch (InvalidProtocolBufferException e) {
      // Not of a broker that we know: its words have to do.
    }
    return absent;
  }
}
