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
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Has the broker encode keys and values, many in each call. It keeps the order of the records.
 *
 * <p>Once the schemas' versions are known, the calls of a batch start while earlier ones are in
 * flight. Whatever such an early call leaves out is requested again in its turn, so errors are
 * always reported for the first record that has not been passed on.
 */
final class EncodingSink implements RecordSink {
  /** A request then fits into the window of one HTTP/2 stream, which is 64 KiB. */
  private static final int BATCH_BYTES = 48 << 10;

  private static final int BATCH_RECORDS = 5_000;

  // The calls in flight must fit into the memory that a broker in 256 MiB has for one connection.
  private static final int MAX_PENDING_BATCHES = 8;
  private static final int MAX_PENDING_BYTES = MAX_PENDING_BATCHES * BATCH_BYTES;

  /** The results of early calls are empty if there were none, or they failed. */
  private record Batch(
      List<ProducerRecord> records,
      long bytes,
      CompletableFuture<List<ByteString>> keys,
      CompletableFuture<List<ByteString>> values) {}

  private final AdminOption admin;
  private final RecordSink next;
  private final FieldEncoder keys;
  private final FieldEncoder values;
  private final Deque<Batch> pending = new ArrayDeque<>();
  private List<ProducerRecord> batch = new ArrayList<>();
  private long batchBytes;
  private long passed;

  /** Cleared when an early call fails, because the broker may be short of memory. */
  private volatile boolean callsEarly = true;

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
      startBatch();
    }
    batch.add(record);
    batchBytes += bytes;
  }

  private static long length(Optional<byte[]> field) {
    return field.map(bytes -> bytes.length).orElse(0);
  }

  @Override
  public void flush() throws IOException {
    startBatch();
    while (!pending.isEmpty()) {
      passFirstBatch();
    }
    next.flush();
  }

  private void startBatch() throws IOException {
    List<ProducerRecord> records = batch;
    long bytes = batchBytes;
    batch = new ArrayList<>();
    batchBytes = 0;
    if (records.isEmpty()) {
      return;
    }
    while (!pending.isEmpty() && !hasRoomFor(bytes)) {
      passFirstBatch();
    }
    pending.add(new Batch(records, bytes, keys.callEarly(records), values.callEarly(records)));
    if (keys.needsVersion(records) || values.needsVersion(records)) {
      flush();
    }
  }

  private boolean hasRoomFor(long bytes) {
    return pending.size() < MAX_PENDING_BATCHES
        && pending.stream().mapToLong(Batch::bytes).sum() + bytes <= MAX_PENDING_BYTES;
  }

  /** At a record that does not fit, it drops the rest, so that nothing after it is sent. */
  private void passFirstBatch() throws IOException {
    Batch first = pending.remove();
    List<ProducerRecord> records = first.records;
    try {
      keys.encoded.addAll(first.keys.join());
      values.encoded.addAll(first.values.join());
      for (int i = 0; i < records.size(); i++) {
        List<ProducerRecord> rest = records.subList(i, records.size());
        next.accept(replace(rest.getFirst(), keys.first(rest), values.first(rest)));
        passed++;
      }
    } catch (IOException | RuntimeException e) {
      pending.clear();
      throw e;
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
    private boolean hasVersion;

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

    /** Whether these records need the first call, which resolves the schema's version. */
    boolean needsVersion(List<ProducerRecord> records) {
      return request.hasSchema()
          && !hasVersion
          && records.stream().anyMatch(record -> field(record).isPresent());
    }

    CompletableFuture<List<ByteString>> callEarly(List<ProducerRecord> records) {
      if (!hasVersion || !callsEarly) {
        return CompletableFuture.completedFuture(List.of());
      }
      SchemaServiceEncodeRequest early = requestFor(records);
      return early.getJsonCount() == 0
          ? CompletableFuture.completedFuture(List.of())
          : CompletableFuture.supplyAsync(() -> tryEncode(early), Thread::startVirtualThread);
    }

    private List<ByteString> tryEncode(SchemaServiceEncodeRequest early) {
      try {
        return admin.schemas(stub -> stub.encode(early)).getEncodedList();
      } catch (IOException _) {
        callsEarly = false;
        return List.of();
      }
    }

    private SchemaServiceEncodeRequest requestFor(List<ProducerRecord> records) {
      var filled = request.clone();
      records.stream()
          .flatMap(record -> field(record).stream())
          .map(ByteString::copyFrom)
          .takeWhile(ByteString::isValidUtf8)
          .forEach(filled::addJsonBytes);
      return filled.build();
    }

    private void encode(List<ProducerRecord> records) throws IOException {
      SchemaServiceEncodeRequest filled = requestFor(records);
      String where = "record " + (passed + 1) + ": ";
      if (filled.getJsonCount() == 0) {
        throw new IOException(where + "a key or value with a schema must be JSON in UTF-8");
      }
      try {
        SchemaServiceEncodeResponse response = admin.schemas(stub -> stub.encode(filled));
        encoded.addAll(response.getEncodedList());
        // A version that is registered meanwhile must not change the rest of the input.
        request.getSchemaBuilder().setVersion(response.getVersion());
        hasVersion = true;
      } catch (CallFailedException e) {
        throw e.withPrefix(where);
      }
    }
  }
}
