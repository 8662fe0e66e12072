package io.minikafka.security.quota;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.app.EmbeddedBroker;
import io.minikafka.frontend.kafka.DataRequests;
import io.minikafka.frontend.kafka.KafkaWire;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.quota.ClientQuotaFilterComponent;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
class ClientQuotasTest {
  private static final String PRODUCE = "producer_byte_rate";
  private static final String FETCH = "consumer_byte_rate";
  private static final ClientQuotaEntity ALICE =
      new ClientQuotaEntity(Map.of("user", "CN=alice,O=x"));
  private static final ClientQuotaEntity DEFAULT =
      new ClientQuotaEntity(Collections.singletonMap("user", null));

  @TempDir Path dir;

  private static void alter(
      Admin admin, ClientQuotaEntity entity, String key, @Nullable Double value) throws Exception {
    admin
        .alterClientQuotas(
            List.of(
                new ClientQuotaAlteration(
                    entity, List.of(new ClientQuotaAlteration.Op(key, value)))))
        .all()
        .get();
  }

  private static Map<ClientQuotaEntity, Map<String, Double>> describe(
      Admin admin, ClientQuotaFilterComponent... filter) throws Exception {
    return admin.describeClientQuotas(ClientQuotaFilter.contains(List.of(filter))).entities().get();
  }

  private static void assertInvalid(Executable call) {
    assertInstanceOf(
        InvalidRequestException.class, assertThrows(ExecutionException.class, call).getCause());
  }

  @Test
  void quotasAreValidatedFilteredAndDurable() throws Exception {
    try (var broker = EmbeddedBroker.start(dir)) {
      try (Admin admin = broker.admin()) {
        alter(admin, ALICE, PRODUCE, 1.0);
        alter(admin, ALICE, FETCH, 2.0);
        alter(admin, ALICE, PRODUCE, null);
        alter(admin, DEFAULT, PRODUCE, 3.0);
        for (double rate : new double[] {0, -1, 1.5, Double.NaN, 1e30}) {
          assertInvalid(() -> alter(admin, ALICE, FETCH, rate));
        }
        assertInvalid(() -> alter(admin, ALICE, "request_percentage", 1.0));
        assertInvalid(
            () -> alter(admin, new ClientQuotaEntity(Map.of("client-id", "a")), FETCH, 1.0));
        assertInvalid(() -> alter(admin, new ClientQuotaEntity(Map.of("user", "")), FETCH, 1.0));
      }
      broker.restart();
      try (Admin admin = broker.admin()) {
        assertEquals(
            Map.of(ALICE, Map.of(FETCH, 2.0), DEFAULT, Map.of(PRODUCE, 3.0)), describe(admin));
        assertEquals(
            Set.of(DEFAULT),
            describe(admin, ClientQuotaFilterComponent.ofDefaultEntity("user")).keySet());
        assertEquals(
            Set.of(ALICE),
            describe(admin, ClientQuotaFilterComponent.ofEntity("user", "CN=alice,O=x")).keySet());
        assertEquals(
            Map.of(), describe(admin, ClientQuotaFilterComponent.ofEntityType("client-id")));
      }
    }
  }

  @Test
  void responsesCarryTheThrottleTime() throws Exception {
    try (var broker = EmbeddedBroker.start(dir);
        Admin admin = broker.admin();
        var producer = new KafkaWire(broker.port());
        var consumer = new KafkaWire(broker.port())) {
      var topic = DataRequests.create(broker, "t", 1);
      alter(admin, DEFAULT, PRODUCE, 1.0);
      alter(admin, DEFAULT, FETCH, 1.0);
      ProduceResponseData produced =
          producer.call(topic.produce(-1, DataRequests.batch("none", "a")), 9);
      assertEquals(60_000, produced.throttleTimeMs());
      FetchResponseData fetched = consumer.call(topic.fetch(0), 12);
      assertEquals(1, DataRequests.records(fetched, 0).size());
      assertTrue(fetched.throttleTimeMs() > 0);
    }
  }

  /** Without a session in the oldest and a recent version, and in a session. */
  @ParameterizedTest
  @CsvSource({"4, -1", "12, -1", "12, 0"})
  void aFetchOverQuotaGetsTheThrottleTimeInsteadOfRecords(int version, int sessionEpoch)
      throws Exception {
    try (var broker = EmbeddedBroker.start(dir);
        Admin admin = broker.admin();
        var consumer = new KafkaWire(broker.port());
        var reconnected = new KafkaWire(broker.port())) {
      var topic = DataRequests.create(broker, "t", 1);
      consumer.call(topic.produce(-1, DataRequests.batch("none", "a")), 9);
      alter(admin, DEFAULT, FETCH, 1.0);
      var fetch = topic.fetch(0).setSessionEpoch(sessionEpoch).setMinBytes(1).setMaxWaitMs(600_000);
      assertEquals(List.of("0=a"), DataRequests.records(consumer.call(fetch, version), 0));

      for (KafkaWire impatient : List.of(consumer, reconnected)) {
        impatient.send(fetch, version);
        // Some clients send heartbeats on the connection that fetches.
        impatient.send(new HeartbeatRequestData().setGroupId("g").setMemberId("m"), 3);
        FetchResponseData throttled = impatient.receive();
        assertEquals(List.of(), DataRequests.records(throttled, 0));
        assertEquals(1, DataRequests.fetched(throttled, 0).highWatermark());
        assertTrue(throttled.throttleTimeMs() > 0);
        assertInstanceOf(HeartbeatResponseData.class, impatient.receive());
      }

      alter(admin, DEFAULT, FETCH, null);
      assertEquals(List.of("0=a"), DataRequests.records(consumer.call(fetch, version), 0));
    }
  }
}
