package io.minikafka.frontend.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.minikafka.frontend.grpc.call.Statuses;
import io.minikafka.frontend.kafka.KafkaErrors;
import io.minikafka.frontend.nativeprotocol.NativeErrors;
import io.minikafka.monitoring.MetricsObserver;
import io.minikafka.result.BrokerError;
import io.minikafka.result.CoordinatorError;
import io.minikafka.result.Refusal;
import io.minikafka.suite.Extended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Pins what each protocol reports for each internal error. */
@Extended
class ErrorCodesTest {
  @ParameterizedTest
  @CsvFileSource(files = "src/test-data/error-codes.csv", nullValues = "-")
  void everyProtocol(
      BrokerError error,
      Integer code,
      String label,
      Integer version0,
      String kafka,
      String status,
      String reason) {
    if (code != null) {
      assertEquals(code, NativeErrors.of(error).code());
      assertEquals(version0, NativeErrors.of(error).forVersion0().code());
    }
    if (code != null && code != 0) {
      var registry = new SimpleMeterRegistry();
      new MetricsObserver(registry).onRequest("PRODUCE", 1, code, 1);
      assertNotNull(registry.find("minikafka.request.errors").tag("error", label).counter());
    }
    if (kafka != null) {
      assertEquals(kafka, KafkaErrors.of(error).name());
    }
    if (status != null) {
      var failure = Statuses.of(Refusal.of(error, ""));
      var seen =
          ControlPlane.refused(() -> {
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
  void kafkaAdminAndOldDataVersions(BrokerError error, String admin, String oldData) {
    assertEquals(admin, KafkaErrors.ofAdmin(error).name());
    assertEquals(oldData, KafkaErrors.ofProduceOrFetch(error, false).name());
  }

  @ParameterizedTest
  @CsvSource({
    "COORDINATOR_LOADING, COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_LOAD_IN_PROGRESS",
    "SHUTTING_DOWN, NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE",
    "COORDINATOR_UNAVAILABLE, COORDINATOR_NOT_AVAILABLE, COORDINATOR_NOT_AVAILABLE",
    "DISK_FULL, COORDINATOR_NOT_AVAILABLE, COORDINATOR_NOT_AVAILABLE",
    "INTERNAL_ERROR, COORDINATOR_NOT_AVAILABLE, COORDINATOR_NOT_AVAILABLE"
  })
  void kafkaCoordinatorFailures(BrokerError error, String members, String others) {
    assertEquals(members, KafkaErrors.ofGroupMember(error).name());
    assertEquals(others, KafkaErrors.ofCoordinator(error).name());
  }

  @ParameterizedTest
  @CsvSource({
    "UNKNOWN_GROUP, GROUP_ID_NOT_FOUND",
    "GROUP_IN_USE, NON_EMPTY_GROUP",
    "COORDINATOR_LOADING, COORDINATOR_NOT_AVAILABLE",
    "SHUTTING_DOWN, COORDINATOR_NOT_AVAILABLE"
  })
  void kafkaDeleteGroups(BrokerError error, String kafka) {
    assertEquals(kafka, KafkaErrors.ofDeleteGroups(error).name());
  }

  @Test
  void everyErrorIsPinned() throws IOException {
    var rows = Files.readAllLines(Path.of("src/test-data/error-codes.csv"));
    for (BrokerError error : BrokerError.values()) {
      assertTrue(rows.stream().anyMatch(row -> row.startsWith(error + ",")), error::name);
    }
  }

  @ParameterizedTest
  @EnumSource
  void coordinatorErrorsHaveKafkasNames(CoordinatorError error) {
    assertEquals(error.name(), KafkaErrors.of(error).name());
  }
}
