package io.minikafka.cli.consume;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.minikafka.admin.v1.FoundRecord;
import io.minikafka.cli.recordjson.Content;
import io.minikafka.cli.recordjson.FieldSource;
import io.minikafka.client.ConsumerRecord;
import io.minikafka.codec.Bytes;
import io.minikafka.record.Header;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What a {@link RecordFormat} can print. An empty key or value is null. */
record PrintedRecord(
    String topic,
    int partition,
    long offset,
    long timestamp,
    Optional<Bytes> key,
    Optional<Bytes> value,
    List<Header> headers) {

  static PrintedRecord of(ConsumerRecord record) {
    return new PrintedRecord(
        record.topic(),
        record.partition(),
        record.offset(),
        record.timestamp(),
        record.key(),
        record.value(),
        record.headers());
  }

  /** A key or value that its schema has decoded takes the place of the stored one. */
  static PrintedRecord of(String topic, FoundRecord found, FieldSource fields) throws IOException {
    Optional<Bytes> key = next(fields);
    Optional<Bytes> value = next(fields);
    List<Header> headers = new ArrayList<>();
    for (int i = 0; i < found.getHeaderCount(); i++) {
      String name = new String(next(fields).orElseThrow().toArray(), UTF_8);
      headers.add(new Header(name, next(fields)));
    }
    return new PrintedRecord(
        topic,
        found.getPartition(),
        found.getOffset(),
        found.getTimestampMs(),
        next(fields).filter(_ -> !found.getKey().getSchema().isEmpty()).or(() -> key),
        next(fields).filter(_ -> !found.getValue().getSchema().isEmpty()).or(() -> value),
        headers);
  }

  private static Optional<Bytes> next(FieldSource fields) throws IOException {
    Optional<Content> field = fields.next();
    return field.isEmpty() ? Optional.empty() : Optional.of(field.get().toBytes());
  }
}
