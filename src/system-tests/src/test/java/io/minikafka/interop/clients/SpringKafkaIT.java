package io.minikafka.interop.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import io.minikafka.suite.Interop;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

@Interop
class SpringKafkaIT extends ClientFixture {
  @Test
  void listenerRepliesPublishesDeadLettersAndCommits() throws Exception {
    start(
        Program.compile("spring", "OrderListener", dir.resolve("classes"))
            .with("--spring.kafka.bootstrap-servers=" + broker.address()));
    awaitEquals(List.of(1, 1), () -> assignmentSizes("billing"));
    // A new group starts at the end of the log. Spring commits that position on assignment.
    awaitEquals(Map.of("orders-0", 0L, "orders-1", 0L), () -> committed("billing"));
    assertEquals(Set.of("orders", "orders-dlt", "receipts"), topics());

    write(
        "orders",
        0,
        "lz4",
        List.of(
            TIME + "|1|tea|shop=north",
            TIME + "|2|invalid|shop=north",
            TIME + "|1|NULL|shop=north"));
    write("orders", 1, "none", List.of(TIME + "|3|rice|shop=south"));

    awaitEquals(Map.of("orders-0", 3L, "orders-1", 1L), () -> committed("billing"));
    awaitEquals(
        List.of("cancellation from north", "rice from south", "tea from north"),
        () -> sortedValues("receipts"));
    assertLinesMatch(
        List.of("(?s)\\d+\\|2\\|invalid\\|shop=north,.*kafka_dlt-original-topic=orders,.*"),
        read("orders-dlt"));
  }
}
