package io.minikafka.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.minikafka.broker.data.Appender;
import io.minikafka.broker.data.GroupCall;
import io.minikafka.broker.groups.GroupRefusals;
import io.minikafka.coordinator.Coordinator;
import io.minikafka.coordinator.GroupReply;
import io.minikafka.group.GroupError;
import io.minikafka.kafka.KafkaErrors;
import io.minikafka.kafka.transaction.TransactionCalls;
import io.minikafka.ops.MetricsObserver;
import io.minikafka.partition.AppendResult;
import io.minikafka.partition.admin.RepairResult;
import io.minikafka.protocol.ErrorCode;
import io.minikafka.topic.Refusal;
import io.minikafka.topic.Result;
import java.util.Arrays;
import org.apache.kafka.common.requests.ApiError;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;

/** Pins what each protocol reports for each internal error. */
class ErrorCodesTest {
  @ParameterizedTest
  @CsvFileSource(resources = "/error-codes.csv", nullValues = "-")
  void everyProtocol(
      String error,
      Integer code,
      String label,
      Integer version0,
      String kafka,
      String status,
      String reason)
      throws Exception {
    if (code != null) {
      assertEquals(code, code(error).code());
      assertEquals(version0, code(error).forVersion0().code());
    }
    if (code != null && code != 0) {
      var registry = new SimpleMeterRegistry();
      new MetricsObserver(registry).onRequest("PRODUCE", 1, code, 1);
      assertNotNull(registry.find("minikafka.request.errors").tag("error", label).counter());
    }
    if (kafka != null) {
      assertEquals(kafka, KafkaErrors.of(code(error)).name());
    }
    if (status != null) {
      var failure = Statuses.of(refusal(error));
      var seen =
          ControlPlane.refused(
              () -> {
                throw failure;
              });
      assertEquals(status + " " + reason, seen.code() + " " + seen.reason());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "SHUTTING_DOWN, NOT_CONTROLLER, NOT_LEADER_OR_FOLLOWER",
    "DISK_FULL, KAFKA_STORAGE_ERROR, NOT_LEADER_OR_FOLLOWER",
    "STORAGE_FAILED, KAFKA_STORAGE_ERROR, NOT_LEADER_OR_FOLLOWER",
    "LIMIT_REACHED, POLICY_VIOLATION, POLICY_VIOLATION"
  })
  void kafkaAdminAndOldDataVersions(String error, String admin, String oldData) throws Exception {
    var response = (ApiError) call("kafka.admin.AdminErrors", "of", Result.refused(refusal(error)));
    assertEquals(admin, response.error().name());
    assertEquals(oldData, call("kafka.data.Partitions", "error", code(error), false).toString());
  }

  @ParameterizedTest
  @CsvSource({
    "COORDINATOR_LOADING, COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_LOAD_IN_PROGRESS",
    "SHUTTING_DOWN, NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE",
    "COORDINATOR_UNAVAILABLE, COORDINATOR_NOT_AVAILABLE, COORDINATOR_NOT_AVAILABLE",
    "DISK_FULL, COORDINATOR_NOT_AVAILABLE, COORDINATOR_NOT_AVAILABLE",
    "INTERNAL_ERROR, COORDINATOR_NOT_AVAILABLE, COORDINATOR_NOT_AVAILABLE"
  })
  void kafkaCoordinatorFailures(String error, String members, String others) throws Exception {
    assertEquals(members, call("kafka.group.CoordinatorCalls", "error", code(error)).toString());
    var failed = new GroupReply.Failed(cause(error), "");
    var outcome =
        (TransactionCalls.Outcome)
            call("kafka.transaction.TransactionCalls", "outcome", null, "", failed);
    assertEquals(others, outcome.error().name());
    var constructor = Coordinator.RefusedException.class.getDeclaredConstructors()[0];
    constructor.setAccessible(true);
    assertEquals(
        others,
        call("kafka.group.GroupAdminHandler", "unavailable", constructor.newInstance(failed))
            .toString());
  }

  @ParameterizedTest
  @CsvSource({
    "UNKNOWN_GROUP, GROUP_ID_NOT_FOUND",
    "GROUP_IN_USE, NON_EMPTY_GROUP",
    "COORDINATOR_LOADING, COORDINATOR_NOT_AVAILABLE",
    "SHUTTING_DOWN, COORDINATOR_NOT_AVAILABLE"
  })
  void kafkaDeleteGroups(String error, String kafka) throws Exception {
    assertEquals(kafka, call("kafka.group.GroupAdminHandler", "error", refusal(error)).toString());
  }

  private static ErrorCode code(String error) throws Exception {
    return switch (error) {
      case "INVALID_TRANSACTION" -> Appender.code(AppendResult.Reason.INVALID_TRANSACTION);
      case "KEY_REQUIRED" -> Appender.code(AppendResult.Reason.KEYLESS);
      case "COORDINATOR_LOADING", "COORDINATOR_UNAVAILABLE" ->
          (ErrorCode) call("broker.data.GroupCall", "code", cause(error));
      case "PARTITION_OFFLINE" -> GroupCall.code(GroupError.PARTITION_OFFLINE);
      default -> ErrorCode.valueOf(error);
    };
  }

  private static GroupReply.Cause cause(String error) {
    return switch (error) {
      case "COORDINATOR_LOADING" -> GroupReply.Cause.LOADING;
      case "COORDINATOR_UNAVAILABLE" -> GroupReply.Cause.STORAGE_FAILED;
      case "INTERNAL_ERROR" -> GroupReply.Cause.INTERNAL;
      default -> GroupReply.Cause.valueOf(error);
    };
  }

  private static Refusal refusal(String error) throws Exception {
    if (error.startsWith("COORDINATOR_")) {
      return GroupRefusals.of(new GroupReply.Failed(cause(error), ""));
    }
    if (error.equals("NOT_DAMAGED") || error.equals("NOT_POSSIBLE")) {
      return (Refusal)
          call("broker.logs.LogRepairs", "refusal", RepairResult.Reason.valueOf(error), "");
    }
    return Arrays.stream(GroupError.values()).anyMatch(one -> one.name().equals(error))
        ? GroupRefusals.of(GroupError.valueOf(error), "")
        : Refusal.of(code(error), "");
  }

  /** Most translations are private to their handlers. */
  private static Object call(String type, String name, Object... arguments) throws Exception {
    for (var method : Class.forName("io.minikafka." + type).getDeclaredMethods()) {
      if (method.getName().equals(name)
          && (arguments[0] == null || method.getParameterTypes()[0].isInstance(arguments[0]))) {
        method.setAccessible(true);
        return method.invoke(null, arguments);
      }
    }
    throw new NoSuchMethodException(name);
  }
}
