package io.minikafka.interop.clients;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.StringJoiner;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * A record as text: {@code timestamp|key|value|name=value,name=value}, with {@code NULL} for null.
 * This class is also compiled against kafka-clients 2.1.
 */
public final class RecordLine {
  private RecordLine() {}

  public static ProducerRecord<byte[], byte[]> parse(String topic, Integer partition, String line) {
    String[] fields = line.split("\\|", -1);
    var record =
        new ProducerRecord<>(
            topic, partition, Long.valueOf(fields[0]), bytes(fields[1]), bytes(fields[2]));
    if (!fields[3].isEmpty()) {
      for (String header : fields[3].split(",", -1)) {
        String[] pair = header.split("=", 2);
        record.headers().add(pair[0], bytes(pair[1]));
      }
    }
    return record;
  }

  public static String format(ConsumerRecord<byte[], byte[]> record) {
    StringJoiner headers = new StringJoiner(",");
    record.headers().forEach(header -> headers.add(header.key() + "=" + text(header.value())));
    return record.timestamp()
        + "|"
        + text(record.key())
        + "|"
        + text(record.value())
        + "|"
        + headers;
  }

  static String value(String line) {
    return line.split("\\|", -1)[2];
  }

  static String withoutTimestamp(String line) {
    return line.substring(line.indexOf('|') + 1);
  }

  private static byte[] bytes(String text) {
    return text.equals("NULL") ? null : text.getBytes(UTF_8);
  }

  private static String text(byte[] bytes) {
    return bytes == null ? "NULL" : new String(bytes, UTF_8);
  }
}
