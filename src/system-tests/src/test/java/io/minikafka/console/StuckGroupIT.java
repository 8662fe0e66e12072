package io.minikafka.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.minikafka.broker.schema.FakeRegistry;
import io.minikafka.it.fixture.BrokerProcess;
import io.minikafka.suite.Slow;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.generic.GenericRecordBuilder;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The walk-through of docs/operate/console.md: a consumer fails on an Avro record, and a visitor
 * corrects and skips it. {@code -Dbrowser.screenshots=DIR} saves each step in a wide and a narrow
 * window.
 */
@Timeout(300)
@Slow
class StuckGroupIT {
  private static final Schema ORDER =
      new Schema.Parser()
          .parse(
              """
              {"type": "record", "name": "Order", "namespace": "shop", "fields": [
                {"name": "id", "type": "long"},
                {"name": "customer", "type": "string"},
                {"name": "quantity", "type": "int"},
                {"name": "totalCents", "type": "long"},
                {"name": "coupon", "type": ["null", "string"], "default": null}]}
              """);
  private static final List<String> CUSTOMERS =
      List.of("Bäckerei Nord", "Café Süd", "Gärtnerei West", "Mühle Ost");
  private static final int ORDERS = 12;
  private static final int WRONG_OFFSET = 7;
  private static final TopicPartition PARTITION = new TopicPartition("orders", 0);

  private final List<String> billed = new ArrayList<>();
  private int schemaId;

  @Test
  void aWrongRecordIsFoundCorrectedAndSkipped(@TempDir Path dir) throws Exception {
    try (var registry = new FakeRegistry();
        var broker =
            BrokerProcess.start(
                dir.resolve("data"), "-Dminikafka.schema-registry.url=" + registry.url());
        var browser = new Browser(dir, broker.httpPort())) {
      schemaId = registry.register("orders-value", "AVRO", ORDER.toString());
      browser.open("/ui/topics").press("Create topic").fill("name", "orders");
      browser.fill("partitions", "1").press("Create topic").sees("Created topic orders.");
      produceOrders(broker);
      assertThrows(ArithmeticException.class, () -> bill(broker, ORDERS));

      correctAndSkip(browser);

      billed.clear();
      bill(broker, ORDERS + 1);
      assertEquals(
          List.of(
              "order-1008 Bäckerei Nord 450",
              "order-1009 Café Süd 450",
              "order-1010 Gärtnerei West 450",
              "order-1011 Mühle Ost 450",
              "order-1007 Mühle Ost 450"),
          billed);
      browser.assertNoErrors();
    }
  }

  private static void correctAndSkip(Browser browser) throws IOException {
    browser.press("Overview").seesIn("#lagging-groups-table", "billing 5").screenshot("1-overview");
    browser.press("billing").sees("Lag 5", "Skip record").screenshot("2-group");
    browser.pressIn("orders", "7");
    browser.sees("Group billing is at offset 7", "Avro shop.Order", "\"quantity\": 0");
    browser.screenshot("3-record");

    browser.press("Edit and send").seesIn("dialog", "Avro shop.Order").screenshot("4-edit");
    String stored = (String) browser.script("return document.querySelector('#field-value').value");
    browser.fill("value", stored.replace("\"quantity\": 0", "\"quantity\": \"four\""));
    browser.press("Produce").seesIn("dialog .alert", "quantity").screenshot("5-mistake");
    browser.fill("value", stored.replace("\"quantity\": 0", "\"quantity\": 4")).press("Produce");
    browser.sees("Appended to orders, partition 0, at offset 12.").screenshot("6-sent");

    browser.press("Skip record").seesIn("dialog", "from 7 to 8").screenshot("7-skip");
    browser.press("Skip record").sees("Skipped offset 7 of orders partition 0.");
    browser.screenshot("8-skipped");
  }

  private void produceOrders(BrokerProcess broker) throws Exception {
    try (var producer =
        new KafkaProducer<>(
            Map.<String, Object>of("bootstrap.servers", "127.0.0.1:" + broker.port()),
            new StringSerializer(),
            new ByteArraySerializer())) {
      for (int i = 0; i < ORDERS; i++) {
        int quantity = 1 + i % 4;
        GenericRecord order =
            new GenericRecordBuilder(ORDER)
                .set("id", 1000L + i)
                .set("customer", CUSTOMERS.get(i % 4))
                .set("quantity", i == WRONG_OFFSET ? 0 : quantity)
                .set("totalCents", 450L * quantity)
                .set("coupon", i % 2 == 0 ? null : "WINTER")
                .build();
        var avro = new ByteArrayOutputStream();
        new GenericDatumWriter<>(ORDER)
            .write(order, EncoderFactory.get().directBinaryEncoder(avro, null));
        byte[] value = FakeRegistry.framed(schemaId, avro.toByteArray());
        var record = new ProducerRecord<>("orders", "order-" + order.get("id"), value);
        record.headers().add("source", "web".getBytes(UTF_8));
        producer.send(record).get();
      }
    }
  }

  /** The application. It commits after each order, and fails on a quantity of 0. */
  private void bill(BrokerProcess broker, long endOffset) throws IOException {
    var settings =
        Map.<String, Object>of(
            "bootstrap.servers", "127.0.0.1:" + broker.port(),
            "group.id", "billing",
            "group.protocol", "consumer",
            "enable.auto.commit", false,
            "auto.offset.reset", "earliest");
    try (var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new ByteArrayDeserializer())) {
      consumer.subscribe(List.of("orders"));
      for (long next = 0; next < endOffset; ) {
        for (ConsumerRecord<String, byte[]> record : consumer.poll(Duration.ofMillis(100))) {
          GenericRecord order = decode(record.value());
          long unitCents = (long) order.get("totalCents") / (int) order.get("quantity");
          billed.add(record.key() + " " + order.get("customer") + " " + unitCents);
          next = record.offset() + 1;
          consumer.commitSync(Map.of(PARTITION, new OffsetAndMetadata(next)));
        }
      }
    }
  }

  private GenericRecord decode(byte[] value) throws IOException {
    assertEquals(0, value[0]);
    assertEquals(schemaId, ByteBuffer.wrap(value).getInt(1));
    return new GenericDatumReader<GenericRecord>(ORDER)
        .read(null, DecoderFactory.get().binaryDecoder(value, 5, value.length - 5, null));
  }
}
