package io.minikafka.it.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.it.fixture.WarmCommands;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
public class TransactionCommandsIT {
  @Test
  void operatorFindsAndAbortsABlockingTransaction(@TempDir Path dir) throws Exception {
    try (var broker =
            BrokerProcess.startForCommands(dir, "-Dminikafka.kafka.max-transactional-ids=1");
        var producer = producer(broker, "tx");
        var another = producer(broker, "another")) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("t", "open")).get();
      assertContains(
          "max-transactional-ids is 1",
          assertThrows(KafkaException.class, another::initTransactions).getMessage());
      run("group reset g --topic t --to-earliest --yes");

      assertContains("t-0 is blocked at offset 0", run("group describe g"));
      assertContains(
          "\"blockingTransaction\":{\"producerId\":", run("group describe g --output json"));
      assertContains("would abort", run("transaction abort tx --dry-run"));
      assertContains("ongoing", run("transaction list --open"));
      assertContains("writes to t-0", run("transaction describe tx"));
      while (broker.body("/q/metrics").contains("minikafka_transaction_oldest_age_seconds 0.0\n")) {
        Thread.sleep(100);
      }
      assertContains("minikafka_transactions_open 1.0", broker.body("/q/metrics"));

      run("transaction abort tx --yes");
      assertThrows(ProducerFencedException.class, producer::commitTransaction);
      assertFalse(run("group describe g").contains("blocked"));
      assertEquals("", run("transaction list --open"));
      assertContains("\"state\":\"complete_abort\"", run("transaction describe tx --output json"));
      assertContains(
          "nothing to abort", WarmCommands.run("transaction", "abort", "tx", "--yes").err());
      assertContains(
          "unknown transactional id", WarmCommands.run("transaction", "describe", "x").err());
    }
  }

  private static KafkaProducer<String, String> producer(BrokerProcess broker, String id) {
    return new KafkaProducer<>(
        Map.of(
            "bootstrap.servers",
            "127.0.0.1:" + broker.port(),
            "transactional.id",
            id,
            "transaction.timeout.ms",
            600_000),
        new StringSerializer(),
        new StringSerializer());
  }

  private static String run(String line) throws IOException {
    var result = WarmCommands.run(line.split(" "));
    assertEquals(0, result.exitCode(), result.err());
    return result.out();
  }

  private static void assertContains(String expected, String text) {
    assertTrue(text.contains(expected), text);
  }
}
