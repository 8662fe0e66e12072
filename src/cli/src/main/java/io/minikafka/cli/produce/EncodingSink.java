package io.minikafka.cli.produce;

import com.google.protobuf.ByteString;
import io.minikafka.admin.v1.SchemaSelector;
import io.minikafka.admin.v1.SchemaServiceEncodeRequest;
import io.minikafka.admin.v1.SchemaServiceEncodeResponse;
import io.minikafka.cli.command.AdminOption;
import io.minikafka.cli.command.CallFailedException;
import io.minikafka.client.ProducerRecord;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Has the broker encode keys and values, many in each call. It keeps the order of the records. */
final class EncodingSink implements RecordSink {
  /** The HTTP port accepts requests of 256 KiB. */
  private static final int BATCH_BYTES = 200 << 10;

  private static final int BATCH_RECORDS = 5_000;

  private final AdminOption admin;
  private final RecordSink next;
  private final FieldEncoder keys;
  private final FieldEncoder values;
  private List<ProducerRecord> batch = new ArrayList<>();
  private long batchBytes;
  private long passed;

  EncodingSink(String topic, SchemaOptions schemas, AdminOption admin, RecordSink next) {
    this.admin = admin;
    this.next = next;
    this.keys = new FieldEncoder(topic, true, schemas.keySchema());
    this.values = new FieldEncoder(topic, false, schemas.valueSchema());
  }

  @Override
  public void accept(ProducerRecord record) throws IOException {
    long bytes = length(record.key()) + length(record.value());
    if (batchBytes + bytes > BATCH_BYTES || batch.size() == BATCH_RECORDS) {
      flush();
    }
    batch.add(record);
    batchBytes += bytes;
  }

  private static long length(Optional<byte[]> field) {
    return field.map(bytes -> bytes.length).orElse(0);
  }

  /** At a record that does not fit, it drops the rest, so that nothing after it is sent. */
  @Override
  public void flush() throws IOException {
    List<ProducerRecord> records = batch;
    batch = new ArrayList<>();
    batchBytes = 0;
    for (int i = 0; i < records.size(); i++) {
      List<ProducerRecord> rest = records.subList(i, records.size());
      next.accept(replace(rest.getFirst(), keys.first(rest), values.first(rest)));
      passed++;
    }
  }

  static ProducerRecord replace(
      ProducerRecord old, byte @Nullable [] key, byte @Nullable [] value) {
    ProducerRecord record = LineRecords.of(old.topic(), key, value).withHeaders(old.headers());
    record = old.timestamp().isPresent() ? record.at(old.timestamp().getAsLong()) : record;
    return old.partition().isPresent() ? record.inPartition(old.partition().getAsInt()) : record;
  }

  private final class FieldEncoder {
    private final SchemaServiceEncodeRequest.Builder request;
    private final Deque<ByteString> encoded = new ArrayDeque<>();

    FieldEncoder(String topic, boolean key, Optional<SchemaSelector> schema) {
      request = SchemaServiceEncodeRequest.newBuilder().setTopic(topic).setKey(key);
      schema.ifPresent(request::setSchema);
    }

    private Optional<byte[]> field(ProducerRecord record) {
      return request.getKey() ? record.key() : record.value();
    }

    /** The field of the first record. A call encodes those of the others too. Null stays null. */
    byte @Nullable [] first(List<ProducerRecord> records) throws IOException {
      Optional<byte[]> field = field(records.getFirst());
      if (field.isEmpty() || !request.hasSchema()) {
        return field.orElse(null);
      }
      if (encoded.isEmpty()) {
        encode(records);
      }
      return encoded.remove().toByteArray();
    }

    private void encode(List<ProducerRecord> records) throws IOException {
      request.clearJson();
      records.stream()
          .flatMap(record -> field(record).stream())
          .map(ByteString::copyFrom)
          .takeWhile(ByteString::isValidUtf8)
          .forEach(request::addJsonBytes);
      String where = "record " + (passed + 1) + ": ";
      if (request.getJsonCount() == 0) {
        throw new IOException(where + "a key or value with a schema must be JSON in UTF-8");
      }
      try {
        SchemaServiceEncodeResponse response = admin.schemas(stub -> stub.encode(request.build()));
        encoded.addAll(response.getEncodedList());
        // A version that is registered meanwhile must not change the rest of the input.
        request.getSchemaBuilder().setVersion(response.getVersion());
      } catch (CallFailedException e) {
        throw e.withPrefix(where);
      }
    }
  }
}
