package io.minikafka.it.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.DynamicMessage;
import io.grpc.CallOptions;
import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.minikafka.admin.v1.RecordServiceSearchRequest;
import io.minikafka.admin.v1.TopicPartitions;
import io.minikafka.caller.Caller;
import io.minikafka.codec.Bytes;
import io.minikafka.frontend.kafka.KafkaBroker;
import io.minikafka.frontend.kafka.KafkaWire;
import io.minikafka.frontend.kafka.SampleRequests;
import io.minikafka.it.fixture.SecuredBroker;
import io.minikafka.protocol.Authenticate;
import io.minikafka.protocol.Call;
import io.minikafka.protocol.ErrorCode;
import io.minikafka.protocol.Frames;
import io.minikafka.security.TestAcls;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** Sends a generated request to any API and reports whether the broker refused the caller. */
record ApiProbes(SecuredBroker broker, UUID topicId, String planToken) {
  /** The name of every resource in the requests. */
  static final String NAME = "secret";

  static final String SERVED = "served";
  static final String UNAUTHENTICATED = "unauthenticated";

  /** Followed by the resource type if the protocol has an error code for each. */
  static final String DENIED = "denied ";

  private static final Pattern KAFKA_DENIAL =
      Pattern.compile("\\b(?:e|partitionE)rrorCode=(29|30|31|53)\\b");

  String kafka(ApiKeys api, short version, String user) throws IOException {
    ApiMessage request = kafkaRequest(api, version);
    if (user.equals(Caller.ANONYMOUS)) {
      try (var wire = new KafkaWire(broker.process.port())) {
        wire.send(request, version);
        return wire.isClosedByBroker() ? UNAUTHENTICATED : SERVED;
      }
    }
    try (var wire = KafkaWire.login(broker.process.port(), user)) {
      if (request instanceof ShareAcknowledgeRequestData acknowledge) {
        wire.call(kafkaRequest(ApiKeys.SHARE_FETCH, version), version);
        acknowledge.setShareSessionEpoch(1);
      }
      ApiMessage response = wire.call(request, version);
      Matcher denial = KAFKA_DENIAL.matcher(response.toString());
      if (denial.find()) {
        return DENIED
            + Errors.forCode(Short.parseShort(denial.group(1)))
                .name()
                .replace("_AUTHORIZATION_FAILED", "");
      }
      return switch (response) {
        case ListTransactionsResponseData list when list.transactionStates().isEmpty() -> DENIED;
        case ListGroupsResponseData list when list.groups().isEmpty() -> DENIED;
        case DescribeLogDirsResponseData dirs when version < 3 && dirs.results().isEmpty() ->
            DENIED;
        default -> SERVED;
      };
    }
  }

  private ApiMessage kafkaRequest(ApiKeys api, short version) {
    // 2 is the config resource type of topics, and 3 is valid in every field of an ACL.
    int number = api.name.endsWith("Configs") ? 2 : api.name.endsWith("Acls") ? 3 : 0;
    Uuid id = api == ApiKeys.METADATA && version < 12 ? Uuid.ZERO_UUID : KafkaBroker.uuid(topicId);
    ApiMessage request = new SampleRequests(NAME, id, number).of(api, version);
    if (request instanceof DeleteTopicsRequestData delete) {
      delete.topics().forEach(topic -> topic.setName(null));
    }
    if (request instanceof ShareFetchRequestData fetch) {
      // The request that opens a session cannot acknowledge.
      fetch
          .topics()
          .forEach(t -> t.partitions().forEach(p -> p.setAcknowledgementBatches(List.of())));
      fetch.setForgottenTopicsData(List.of()).setIsRenewAck(false).setMaxRecords(1).setMaxBytes(1);
    }
    // These two would turn the group into a share group, which changes the results of other probes.
    if (request instanceof ShareGroupHeartbeatRequestData heartbeat) {
      heartbeat.setMemberEpoch(1);
    } else if (request instanceof AlterShareGroupOffsetsRequestData alter) {
      alter.topics().forEach(t -> t.partitions().forEach(p -> p.setPartitionIndex(-1)));
    }
    return switch (api) {
      case LIST_GROUPS -> new ListGroupsRequestData();
      case LIST_TRANSACTIONS -> new ListTransactionsRequestData();
      default -> request;
    };
  }

  <Q> String nativeCall(Call<Q, ?> call, String user) throws Exception {
    @SuppressWarnings("unchecked") // The sample has the class that the codec decodes.
    Q sample = (Q) sample(call.request().read(ByteBuffer.allocate(256)).getClass(), "");
    return nativeCall(call, sample, user);
  }

  <Q> String nativeCall(Call<Q, ?> call, Q request, String user) throws Exception {
    boolean anonymous = user.equals(Caller.ANONYMOUS);
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), broker.process.port())) {
      socket.setSoTimeout(30_000);
      if (!anonymous) {
        var login = new Authenticate.Request("PLAIN", Bytes.of(TestAcls.plainToken(user)));
        assertEquals(0, exchange(socket, Authenticate.V1, login).getShort());
      }

      ByteBuffer response = exchange(socket, call, request);
      int error = response.getShort();
      ErrorCode refusal = anonymous ? ErrorCode.UNAUTHENTICATED : ErrorCode.FORBIDDEN;
      int code = (call.version() == 0 ? refusal.forVersion0() : refusal).code();
      boolean refused =
          error == code
              || (error == 0
                  && call.response().read(response).toString().contains("error=" + code + ","));
      return !refused ? SERVED : anonymous ? UNAUTHENTICATED : DENIED;
    }
  }

  /** Returns the response, positioned at its error code. */
  private static <Q> ByteBuffer exchange(Socket socket, Call<Q, ?> call, Q request)
      throws IOException {
    socket.getOutputStream().write(Bytes.of(Frames.request(call, 1, request)).toArray());
    return read(socket, read(socket, 4).getInt()).position(4);
  }

  private static ByteBuffer read(Socket socket, int bytes) throws IOException {
    return ByteBuffer.wrap(socket.getInputStream().readNBytes(bytes))
        .order(ByteOrder.LITTLE_ENDIAN);
  }

  private Object sample(Type type, String field) throws ReflectiveOperationException {
    if (type instanceof ParameterizedType list) {
      return List.of(sample(list.getActualTypeArguments()[0], field));
    }
    Class<?> plain = (Class<?>) type;
    return switch (plain.getSimpleName()) {
      case "String" -> NAME;
      case "UUID" -> topicId;
      case "Bytes" -> Bytes.of(new byte[64]);
      case "boolean" -> false;
      case "long" -> 0L;
      case "int" ->
          Map.of("kinds", 3, "partitions", 1, "count", 1, "sessionMs", 30_000)
              .getOrDefault(field, 0);
      default -> {
        List<Object> values = new ArrayList<>();
        List<Class<?>> types = new ArrayList<>();
        for (RecordComponent part : plain.getRecordComponents()) {
          values.add(sample(part.getGenericType(), part.getName()));
          types.add(part.getType());
        }
        yield plain.getConstructor(types.toArray(Class<?>[]::new)).newInstance(values.toArray());
      }
    };
  }

  /** Any method can be called as a streaming one. */
  static io.grpc.MethodDescriptor<DynamicMessage, DynamicMessage> streaming(
      MethodDescriptor method) {
    return io.grpc.MethodDescriptor.newBuilder(
            ProtoUtils.marshaller(DynamicMessage.getDefaultInstance(method.getInputType())),
            ProtoUtils.marshaller(DynamicMessage.getDefaultInstance(method.getOutputType())))
        .setType(io.grpc.MethodDescriptor.MethodType.SERVER_STREAMING)
        .setFullMethodName(method.getService().getFullName() + "/" + method.getName())
        .build();
  }

  String grpc(MethodDescriptor method, String user) throws Exception {
    DynamicMessage request = grpcRequest(method);
    var type = streaming(method);
    try (var context = Context.current().withCancellation()) {
      var responses =
          context.call(() ->
              ClientCalls.blockingServerStreamingCall(
                  broker.as(user),
                  type,
                  CallOptions.DEFAULT.withDeadlineAfter(60, TimeUnit.SECONDS),
                  request));
      String first = responses.hasNext() ? responses.next().toString() : "";
      if (!method.isServerStreaming()) {
        assertFalse(responses.hasNext());
      }
      return method.getFullName().matches(".*(Topic|Group|Transaction)Service.List")
              && !first.contains(NAME)
          ? DENIED
          : SERVED;
    } catch (StatusRuntimeException e) {
      return switch (e.getStatus().getCode()) {
        case UNAUTHENTICATED -> UNAUTHENTICATED;
        case PERMISSION_DENIED -> DENIED;
        case INVALID_ARGUMENT, NOT_FOUND, ALREADY_EXISTS, FAILED_PRECONDITION -> SERVED;
        default -> throw e;
      };
    }
  }

  private DynamicMessage grpcRequest(MethodDescriptor method) {
    var request = DynamicMessage.newBuilder(method.getInputType());
    for (FieldDescriptor field : method.getInputType().getFields()) {
      switch (field.getName()) {
        case "name", "topic", "group", "transactional_id", "list_services" ->
            request.setField(field, NAME);
        case "subject" -> request.setField(field, NAME + "-value");
        case "search" ->
            request.setField(field, RecordServiceSearchRequest.newBuilder().setTopic(NAME).build());
        case "groups" -> request.addRepeatedField(field, NAME);
        case "partitions" ->
            request.addRepeatedField(field, TopicPartitions.newBuilder().setTopic(NAME).build());
        case "token" -> request.setField(field, planToken);
        case "validate_only", "force" -> request.setField(field, true);
        default -> {}
      }
    }
    return request.build();
  }
}
