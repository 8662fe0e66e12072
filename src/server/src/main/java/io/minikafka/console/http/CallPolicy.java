package io.minikafka.console.http;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Decides which admin calls a request may make, whatever its view tries. A read-only console makes
 * no changes, and a GET can only validate one. Unary calls get a deadline.
 */
record CallPolicy(boolean readOnly, boolean post) {
  /** Below the ten seconds in which the HTTP port expects a response to start. */
  static final int DEADLINE_S = 8;

  /** Any other method counts as a change. */
  private static final Pattern READS =
      Pattern.compile("/(List|Describe|Watch|Tail|Read|Search|Verify)|\\.BackupService/Create$");

  static StatusRuntimeException readOnlyError() {
    return Status.PERMISSION_DENIED
        .withDescription("This console is read-only (minikafka.console.read-only).")
        .asRuntimeException();
  }

  /**
   * Used as a method reference: Quarkus warns of every interceptor class that it does not manage.
   */
  <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    boolean reads = READS.matcher(method.getFullMethodName()).find();
    if (readOnly && !reads) {
      throw readOnlyError();
    }
    boolean needsDeadline =
        options.getDeadline() == null && method.getType().serverSendsOneMessage();
    return new SimpleForwardingClientCall<>(
        next.newCall(
            method,
            needsDeadline ? options.withDeadlineAfter(DEADLINE_S, TimeUnit.SECONDS) : options)) {
      @Override
      public void sendMessage(Q request) {
        if (!reads && !post && !isValidateOnly((Message) request)) {
          throw new IllegalStateException("a GET must not call " + method.getFullMethodName());
        }
        super.sendMessage(request);
      }
    };
  }

  private static boolean isValidateOnly(Message request) {
    FieldDescriptor field = request.getDescriptorForType().findFieldByName("validate_only");
    return field != null && request.getField(field).equals(true);
  }
}
