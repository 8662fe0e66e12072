package io.minikafka.frontend.grpc.call;

import com.google.protobuf.Any;
import com.google.rpc.BadRequest;
import com.google.rpc.ErrorInfo;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.minikafka.frontend.http.BrokerAccess;
import io.minikafka.result.BrokerError;
import io.minikafka.result.Refusal;
import io.minikafka.result.Refusal.FieldError;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;

/** Translates the broker's errors to gRPC statuses with google.rpc details. Stateless. */
public final class Statuses {
  static final String DOMAIN = "minikafka";

  /** Most clients limit trailers to 8 KiB in total. */
  private static final int MAX_FIELDS = 5;

  private static final int MAX_MESSAGE_CHARS = 600;
  private static final int MAX_FIELD_CHARS = 400;

  /** For a message that needs no percent-encoding, such as the list of topic configs. */
  private static final int MAX_PLAIN_CHARS = 1000;

  private Statuses() {}

  public static StatusRuntimeException of(Refusal refusal) {
    return of(refusal, field -> field);
  }

  /**
   * @param path maps the broker's name of a field to its path in the request
   */
  static StatusRuntimeException of(Refusal refusal, UnaryOperator<String> path) {
    com.google.rpc.Status.Builder status =
        com.google.rpc.Status.newBuilder()
            .setCode(code(refusal.error()).value())
            .setMessage(cut(refusal.message()))
            .addDetails(reason(reasonOf(refusal.error())));
    if (!refusal.fields().isEmpty()) {
      status.addDetails(Any.pack(badRequest(refusal.fields(), path)));
    }
    return StatusProto.toStatusRuntimeException(status.build());
  }

  /** Closes a call before it reaches its service. */
  static void refuse(ServerCall<?, ?> call, Refusal why) {
    StatusRuntimeException refusal = of(why);
    call.close(refusal.getStatus(), Objects.requireNonNull(refusal.getTrailers()));
  }

  /** Always retriable, whatever the reason. */
  public static StatusRuntimeException of(BrokerAccess.State.Unavailable unavailable) {
    ErrorInfo.Builder info =
        ErrorInfo.newBuilder().setReason(unavailable.why().name()).setDomain(DOMAIN);
    unavailable.leader().ifPresent(leader -> info.putMetadata("leader", leader));
    return StatusProto.toStatusRuntimeException(
        com.google.rpc.Status.newBuilder()
            .setCode(Status.Code.UNAVAILABLE.value())
            .setMessage(cut(unavailable.message()))
            .addDetails(Any.pack(info.build()))
            .build());
  }

  private static Any reason(String name) {
    return Any.pack(ErrorInfo.newBuilder().setReason(name).setDomain(DOMAIN).build());
  }

  private static BadRequest badRequest(List<FieldError> fields, UnaryOperator<String> path) {
    BadRequest.Builder request = BadRequest.newBuilder();
    for (FieldError field : fields.subList(0, Math.min(fields.size(), MAX_FIELDS))) {
      request
          .addFieldViolationsBuilder()
          .setField(path.apply(field.field()))
          .setDescription(cut(field.message(), MAX_FIELD_CHARS));
    }
    return request.build();
  }

  private static String cut(String message) {
    boolean plain = message.chars().allMatch(c -> c >= ' ' && c < '~' && c != '%');
    return cut(message, plain ? MAX_PLAIN_CHARS : MAX_MESSAGE_CHARS);
  }

  private static String cut(String message, int maxChars) {
    return message.length() <= maxChars ? message : message.substring(0, maxChars) + "…";
  }

  private static String reasonOf(BrokerError error) {
    return switch (error) {
      case COORDINATOR_LOADING, COORDINATOR_UNAVAILABLE -> "GROUPS_NOT_SERVED";
      case KEY_REQUIRED -> BrokerError.INVALID_REQUEST.name();
      default -> error.name();
    };
  }

  private static Status.Code code(BrokerError error) {
    return switch (error) {
      case NONE -> Status.Code.OK;
      case INVALID_REQUEST,
          CORRUPT_MESSAGE,
          MESSAGE_TOO_LARGE,
          KEY_REQUIRED,
          SCHEMA_NOT_REGISTERED ->
          Status.Code.INVALID_ARGUMENT;
      case UNKNOWN_TOPIC,
          UNKNOWN_MEMBER,
          UNKNOWN_GROUP,
          UNKNOWN_TRANSACTIONAL_ID,
          UNKNOWN_PLAN,
          UNKNOWN_CONNECTION,
          UNKNOWN_SCHEMA,
          UNKNOWN_USER ->
          Status.Code.NOT_FOUND;
      case TOPIC_EXISTS, USER_EXISTS -> Status.Code.ALREADY_EXISTS;
      case FORBIDDEN -> Status.Code.PERMISSION_DENIED;
      case UNAUTHENTICATED -> Status.Code.UNAUTHENTICATED;
      case OFFSET_OUT_OF_RANGE -> Status.Code.OUT_OF_RANGE;
      case DISK_FULL, LIMIT_REACHED, THROTTLED -> Status.Code.RESOURCE_EXHAUSTED;
      case LOG_TRUNCATED,
          PARTITION_OFFLINE,
          OUT_OF_ORDER_SEQUENCE,
          FENCED_PRODUCER,
          INVALID_TRANSACTION,
          ILLEGAL_GENERATION,
          REBALANCE_IN_PROGRESS,
          NOT_OWNER,
          FENCED_INSTANCE,
          GROUP_IN_USE,
          TRANSACTION_NOT_ONGOING,
          STATE_MOVED,
          NOTHING_TO_UNDO,
          NOT_DAMAGED,
          NOT_POSSIBLE,
          NO_REGISTRY,
          TOPIC_DELETION_DISABLED,
          SECURITY_DISABLED ->
          Status.Code.FAILED_PRECONDITION;
      case WITHDRAWN, CANCELLED, BACKUP_STALLED -> Status.Code.ABORTED;
      case SHUTTING_DOWN,
          NOT_LEADER,
          COORDINATOR_LOADING,
          COORDINATOR_UNAVAILABLE,
          BUCKET_UNAVAILABLE,
          REGISTRY_UNAVAILABLE ->
          Status.Code.UNAVAILABLE;
      case DAMAGED_RANGE -> Status.Code.DATA_LOSS;
      case INTERNAL_ERROR, STORAGE_FAILED -> Status.Code.INTERNAL;
    };
  }
}
