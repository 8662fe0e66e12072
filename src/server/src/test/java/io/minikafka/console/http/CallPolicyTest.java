package io.minikafka.console.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.minikafka.admin.v1.BackupServiceCreateRequest;
import io.minikafka.admin.v1.BackupServiceGrpc;
import io.minikafka.admin.v1.TopicServiceCreateRequest;
import io.minikafka.admin.v1.TopicServiceGrpc;
import io.minikafka.admin.v1.TopicServiceListRequest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The policy holds even for a view that forgets to declare itself as an action. */
class CallPolicyTest {
  private static final TopicServiceCreateRequest CREATE =
      TopicServiceCreateRequest.getDefaultInstance();

  private final List<Object> sent = new ArrayList<>();

  @Test
  void aReadOnlyConsoleOnlyReads() {
    var policy = new CallPolicy(true, true);
    assertThrows(
        StatusRuntimeException.class,
        () -> call(policy, TopicServiceGrpc.getCreateMethod(), CREATE));
    call(policy, TopicServiceGrpc.getListMethod(), TopicServiceListRequest.getDefaultInstance());
    call(
        policy,
        BackupServiceGrpc.getCreateMethod(),
        BackupServiceCreateRequest.getDefaultInstance());
    assertEquals(2, sent.size());
  }

  @Test
  void aGetCanOnlyValidateAChange() {
    var policy = new CallPolicy(false, false);
    var trial = CREATE.toBuilder().setValidateOnly(true).build();
    assertThrows(
        IllegalStateException.class,
        () -> call(policy, TopicServiceGrpc.getCreateMethod(), CREATE));
    call(policy, TopicServiceGrpc.getCreateMethod(), trial);
    assertEquals(List.of(trial), sent);
  }

  private <Q> void call(CallPolicy policy, MethodDescriptor<Q, ?> method, Q request) {
    policy.interceptCall(method, CallOptions.DEFAULT, new Recorder()).sendMessage(request);
  }

  private final class Recorder extends Channel {
    @Override
    public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
      return new ClientCall<>() {
        @Override
        public void start(Listener<A> listener, Metadata headers) {}

        @Override
        public void request(int count) {}

        @Override
        public void cancel(String message, Throwable cause) {}

        @Override
        public void halfClose() {}

        @Override
        public void sendMessage(Q message) {
          sent.add(message);
        }
      };
    }

    @Override
    public String authority() {
      return "";
    }
  }
}
